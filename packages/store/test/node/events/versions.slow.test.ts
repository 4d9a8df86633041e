// Virtual time.
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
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
  sharedOrdering,
  table,
  upcast,
} from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { centsOf, ledger, range } from '../../support/ledger.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { threeNodes } from '../../support/three-nodes.ts'
import { captureWarnings } from '../../support/warnings.ts'
import { inside } from '../../support/inside.ts'

const history = 'permanent'
const money = { account: z.string(), cents: z.int() }
const byAccount = ({ account }: Any) => [`account:${account}`]
const ann = { tags: ['account:ann'] }
const generationOf = (store: Any) => inside(store).replicated().history.generations?.current?.id
const isRewriting = (store: Any) => inside(store).replicated().history.generations?.next !== undefined

function bank(Withdrawn: Any, options: object = { tags: byAccount }): Any {
  const Deposited = event(1, money, options)
  return {
    Deposited,
    Withdrawn,
    deposit: command({ Deposited }, money, (tx, input) => tx.Deposited(input)),
    many: command({ Deposited }, { count: z.int() }, (tx, { count }) => {
      for (const cents of range(0, count)) tx.Deposited({ account: `a${cents % 50}`, cents })
    }),
    withdraw: command({ Withdrawn }, money, (tx: Any, input) => tx.Withdrawn(input)),
  }
}
const first = bank(event(2, money, { tags: byAccount }))
const second = bank(event(3, money, { tags: byAccount, upcasts: [upcast(2, money, (data) => data)] }))
const tagging = (tags: (data: Any) => string[], tagsVersion?: number) =>
  bank(event(2, money), { tags, tagsVersion })
const withSize = (data: Any) => [...byAccount(data), `cents:${data.cents}`]
const unreadable = { code: 'STORE_EVENT_UNREADABLE', details: { offset: 2, type: 'Withdrawn' } }
const conflict = { code: 'STORE_CONDITION_FAILED' }
const pending = { code: 'STORE_UPGRADE_PENDING' }

async function payOut(store: Any): Promise<void> {
  await store.execute.deposit({ account: 'ann', cents: 100 })
  await store.execute.withdraw({ account: 'ann', cents: 100 })
  await store.execute.deposit({ account: 'bob', cents: 7 })
}

/** `store` lacks the record id of the withdrawal at offset 2. */
async function seesTheWithdrawal(t: Any, store: Any): Promise<void> {
  for (const query of [ann, { types: ['Withdrawn'] }, { ...ann, types: ['Withdrawn'] }]) {
    await t.rejects(centsOf(store.events(query)), unreadable)
    await t.rejects(centsOf(store.subscribe(query)), unreadable)
    const unchanged = { ...query, after: 1 }
    await t.rejects(store.execute.withdraw({ account: 'ann', cents: 100 }, { unchanged }), conflict)
  }
  t.same(await centsOf(store.events({ ...ann, unknown: 'skip' })), [100])
  t.same(await centsOf(store.events({ tags: ['account:bob'] })), [7])
  await store.execute.deposit(
    { account: 'bob', cents: 1 },
    { unchanged: { tags: ['account:bob'], after: 3 } },
  )
}

t.test('after a rollback, a stream with a newer event fails, and the others work', async (t) => {
  captureWarnings(t)
  const path = t.testdir()
  {
    await using store: Any = await openStore(second, { path, history })
    await payOut(store)
  }
  rmSync(`${path}/event-index`, { recursive: true })
  await using store: Any = await openStore(first, { path })
  await seesTheWithdrawal(t, store)
  const view = await store.project(
    projection('all', first, {}, { Withdrawn: (_tx: Any) => undefined } as Any),
  )
  await t.rejects(view.reached(3), unreadable)
})

t.test('an older process on a shared log does not skip a newer event', async (t) => {
  const shared = new SharedTable(() => 0.5)
  const options = { history } as const
  await using older = await openStore(first, { log: sharedOrdering(shared.log()), ...options })
  await using newer = await openStore(second, { log: sharedOrdering(shared.log()), ...options })
  await payOut(newer)
  await older.barrier()
  await seesTheWithdrawal(t, older)
})

t.test('an older client does not skip a newer event', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(second, () => ({ history }))
  await payOut(nodes.node(3))
  await using client = connectStore(first, { peers: nodes.peers })
  await seesTheWithdrawal(t, client)
})

t.test('a newer event wakes the older subscribers of its type', async (t) => {
  const shared = new SharedTable(() => 0.5)
  const options = { history } as const
  await using older: Any = await openStore(first, { log: sharedOrdering(shared.log()), ...options })
  await centsOf(older.events())
  const waits = [{ types: ['Withdrawn'] }, { ...ann, types: ['Withdrawn'] }].map((query) =>
    t.rejects(older.subscribe(query).next(), unreadable),
  )
  await using newer = await openStore(second, { log: sharedOrdering(shared.log()), ...options })
  await payOut(newer)
  await older.barrier()
  t.ok(await Promise.race([Promise.all(waits), setTimeout(1_000)]))
})

t.test('a rewrite wakes a subscriber whose tag it adds to an event', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(tagging(byAccount), () => ({ history }))
  const follower = await nodes.upgrade(1, tagging(withSize))
  const { indexer } = inside(follower).eventHistory
  const [matched, waits] = [indexer.matched.bind(indexer), [] as Promise<void>[]]
  // This wait has no timeout.
  indexer.matched = (query: Any) =>
    (waits[waits.length] = matched(query, 0, { setTimer: () => () => undefined }))
  const subscribed = follower.subscribe({ tags: ['cents:5'] }).next()
  await until(() => waits.length > 0)
  await nodes.node(3).execute.deposit({ account: 'ann', cents: 5 })
  await follower.members.transferLeadership(1)
  t.match(await subscribed, { value: { offset: 1 } })
})

t.test('the dry run lists the stored events that a definition cannot read or rejects', async (t) => {
  await using store: Any = await openStore(first, { path: t.testdir(), history })
  await payOut(store)
  const rejected = async (next: Any) => {
    const { ok, events } = await dryRunUpgrade(store, next)
    return [ok, events?.checked, events?.listed.map(({ offset }) => offset)]
  }
  const broken = upcast(2, money, (data) => ({ ...data, cents: NaN }))
  t.same(await rejected(second), [true, 3, []])
  t.same(await rejected({ Deposited: first.Deposited }), [false, 3, [2]])
  t.same(await rejected(bank(event(3, money, { upcasts: [broken] }))), [false, 3, [2]])
  t.same(await rejected(bank(event(2, { ...money, cents: z.int().max(99) }))), [false, 3, [2]])
})

t.test('one event that cannot be decoded fails its own stream alone, and stops new tags', async (t) => {
  const warnings = captureWarnings(t)
  const path = t.testdir()
  {
    await using store: Any = await openStore(first, { path: `${path}/a`, history })
    await payOut(store)
    await store.execute.withdraw({ account: 'bob', cents: 1 })
  }
  const up = upcast(2, money, (data) => ({ ...data, cents: data.cents === 100 ? NaN : data.cents }))
  const next = bank(event(3, money, { tags: withSize, upcasts: [up] }))
  await using store: Any = await openStore(next, { path: `${path}/a`, commandTimeoutMs: 1_000 })
  await t.rejects(centsOf(store.events(ann)), unreadable)
  t.same(await centsOf(store.events({ tags: ['account:bob'] })), [7, 1])
  await t.rejects(centsOf(store.events({ tags: ['cents:1'] })), pending)
  await until(() => warnings.some(({ code }) => code === 'STORE_REWRITE_BLOCKED'))
  await backupStore(store, `${path}/backup`)
  await using restored = await restoreStore(first, `${path}/backup`, { path: `${path}/b` })
  t.same(await centsOf(restored.events(ann)), [100, 100])
})

t.test('a tag that only the caller gives is never taken for absent', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(tagging(byAccount), () => ({ history }))
  // No made-up event has this tag.
  const next = tagging((data) => [...byAccount(data), ...(data.account.startsWith('PROMO') ? ['promo'] : [])])
  const follower = await nodes.upgrade(1, next)
  await using client = connectStore(next, { peers: nodes.peers, commandTimeoutMs: 3_000 })
  const claim = (store: Any) =>
    store.execute.deposit({ account: 'PROMO', cents: 1 }, { unchanged: { tags: ['promo'] } })
  await claim(follower)
  await t.rejects(claim(follower), pending)
  await t.rejects(claim(client), pending)
  await t.rejects(centsOf(client.events({ tags: ['promo'] })), pending)
  t.same(await centsOf(client.events({ tags: ['account:PROMO'] })), [1])
  const promotions = client.subscribe({ tags: ['promo'] })
  const subscribed = promotions[Symbol.asyncIterator]().next()
  await follower.members.transferLeadership(1)
  t.match(await subscribed, { value: { offset: 1 } })
  await t.rejects(claim(follower), conflict)
  t.same(await centsOf(nodes.node(3).events({ tags: ['account:PROMO'] })), [1])
})

t.test('a build with other text gets its conditions through while the leader keeps writing', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(tagging(byAccount), () => ({ history }))
  const [leader, other] = [
    nodes.node(3),
    await nodes.upgrade(
      1,
      tagging((e) => [`account:${e.account}`]),
    ),
  ]
  const [generation, stop] = [generationOf(leader), new AbortController()]
  const writers = range(0, 8).map(async () => {
    while (!stop.signal.aborted) await leader.execute.deposit({ account: 'bob', cents: 1 })
  })
  for (const cents of range(0, 5))
    await other.execute.deposit(
      { account: `a${cents}`, cents },
      { unchanged: { tags: [`account:a${cents}`] } },
    )
  t.same(await centsOf(other.events({ tags: ['account:a3'] })), [3])
  stop.abort()
  await Promise.all(writers)
  t.equal(generationOf(leader), generation)
})

t.test('a rewrite adds tags and keeps everything else; only a higher tagsVersion removes one', async (t) => {
  const path = t.testdir()
  const seen: number[] = []
  const counting = projection(
    'n',
    first,
    {},
    { Deposited: (_: Any, { offset }: Any) => void seen.push(offset) } as Any,
    { version: 0, rebuildOn: 'version' },
  )
  const deposit = (store: Any) =>
    store.execute.deposit({ account: 'ann', cents: 1 }, { idempotencyKey: 'k', metadata: { by: 'x' } })
  const facts = (store: Any) =>
    Array.fromAsync(store.events(), ({ offset, timeMs, metadata }: Any) => [offset, timeMs, metadata])
  let [before, generation]: Any[] = []
  /** Whether `definition` needed a rewrite to find the event by `tag`. */
  const rewrites = async (definition: Any, tag: string, removes = false) => {
    await using store: Any = await openStore(definition, { path, history })
    await deposit(store)
    t.same(await centsOf(store.events({ tags: [tag] })), [1])
    if (removes) await until(() => generationOf(store) !== generation)
    await (await store.project(counting)).reached(1)
    t.same(await facts(store), (before ??= await facts(store)))
    t.equal((await Array.fromAsync(store.history())).length, 1)
    const previous = generation
    return (generation = generationOf(store)) !== previous
  }
  await rewrites(tagging(byAccount), 'account:ann')
  t.notOk(
    await rewrites(
      tagging((e) => [`account:${e.account}`]),
      'account:ann',
    ),
    'other text',
  )
  t.ok(await rewrites(tagging(withSize), 'cents:1'), 'a new tag')
  t.notOk(await rewrites(tagging(byAccount), 'account:ann'), 'a rollback')
  t.notOk(await rewrites(tagging(withSize), 'cents:1'), 'the upgrade again')
  t.ok(await rewrites(tagging(byAccount, 1), 'account:ann', true), 'a higher version')
  t.ok(await rewrites(tagging(withSize), 'cents:1'), 'the removed tag')
  t.same(seen, [1, 1, 1], 'only another tagsVersion rebuilds the projection')
  await using store: Any = await openStore(tagging(byAccount, 1), { path })
  t.same(await centsOf(store.events({ tags: ['cents:1'] })), [])
  await t.resolves(store.execute.deposit({ account: 'ann', cents: 2 }, { unchanged: { tags: ['cents:1'] } }))
})

t.test('a change in a function that tags calls is found in the stored events', async (t) => {
  const warnings = captureWarnings(t)
  const path = t.testdir()
  for (const extra of [[], ['vip']]) {
    await using store: Any = await openStore(
      tagging(({ account }) => (account === 'ann' ? extra : [])),
      { path, history },
    )
    await store.execute.deposit({ account: 'ann', cents: extra.length })
    t.same(await centsOf(store.events({ tags: ['vip'] })), extra.length === 0 ? [] : [0, 1])
  }
  t.match(warnings, [{ code: 'STORE_VERSION_UNDECLARED' }])
})

t.test('an interrupted rewrite is resumed, under writes, a backup and a move', async (t) => {
  const path = t.testdir()
  const next = tagging(withSize)
  {
    await using store: Any = await openStore(tagging(byAccount), { path: `${path}/a`, history })
    await store.execute.many({ count: 3_000 })
  }
  let begun: number
  {
    await using store: Any = await openStore(next, { path: `${path}/a` })
    await until(() => inside(store).replicated().history.generations.next?.copied > 0)
    begun = inside(store).replicated().history.generations.next.id
  }
  await using store: Any = await openStore(next, { path: `${path}/a` })
  t.ok(isRewriting(store))
  await store.execute.deposit({ account: 'ann', cents: 5 }, { unchanged: ann })
  await backupStore(store, `${path}/backup`)
  t.same(await centsOf(store.events({ tags: ['cents:5'] })), [5, 5])
  t.equal(generationOf(store), begun)
  await using restored = await restoreStore(next, `${path}/backup`, { path: `${path}/b` })
  await using moved = await moveStore(restored, { path: `${path}/c` })
  t.same(await centsOf(moved.events({ tags: ['cents:5'] })), [5, 5])
  t.equal((await centsOf(moved.events())).length, 3_001)
})

t.test('a history without stored tags is converted', async (t) => {
  const path = t.testdir()
  cpSync(join(import.meta.dirname, '../../fixtures/history-2/store'), path, { recursive: true })
  {
    await using store: Any = await openStore(ledger, { path })
    await until(() => generationOf(store))
    t.same(await centsOf(store.events(ann)), [1, 2, 3])
  }
  const { Withdrawn: _, withdraw: __, ...older } = ledger
  await using store: Any = await openStore(older, { path })
  await t.rejects(centsOf(store.events(ann)), { code: unreadable.code, details: { offset: 4 } })
  t.same(await centsOf(store.events({ tags: ['account:bob'] })), [])
})

t.test('projections and subscribers see where commands end', async (t) => {
  await using store: Any = await openStore(first, { path: t.testdir(), history })
  await Promise.all(range(0, 5).map(() => store.execute.many({ count: 700 })))
  const counts = table(1, { id: z.int(), count: z.int() }, { key: 'id' })
  const Deposited = (tx: Any) => tx.counts.set({ id: 1, count: 1 + (tx.counts.get(1)?.count ?? 0) })
  const view = await store.project(projection('count', first, { counts }, { Deposited } as Any))
  for (const offset of [3, 701, 3_500]) t.equal((await view.reached(offset)).counts.get(1).count % 700, 0)
  const ends = []
  for await (const { offset, endsCommand } of store.subscribe({ tags: ['account:a1'], commandEnds: true }))
    if (endsCommand && ends.push(offset) === 5) break
  t.same(
    ends,
    range(0, 5).map((index) => 700 * index + 652),
  )
})

t.test('a projection is built again when its event gains a field', async (t) => {
  const path = t.testdir()
  const seen: unknown[] = []
  const handlers = { Withdrawn: (_: Any, { data }: Any) => void seen.push(data.fee) } as Any
  for (const fields of [money, { ...money, fee: z.int().default(5) }]) {
    const definition = bank(event(2, fields))
    await using store: Any = await openStore(definition, { path, history })
    if (store.offset === 0) await store.execute.withdraw({ account: 'ann', cents: 1 })
    await (
      await store.project(projection('fees', definition, {}, handlers, { version: 0, rebuildOn: 'version' }))
    ).reached(1)
  }
  t.same(seen, [undefined, 5])
})
