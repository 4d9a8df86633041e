// Virtual time.
import { silentLogger, systemClock } from '@quorate/base'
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

t.test('a purge does not wait for a change of tags that follows many others', async (t) => {
  const path = t.testdir()
  const open = (version: number, options = {}): Promise<Any> => {
    const tags = ({ id }: Any) => [`id:${id}`, `version:${version}`]
    const Paid = event(1, { id: z.int() }, { tags, tagsVersion: version })
    const pay = command({ Paid }, {}, (tx) => [1, 2].forEach((id) => tx.Paid({ id })))
    return openStore({ Paid, pay }, { path, history: 'permanent', ...options })
  }
  // It skips the pauses before the first changes. The last one waits for half a minute.
  let skippedMs = 0
  const clock = { ...systemClock, now: () => systemClock.now() + skippedMs }
  for (const version of range(1, 11)) {
    const logged: string[] = []
    const logger = { ...silentLogger, info: (_: unknown, message: string) => void logged.push(message) }
    await using store = await open(version, { clock, logger })
    if (version === 1) await store.execute.pay({})
    else await until(() => ((skippedMs += 200), logged.includes('the rewrite of the history is complete')))
  }
  await using store = await open(11)
  await until(async () => (await store.status()).ready)
  await store.execute.pay({}, { erase: { tags: ['id:1'] } })
  await store.purge({ signal: AbortSignal.timeout(20_000) })
  t.same((await store.status()).problems, [])
})
