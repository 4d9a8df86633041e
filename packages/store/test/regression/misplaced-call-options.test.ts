// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { captureWarnings } from '../support/warnings.ts'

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

t.test('any other ignored object gets one warning that names its keys', async (t) => {
  const warnings = captureWarnings(t)
  await using store = await open(t.testdir())
  const ignored = [{ condition: {} }, { key: 'request-1' }, { expectedVersion: 1, meta: {} }]
  for (const given of [...ignored, ...ignored, { key: 'request-2' }]) await store.execute.deposit(ann, given)
  t.equal(store.offset, 7)
  t.match(
    warnings,
    [/'condition'/, /'key'/, /'expectedVersion', 'meta'/].map((message) => ({
      code: 'STORE_ARGUMENT_IGNORED',
      message,
    })),
  )
  t.equal(warnings.length, 3)
})

t.test('the arguments that streams and collections pass get no warning', async (t) => {
  const warnings = captureWarnings(t)
  await using store = await open(t.testdir())
  for (const given of [{ signal: new AbortController().signal }, {}, 0, [ann], ann, new Map()])
    await store.execute.deposit(ann, given)
  t.equal(store.offset, 6)
  t.same(warnings, [])
})
