// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { nodeOf } from '../../../src/api/node-of.ts'
import { command, openStore, refuse } from '../../../src/index.ts'
import { purgedAnswer } from '../../../src/protocol/history/rejection.ts'
import { decodeResult, encodeResult } from '../../../src/state-machine/commands/result.ts'
import { forgetting, people } from '../../support/people.ts'
import { planted, plantedIn } from '../../support/planted-text.ts'

const fields = { user: z.string(), cents: z.int(), by: z.record(z.string(), z.int()).default({}) }
const spend = command({ Paid: people.Paid }, fields, (tx, { user, cents }) =>
  cents > 100 ? refuse('too-little', { user, all: new Set([user]) }) : tx.Paid({ user, cents }),
)

t.test('after two purges, a retry has the outcome of its command and none of its content', async (t) => {
  const [path, user] = [t.testdir(), planted.tag]
  await using store = await openStore({ ...people, spend }, { path, history: 'permanent' })
  const attempt = (idempotencyKey: string, cents: number, by = {}) =>
    store.attempt.spend({ user, cents, by }, { idempotencyKey })
  const note = (text: string) => store.execute.note({ user, text }, { idempotencyKey: 'c' })
  await Promise.all([attempt('a', 5, { y: 1, x: 2 }), attempt('b', 500), note(user)])
  await store.execute.forget(...forgetting(user))
  for (const _ of [1, 2]) await store.purge()
  t.same(plantedIn(path), {})
  const { offset } = store
  for (const by of [
    { y: 1, x: 2 },
    { x: 2, y: 1 },
  ])
    t.equal(await attempt('a', 5, by), undefined)
  const refusal = await attempt('b', 500)
  t.strictSame([refusal?.code, refusal?.details], ['too-little', {}])
  await t.rejects(note(user), { code: 'STORE_RESULT_PURGED' })
  for (const other of [attempt('a', 6), attempt('b', 5), note('other')] as Promise<unknown>[])
    await t.rejects(other, { code: 'STORE_IDEMPOTENCY_MISMATCH' })
  t.equal(store.offset, offset)
})

t.test('a session keeps the outcomes of its commands', async (t) => {
  await using store = await openStore(people, { path: t.testdir() })
  await store.execute.describe({ user: 'ann', text: 'a' })
  await store.purge()
  const [session] = nodeOf(store, 'test').replicated().sessions.entries()
  t.same(
    session!.answers.map(([, answer]) => decodeResult(answer)),
    [undefined],
  )
  t.match(decodeResult(purgedAnswer(encodeResult(refuse('no', { a: 1 })))), { message: /^no$/ })
})
