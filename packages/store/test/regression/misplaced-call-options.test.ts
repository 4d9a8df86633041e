// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const Deposited = event(1, { account: z.string() }, { tags: ({ account }) => [account] })
const deposit = command({ Deposited }, Deposited.fields, (tx, input) => tx.Deposited(input))
const ann = { account: 'ann' }
const open = (path: string): Promise<Any> => openStore({ Deposited, deposit }, { path, history: 'permanent' })

t.test('a query in place of the options is refused, and nothing is written', async (t) => {
  await using store = await open(t.testdir())
  const [tags, types] = [['ann'], ['Deposited']]
  const reads = [
    { tags, limit: 1, backwards: true },
    { tags, signal: undefined },
    { types, olderThanMs: 1 },
  ]
  for (const query of [
    { tags },
    { types },
    { tags, types },
    { tags, after: 0 },
    { anyOf: [{ tags }] },
    ...reads,
  ])
    for (const call of [store.execute.deposit, store.attempt.deposit])
      await t.rejects(call(ann, query), { code: 'STORE_INPUT_INVALID', message: /under `unchanged`/ })
  t.equal(store.offset, 0)
})

t.test(
  'a misnamed option is refused, because the command would run without its condition or key',
  async (t) => {
    await using store = await open(t.testdir())
    const { signal } = new AbortController()
    for (const [given, message] of [
      [{ condition: {} }, /no option 'condition'/],
      [{ key: 'request-1' }, /no option 'key'/],
      [{ metadata: {}, expectedVersion: 1 }, /no option 'expectedVersion'/],
      [{ signal, key: 'request-1' }, /no option 'signal'/],
    ])
      await t.rejects(store.execute.deposit(ann, given), { code: 'STORE_INPUT_INVALID', message })
    t.equal(store.offset, 0)
  },
)

t.test('the arguments that streams and collections pass are ignored', async (t) => {
  await using store = await open(t.testdir())
  for (const given of [{ signal: new AbortController().signal }, {}, 0, [ann], ann, new Map()])
    await store.execute.deposit(ann, given)
  t.equal(store.offset, 6)
})
