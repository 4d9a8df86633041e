import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { range } from '../support/ledger.ts'

function application(tagsVersion: number): Any {
  const tags = ({ id }: Any) => [`id:${id}`, `version:${tagsVersion}`].slice(0, tagsVersion)
  const Paid = event(1, { id: z.int() }, { tags, tagsVersion })
  const pay = command({ Paid }, {}, (tx) => range(0, 3_000).forEach((id) => tx.Paid({ id })))
  return { Paid, pay, touch: command({}, {}, () => {}) }
}

t.test('the leader ends a change of tags that it cannot resume, and then erases', async (t) => {
  const open = (version: number, options = {}): Promise<Any> =>
    openStore(application(version), { path, history: 'permanent', ...options })
  const path = t.testdir()
  {
    await using store = await open(1)
    await store.execute.pay({})
  }
  {
    const begun = Promise.withResolvers<void>()
    const set = (name: string, value: number) =>
      name === 'store_rewrite_remaining' && value > 0 && begun.resolve()
    await using _ = await open(2, { metrics: { set, add() {}, record() {} } })
    await begun.promise
  }
  await using store = await open(1)
  const erase = () => store.execute.touch({}, { erase: { tags: ['id:7'] } })
  await t.rejects(erase(), { code: 'STORE_UPGRADE_PENDING', details: { reason: 'tags-changing' } })
  await until(async () => (await store.status()).rewriteRemaining === 0, { timeoutMs: 30_000 })
  await erase()
  t.equal((await Array.fromAsync(store.events())).length, 2_999)
  t.same((await store.status()).problems, [])
})
