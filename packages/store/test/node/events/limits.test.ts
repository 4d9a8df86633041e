// Virtual time.
import { systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { again, command, event, openStore, value } from '../../../src/index.ts'
import { centsOf, ledger, range } from '../../support/ledger.ts'

const Tagged = event(5, { tags: z.json() }, { tags: ({ tags }) => tags as string[] })
const steps = value(6, z.int(), 0)
const definition = {
  ...ledger,
  Tagged,
  steps,
  tag: command({ Tagged }, Tagged.fields, (tx, input) => tx.Tagged(input)),
  large: command({ Tagged }, {}, (tx) => (tx.Tagged({ tags: [] }), 'x'.repeat(70_000))),
  stepwise: command({ steps }, {}, (tx) => (tx.steps.set(tx.steps.get() + 1), again)),
}

let aheadMs = 0
const clock = { ...systemClock, wallTime: () => Date.now() + aheadMs }
const store = await openStore(definition, { path: t.testdir(), history: 'permanent', clock })
t.teardown(() => store.close())
const many = (count: number) => range(0, count).map(String)

t.test('a bad query is refused by reads, subscriptions and conditions alike', async (t) => {
  const queries = [
    { tags: 'account:ann' },
    { tags: [''] },
    { tags: [7] },
    { tags: ['\ud800'] },
    { tags: ['é'.repeat(128)] },
    { tags: many(33) },
    { tag: ['account:ann'] },
    { types: [] },
    { types: ['limits'] },
    { types: ['constructor'] },
    { anyOf: [] },
    { anyOf: [{}], tags: ['a'] },
    { anyOf: [{ after: 1 }] },
    { anyOf: [null] },
    { anyOf: many(257).map((tag) => ({ tags: [tag] })) },
    { anyOf: many(40).map(() => ({ tags: many(32) })) },
    ...[-1, 0.5, NaN, '1', 1n].map((after) => ({ after })),
    null,
    'account:ann',
  ] as never[]
  const invalid = { code: 'STORE_QUERY_INVALID' }
  for (const query of queries) {
    await t.rejects(centsOf(store.events(query)), invalid)
    await t.rejects(centsOf(store.subscribe(query)), invalid)
    await t.rejects(store.execute.audit({}, { unchanged: query }), invalid)
  }
  for (const query of [{ limit: -1 }, { until: 'now' }, { backwards: 1 }] as never[])
    await t.rejects(centsOf(store.events(query)), invalid)
  t.equal(store.offset, 0)
})

t.test('bad tags and options write nothing', async (t) => {
  for (const tags of ['one', [''], [1], ['x'.repeat(256)], many(33), null])
    await t.rejects(store.execute.tag({ tags }), { code: 'STORE_TAGS_INVALID' })
  const options: unknown[] = [
    { idempotencyKey: '' },
    { idempotencyKey: 7 },
    { idempotencyKey: 'k'.repeat(256) },
    { idempotencykey: 'k' },
    { metadata: [] },
    { metadata: { call: () => 1 } },
    { metadata: { text: 'x'.repeat(4_096) } },
  ]
  for (const each of options)
    await t.rejects(store.execute.audit({}, each as never), { code: 'STORE_INPUT_INVALID' })
  await t.rejects(store.execute.large({}, { idempotencyKey: 'k' }), { code: 'STORE_ANSWER_INVALID' })
  await t.rejects(store.execute.stepwise({}, { unchanged: {} }), { code: 'STORE_COMMAND_MISPLACED' })
  t.equal(store.offset, 0)
})

t.test('tags are compared as they are, and options are copied at the call', async (t) => {
  const tags = ['a', 'a\0', 'A', '__proto__', 'é', 'e\u0301', '🙂']
  await Promise.all(tags.map((tag) => ({ tags: [tag, tag] })).map(store.execute.tag as never))
  for (const tag of tags)
    t.same(
      (await Array.fromAsync(store.events({ tags: [tag] }))).map((each) => each.tags),
      [[tag, tag]],
    )
  const metadata = { at: new Date(5), list: [1] }
  const written = store.execute.audit({}, { metadata })
  metadata.list.push(2)
  await written
  t.match(await Array.fromAsync(store.events({ types: ['Audited'] })), [
    { metadata: { at: new Date(5), list: { length: 1 } } },
  ])
})

t.test('an idempotency key lasts seven days', async (t) => {
  const deposit = () => store.execute.deposit({ account: 'ann', cents: 1 }, { idempotencyKey: 'week' })
  const first = await deposit()
  aheadMs = 6.9 * 86_400_000
  t.equal(await deposit(), first)
  aheadMs = 7.1 * 86_400_000
  t.same([await deposit(), await deposit()], [first + 1, first + 1])
})

t.test('an aborted read rejects, so that it does not look complete', async (t) => {
  const aborted = new AbortController()
  const read = async () => {
    for await (const _ of store.events({ signal: aborted.signal })) aborted.abort()
  }
  await t.rejects(read(), { name: 'AbortError' })
})
