// Virtual time.
import { systemClock } from '@quorate/base'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { nodeOf } from '../../../src/api/node-of.ts'
import {
  backupStore,
  command,
  connectStore,
  dryRunUpgrade,
  event,
  moveStore,
  openStore,
  projection,
  restoreStore,
  type Store,
  table,
  upcast,
} from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { forgetting, lastNotes, linesOf, people, peopleWith } from '../../support/people.ts'
import { threeNodes } from '../../support/three-nodes.ts'

const history = 'permanent'
const ann = { tags: ['user:ann'] }
const afterErasure = ['2 bob b', '3 nobody 5', '7']

async function fill(store: Store<typeof people>): Promise<void> {
  await store.execute.note({ user: 'ann', text: 'a' })
  await store.execute.note({ user: 'bob', text: 'b' })
  await store.execute.pay({ user: 'ann', cents: 5 }, { metadata: { ip: '10.0.0.1' } })
  await store.execute.note({ user: 'ann', text: 'c' })
  await store.execute.describe({ user: 'ann', text: 'd' })
}

async function filled(t: Test, more = {}) {
  const store = await openStore(people, { path: `${t.testdir()}/store`, history, ...more })
  await fill(store)
  return store
}

t.test('an erasure removes and masks events, in the store, after a restart and in a backup', async (t) => {
  await using store = await filled(t)
  await store.execute.forget(...forgetting('ann'))
  await backupStore(store, `${t.testdirName}/backup`)
  const check = async (each: typeof store): Promise<void> => {
    t.same(await linesOf(each.events()), afterErasure)
    t.same(await linesOf(each.events({ backwards: true })), afterErasure.toReversed())
    t.same(await linesOf(each.events(ann)), [])
    t.strictSame(
      (await Array.fromAsync(each.events({ tags: ['user:nobody'] }))).map(({ tags, metadata }) => [
        tags,
        metadata,
      ]),
      [[['user:nobody'], {}]],
    )
    t.match(await Array.fromAsync(each.events({ ...ann, erasures: true })), [
      { offset: 8, type: '.erased', data: { removed: [1, 4], masked: [3] } },
    ])
    for (const after of [3, 4])
      await t.rejects(each.execute.expire({}, { unchanged: { ...ann, after } }), {
        code: 'STORE_CONDITION_FAILED',
        details: { offset: after },
      })
    for (const after of [0, 2, 5]) await each.execute.expire({}, { unchanged: { ...ann, after } })
    t.equal(each.image.profiles.size, 0)
    await each.close()
  }
  t.match(await dryRunUpgrade(store, people), { ok: true, events: { checked: 3 } })
  await store.snapshot()
  await check(store)
  await check(await openStore(people, { path: `${t.testdirName}/store` }))
  await check(await restoreStore(people, `${t.testdirName}/backup`, { path: `${t.testdirName}/restored` }))
})

t.test('an erasure covers the uncommitted events before it, and none after it', async (t) => {
  await using store = await filled(t)
  await linesOf(store.events())
  const [, , condition] = await Promise.allSettled([
    store.execute.pay({ user: 'ann', cents: 6 }),
    store.execute.forget(...forgetting('ann')),
    store.execute.expire({}, { unchanged: { ...ann, after: 4 } }),
    store.execute.note({ user: 'ann', text: 'new' }),
  ])
  t.same(await linesOf(store.events()), ['2 bob b', '3 nobody 5', '6 nobody 6', '8', '10 ann new'])
  t.match(condition, { reason: { code: 'STORE_CONDITION_FAILED' } })
})

t.test('nothing is erased by a call that is invalid, is refused or fails', async (t) => {
  await using store = await filled(t)
  const before = await linesOf(store.events())
  const invalid: Any[] = [
    {},
    { tags: [] },
    { tags: undefined, types: ['Noted'] },
    { tags: [], olderThanMs: 1 },
    { anyOf: [ann, {}] },
    { ...ann, olderThanMs: 0 },
    { ...ann, olderThanMs: undefined },
    { ...ann, limit: 1 },
    null,
  ]
  for (const erase of invalid)
    await t.rejects(store.execute.expire({}, { erase }), { code: 'STORE_QUERY_INVALID' })
  await t.rejects(store.execute.forget({ user: 'admin' }, { erase: ann }), { code: 'protected' })
  await t.rejects(store.execute.inSteps({}, { erase: ann }), { code: 'STORE_COMMAND_MISPLACED' })
  await t.rejects(store.execute.expire({}, { erase: ann, unchanged: ann }), {
    code: 'STORE_CONDITION_FAILED',
  })
  await store.execute.expire({}, { erase: { tags: ['user:cy'] } })
  t.same([await linesOf(store.events()), store.offset], [before, 5])
})

t.test('an age limit erases the old events, and masks each only once', async (t) => {
  let aheadMs = 0
  await using store = await filled(t, { clock: { ...systemClock, wallTime: () => Date.now() + aheadMs } })
  aheadMs = 120_000
  await store.execute.note({ user: 'cy', text: 'young' })
  for (const _ of [1, 2]) await store.execute.expire({}, { erase: { olderThanMs: 60_000 } })
  t.same([await linesOf(store.events()), store.offset], [['3 nobody 5', '6 cy young'], 7])
})

t.test('a definition that lacks a mask or an event, or whose mask fails, cannot erase it', async (t) => {
  await (await filled(t)).close()
  const { Paid: _, pay: __, ...withoutPayments } = people
  const cases: [Any, string][] = [
    [peopleWith(), 'STORE_UPGRADE_PENDING'],
    [withoutPayments, 'STORE_EVENT_UNREADABLE'],
    [peopleWith(() => ({ user: 1 })), 'STORE_ERASURE_FAILED'],
  ]
  for (const [definition, code] of cases) {
    await using store: Any = await openStore(definition, { path: `${t.testdirName}/store` })
    await t.rejects(store.execute.forget(...forgetting('ann')), { code, details: { offset: 3 } })
    t.equal(store.offset, 5)
  }
})

t.test('after a rollback, an event with a newer field or tag is neither masked nor left out', async (t) => {
  const [payment, erased] = [people.Paid.fields, (data: Any) => ({ ...data, user: 'nobody' })]
  const newer = [
    event(3, { ...payment, email: z.string().optional() }, { tags: () => ann.tags, tagsVersion: 1, erased }),
    event(3, payment, { tags: ({ user }) => [`user:${user}`, ...ann.tags], tagsVersion: 2, erased }),
  ]
  const inputs = [{ user: 'ann', email: 'ann@example.com' }, { user: 'bob' }]
  const root = t.testdir()
  for (const [index, Paid] of newer.entries()) {
    const pay = command({ Paid }, {}, (tx: Any) => tx.Paid({ cents: 5, ...inputs[index] }))
    await using before: Any = await openStore({ ...people, Paid, pay } as Any, {
      path: `${root}/${index}`,
      history,
    })
    await before.execute.pay()
    await before.close()
    await using store = await openStore(people, { path: `${root}/${index}` })
    const refusal = { code: 'STORE_UPGRADE_PENDING', details: { offset: 1 } }
    await t.rejects(store.execute.forget(...forgetting('ann')), refusal)
  }
})

t.test('a mask that changes its own result is refused only where it would run again', async (t) => {
  const hashing = peopleWith((data) => ({ ...data, user: `#${data.user}` }))
  await using store = await openStore(hashing, { path: t.testdir(), history })
  await store.execute.pay({ user: 'ann', cents: 5 })
  await t.rejects(store.execute.expire({}, { erase: { types: ['Paid'] } }), { code: 'STORE_ERASURE_FAILED' })
  await store.execute.expire({}, { erase: ann })
  t.same(await linesOf(store.events()), ['1 #ann 5'])
})

t.test('an earlier version of an event is masked as the current one', async (t) => {
  await (await filled(t)).close()
  const Paid = event(
    5,
    { user: z.string(), euros: z.number() },
    {
      tags: ({ user }) => [`user:${user}`],
      tagsVersion: 1,
      erased: (data) => ({ ...data, user: 'nobody' }),
      upcasts: [upcast(3, people.Paid.fields, ({ user, cents }) => ({ user, euros: cents / 100 }))],
    },
  )
  const pay = command({ Paid }, Paid.fields, (tx, input) => tx.Paid(input))
  await using store = await openStore({ ...people, Paid, pay }, { path: `${t.testdirName}/store` })
  await store.execute.forget(...forgetting('ann'))
  for (const query of [{ types: ['Paid'] as const }, { tags: ['user:nobody'] }])
    t.same(await linesOf(store.events(query)), ['3 nobody 0.05'])
})

t.test('a reader that is within a page gets no event that was erased meanwhile', async (t) => {
  await using store = await filled(t)
  const readers = [store.events(), store.events({ backwards: true }), store.subscribe({ erasures: true })]
  const [forwards, backwards, subscription] = readers.map((reader) => reader[Symbol.asyncIterator]())
  for (const reader of [forwards!, backwards!, subscription!]) await reader.next()
  await store.execute.forget(...forgetting('ann'))
  t.same(await linesOf(readers[0]!), ['2 bob b', '3 nobody 5'])
  t.same(await linesOf(readers[1]!), ['3 nobody 5', '2 bob b'])
  for (const offset of [2, 3, 7, 8]) t.equal((await subscription!.next()).value.offset, offset)
  const notices = store.subscribe({ tags: ['user:cy'], erasures: true, after: 8 })
  const waiting = notices[Symbol.asyncIterator]().next()
  await store.execute.forget(...forgetting('bob'))
  t.match((await waiting).value, { data: { removed: [2] } })
})

t.test('history and changes treat the records up to an erased event as compacted', async (t) => {
  await using store = await filled(t)
  await store.execute.forget(...forgetting('ann'))
  await t.rejects(Array.fromAsync(store.history()), { code: 'STORE_HISTORY_GONE', details: { offset: 4 } })
  t.equal((await Array.fromAsync(store.history({ after: 4 }))).length, 3)
  const recordsAfter = async (after: number) =>
    (await store.changes({ after })[Symbol.asyncIterator]().next()).value.records?.length
  t.same([await recordsAfter(3), await recordsAfter(4)], [undefined, 3])
})

t.test(
  'a projection is built again if it has handled an erased event, also from its checkpoint',
  async (t) => {
    let handled = 0
    const tables = { unused: table(1, { id: z.int() }, { key: 'id' }) }
    const other = projection('other', people, tables, { Forgotten: (_tx, _event) => void (handled += 1) })
    await using store = await filled(t)
    const [view, unaffected] = [await store.project(lastNotes), await store.project(other)]
    const usersIn = async (of: typeof view) =>
      [...(await of.reached(store.offset)).notes].map(({ user }) => user)
    await store.execute.note({ user: 'cy', text: 'e' })
    t.same(await usersIn(view), ['ann', 'bob', 'cy'])
    await store.execute.forget(...forgetting('ann'))
    t.same(await usersIn(view), ['bob', 'cy'])
    await view.close()
    await store.execute.forget(...forgetting('bob'))
    const resumed = await store.project(lastNotes)
    t.same(await usersIn(resumed), ['cy'])
    await unaffected.reached(store.offset)
    t.equal(handled, 2)
  },
)

t.test('a move carries the erasures before it', async (t) => {
  await using store = await filled(t)
  await store.execute.forget(...forgetting('ann'))
  await using moved = await moveStore(store, { path: `${t.testdirName}/moved` })
  t.same(await linesOf(moved.events()), afterErasure)
})

t.test('a key cannot be used again for another erasure', async (t) => {
  await using store = await filled(t)
  const expire = (until: number) =>
    store.execute.expire({}, { erase: { ...ann, until }, idempotencyKey: 'k' })
  for (const _ of [1, 2]) await expire(2)
  await t.rejects(expire(9), { code: 'STORE_IDEMPOTENCY_MISMATCH' })
})

t.test('a client erases on every node', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(people, () => ({ history }))
  await fill(nodes.node(1))
  await using observer = await openStore(people, { peers: nodes.peers })
  const view = await observer.project(lastNotes)
  await using client = connectStore(people, { peers: nodes.peers })
  const reader = client.events()
  await reader[Symbol.asyncIterator]().next()
  await client.execute.forget(...forgetting('ann'))
  t.same(await linesOf(reader), afterErasure.slice(0, 2))
  for (const node of [nodes.node(1), nodes.node(2), nodes.node(3), observer]) {
    await node.barrier()
    t.same(await linesOf(node.events()), afterErasure)
    t.equal(nodeOf(node, 'test').stateHash, nodeOf(nodes.node(3), 'test').stateHash)
  }
  t.equal((await view.reached(8)).notes.get('ann'), undefined)
})
