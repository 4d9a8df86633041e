// Virtual time.
import { cpSync, createReadStream, readdirSync, rmSync } from 'node:fs'
import { sleep, systemClock } from '@quorate/base'
import { openMemoryLog } from '@quorate/log/memory'
import { until } from '@quorate/testkit'
import t from 'tap'
import {
  advanceStore,
  backupStore,
  moveStore,
  openStore,
  recoverStore,
  restoreStore,
  sharedOrdering,
  type Store,
} from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { threePlaces } from '../../programs/everywhere.ts'
import { centsOf, ledger, range } from '../../support/ledger.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { captureWarnings } from '../../support/warnings.ts'

type Ledger = Store<typeof ledger>
const permanent = { history: 'permanent' } as const
const ann = { tags: ['account:ann'] }

/** Writes one event for each number, with a snapshot after each. */
async function write(store: Ledger, from: number, to: number) {
  for (const cents of range(from, to)) {
    await store.execute.deposit({ account: 'ann', cents })
    await store.snapshot()
  }
}

t.test('the history is stored, and survives snapshots and a start without the option', async (t) => {
  const path = t.testdir()
  for (const [round, options] of [permanent, {}, {}].entries()) {
    await using store = await openStore(ledger, { path, ...options })
    await write(store, 3 * round, 3 * round + 3)
    t.same(await centsOf(store.events(ann)), range(0, 3 * round + 3))
    await store.close()
    // Only the log holds the history.
    rmSync(`${path}/event-index`, { recursive: true })
  }
})

t.test('a store without the option says so, and writes nothing', async (t) => {
  const path = t.testdir()
  await using store = await openStore(ledger, { path })
  const disabled = { code: 'STORE_HISTORY_DISABLED' }
  await t.rejects(centsOf(store.events()), disabled)
  await t.rejects(centsOf(store.subscribe()), disabled)
  for (const options of [{ unchanged: {} }, { idempotencyKey: 'k' }, { metadata: { a: 1 } }])
    await t.rejects(store.execute.audit({}, options), disabled)
  t.same([store.offset, store.historyStart, readdirSync(path).includes('event-index')], [0, undefined, false])
})

t.test(
  'switching on includes the events that the log still has, and refuses what reaches before them',
  async (t) => {
    const table = new SharedTable(() => 0.5)
    {
      await using store = await openStore(ledger, { log: sharedOrdering(table.log()) })
      await write(store, 0, 4)
      await store.execute.depositMany({ account: 'ann', cents: 4, count: 2 })
    }
    await using store = await openStore(ledger, { log: sharedOrdering(table.log()), ...permanent })
    const start = store.historyStart!
    t.ok(start > 0 && start <= 4, `it starts after ${start}`)
    await write(store, 6, 9)
    t.same(await centsOf(store.events({ after: start })), range(start, 9))
    const gone = { code: 'STORE_HISTORY_GONE', details: { offset: start } }
    await t.rejects(centsOf(store.events()), gone)
    await t.rejects(centsOf(store.subscribe({ after: start - 1 })), gone)
    await t.rejects(centsOf(store.events({ backwards: true })), gone)
    t.same(await centsOf(store.events({ backwards: true, limit: 2 })), [8, 7])
    const tags = ['account:new']
    await t.rejects(store.execute.audit({}, { unchanged: { tags } }), gone)
    await store.execute.audit({}, { unchanged: { tags, after: start } })
  },
)

t.test('every node has every event after a late switch and three replaced disks', async (t) => {
  const { path, peers } = await threePlaces(t)
  const open = (id: number, more = {}) => openStore(ledger, { path: `${path}/${id}`, id, peers, ...more })
  const nodes = await Promise.all([1, 2, 3].map((id) => open(id)))
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  // The log of each node is compacted, so that a joining node needs a snapshot too.
  for (const node of nodes)
    await node.execute
      .depositMany({ account: 'ann', cents: node.offset, count: 5 })
      .then(() => Promise.all(nodes.map((each) => each.barrier())))
  for (const node of nodes) await node.snapshot()
  await nodes[0]!.close()
  nodes[0] = await open(1, permanent)
  await nodes[0].execute.deposit({ account: 'ann', cents: 15 }, { idempotencyKey: 'k' })
  let count = 16
  for (const id of [1, 2, 3]) {
    for (const node of nodes) await write(node, count, (count += 3))
    await nodes[id - 1]!.close()
    rmSync(`${path}/${id}`, { recursive: true })
    nodes[id - 1] = await open(id, { start: 'join' })
    await nodes[id - 1]!.members.join()
  }
  for (const node of nodes) {
    await node.barrier()
    t.same(await centsOf(node.events({ ...ann, after: 15 })), range(15, count))
    t.equal(await node.execute.deposit({ account: 'ann', cents: 15 }, { idempotencyKey: 'k' }), 16)
  }
  await using observer = await openStore(ledger, { peers })
  t.same(
    await centsOf(observer.events({ ...ann, after: 40 })),
    range(40, count),
    'an observer without a disk asks the leader',
  )
  t.ok(
    await Array.fromAsync(observer.history()).then(
      () => false,
      () => true,
    ),
    'and starts from a snapshot',
  )
})

t.test('a restore keeps the offsets and keys up to the backup, and refuses those that it lost', async (t) => {
  const path = t.testdir()
  await using store = await openStore(ledger, { path: `${path}/source`, ...permanent })
  const deposit = (on: Ledger, cents: number) =>
    on.execute.deposit({ account: 'ann', cents }, { idempotencyKey: `k${cents}`, metadata: { cents } })
  await store.execute.depositMany({ account: 'ann', cents: 0, count: 2_000, note: 'n'.repeat(700) })
  await store.execute.deposit({ account: 'ann', cents: 2_000, note: 'n'.repeat(3_000_000) })
  await deposit(store, 2_001)
  const before = await Array.fromAsync(store.events())
  const backup = backupStore(store, `${path}/backup`, { allowStale: true })
  await until(() => readdirSync(path).length > 1)
  for (const cents of [2_002, 2_003]) await deposit(store, cents)
  const { offset } = await backup
  const table = new SharedTable(() => 0.5)
  for (const [from, to] of [
    [`${path}/backup`, { path: `${path}/target` }],
    [createReadStream(`${path}/backup`), { log: sharedOrdering(table.log()) }],
  ] as const) {
    await using restored = await restoreStore(ledger, from, to)
    const events = await Array.fromAsync(restored.events())
    t.equal(events.length, offset)
    t.ok(JSON.stringify(events.slice(0, 2_002)) === JSON.stringify(before))
    t.equal(await deposit(restored, 2_001), 2_002)
    const lost = { code: 'STORE_HISTORY_LOST', details: { offset } }
    await t.rejects(centsOf(restored.subscribe({ after: offset + 1 })), lost)
    await t.rejects(restored.execute.audit({}, { unchanged: { ...ann, after: offset + 1 } }), lost)
    t.equal(await deposit(restored, 2_003), offset === 2_004 ? 2_004 : restored.restoredAt + 1)
    t.same(await centsOf(restored.events({ after: offset })), offset === 2_004 ? [] : [2_003])
    await t.rejects(centsOf(restored.subscribe({ after: restored.offset + 1 })), {
      code: 'STORE_HISTORY_LOST',
    })
  }
})

t.test(
  'a move under writes keeps every event, and a subscription to the source ends with STORE_MOVED',
  async (t) => {
    const [path, table] = [t.testdir(), new SharedTable(() => 0.5)]
    let store = await openStore(ledger, { path: `${path}/first`, ...permanent })
    await store.execute.depositMany({ account: 'ann', cents: 0, count: 3_000 })
    let count = 3_000
    for (const to of [{ log: sharedOrdering(table.log()) }, { path: `${path}/second` }]) {
      await using source = store
      const ended = t.rejects(centsOf(source.subscribe({ after: source.offset })), { code: 'STORE_MOVED' })
      const writing = (async () => {
        for (;;)
          await source.execute
            .deposit({ account: 'ann', cents: count }, { idempotencyKey: `k${count}` })
            .then(() => count++)
      })()
      const refused = t.rejects(writing, { code: 'STORE_MOVED' })
      store = await moveStore(source, to)
      await Promise.all([refused, ended])
      await write(store, count, (count += 3))
      t.same(await centsOf(store.events(ann)), range(0, count))
      t.equal(
        await store.execute.deposit({ account: 'ann', cents: 3_000 }, { idempotencyKey: 'k3000' }),
        3_001,
      )
    }
    await store.close()
  },
)

t.test('the first read waits for a leader as long as a command does', async (t) => {
  const { path, peers } = await threePlaces(t)
  const options = { path, id: 1, peers, ...permanent, commandTimeoutMs: 1_000 }
  await using alone = await openStore(ledger, options)
  // By now, the node's own request for the history has used most of its time.
  await sleep(systemClock, 700)
  const beganMs = systemClock.now()
  await t.rejects(centsOf(alone.events()), { code: 'STORE_NO_LEADER' })
  t.ok(systemClock.now() - beganMs >= 990)
})

t.test('a recovery keeps what the survivor has', async (t) => {
  const { path, peers } = await threePlaces(t)
  const open = (id: number) => openStore(ledger, { path: `${path}/${id}`, id, peers, ...permanent })
  const [one, two, three] = await Promise.all([open(1), open(2), open(3)])
  await write(one, 0, 4)
  await until(() => one.historyStart === 0)
  await one.close()
  await write(two, 4, 6)
  await Promise.all([two.close(), three.close()])
  await recoverStore({ path: `${path}/1`, reason: 'a test', acceptDataLoss: true })
  await using survivor = await open(1)
  await write(survivor, 6, 9)
  t.same(await centsOf(survivor.events()), [0, 1, 2, 3, 6, 7, 8])
  await t.rejects(centsOf(survivor.subscribe({ after: 6 })), {
    code: 'STORE_HISTORY_LOST',
    details: { offset: 4 },
  })
})

t.test('an index that is ahead of a rolled-back log is rebuilt', async (t) => {
  const [indexPath, table] = [t.testdir(), new SharedTable(() => 0.5)]
  const options = () => ({ log: sharedOrdering(table.log()), indexPath, ...permanent })
  const warnings = captureWarnings(t)
  let kept = 0
  {
    await using store = await openStore(ledger, options())
    await store.execute.deposit({ account: 'ann', cents: 0 })
    kept = table.entries.length
    await store.execute.depositMany({ account: 'ann', cents: 1, count: 3 })
    t.same(await centsOf(store.events(ann)), range(0, 4))
  }
  cpSync(`${indexPath}/event-index`, `${indexPath}/old/event-index`, { recursive: true })
  table.entries.length = kept
  await advanceStore(ledger, { log: sharedOrdering(table.log(), { clock: hurried }) })
  await using store = await openStore(ledger, { ...options(), indexPath: `${indexPath}/old` })
  await store.execute.deposit({ account: 'ann', cents: 9 }, { unchanged: { ...ann, after: 1 } })
  t.same(await centsOf(store.events(ann)), [0, 9])
  t.match(warnings, [{ code: 'STORE_INDEX_DAMAGED' }])
})

for (const ids of [[1], [1, 2, 3]])
  t.test(`an index that is ahead of the older log of ${ids.length} voters is never read`, async (t) => {
    const { path, peers } = await threePlaces(t)
    const warnings = captureWarnings(t)
    const withAll = async (use: (stores: Ledger[]) => Promise<unknown>) => {
      const placeOf = (id: number) => ({ path: `${path}/${id}`, ...(ids.length > 1 && { id, peers }) })
      const stores = await Promise.all(ids.map((id) => openStore(ledger, { ...placeOf(id), ...permanent })))
      try {
        await use(stores)
      } finally {
        await Promise.all(stores.map((store) => store.close()))
      }
    }
    const deposit = (cents: number, count: number, expected: number[]) => async (stores: Ledger[]) => {
      await stores[0]!.execute.depositMany({ account: 'ann', cents, count })
      for (const store of stores) {
        await store.barrier()
        t.same(await centsOf(store.events(ann)), expected)
      }
    }
    await withAll(deposit(0, 2, [0, 1]))
    cpSync(path, `${path}-old`, { recursive: true })
    t.teardown(() => rmSync(`${path}-old`, { recursive: true }))
    for (let cents = 2; cents < 20; cents += 9)
      await withAll(async ([store]) => {
        for (const each of range(cents, cents + 9))
          await store!.execute.deposit({ account: 'ann', cents: each })
        await centsOf(store!.events(ann))
      })
    for (const id of ids)
      for (const name of readdirSync(`${path}/${id}`).filter((each) => !each.startsWith('event-index'))) {
        rmSync(`${path}/${id}/${name}`, { recursive: true })
        cpSync(`${path}-old/${id}/${name}`, `${path}/${id}/${name}`, { recursive: true })
      }
    await withAll(deposit(50, 1, [0, 1, 50]))
    t.ok(warnings.some(({ code }) => code === 'STORE_INDEX_DAMAGED'))
  })

t.test('a backend that cannot keep a history refuses it, also as the target of a move', async (t) => {
  const limited = () =>
    sharedOrdering({ ...new SharedTable(() => 0.5).log(), historyRefusal: 'it has a quota' })
  const unsupported = { code: 'STORE_HISTORY_UNSUPPORTED', message: /it has a quota/ }
  await t.rejects(openStore(ledger, { log: limited(), ...permanent }), unsupported)
  await using store = await openStore(ledger, {
    log: localOrdering({ log: await openMemoryLog() }),
    ...permanent,
  })
  await t.rejects(moveStore(store, { log: limited() }), unsupported)
  await store.execute.audit({}, { unchanged: {} })
})

/** Ten times as fast, so that a leader that did not resign is replaced soon. */
const hurried = {
  ...systemClock,
  now: () => 10 * systemClock.now(),
  setTimer: (delayMs: number, callback: () => void) => systemClock.setTimer(delayMs / 10, callback),
}
