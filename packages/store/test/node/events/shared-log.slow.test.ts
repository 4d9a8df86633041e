// Virtual time.
// Own process: it changes the environment.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { silentLogger } from '@quorate/base'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { decodeEntry } from '../../../src/backends/shared/entry-codec.ts'
import { nodeOf } from '../../../src/api/node-of.ts'
import { advanceStore, openStore, sharedOrdering, type Store, StoreError } from '../../../src/index.ts'
import { centsOf, ledger } from '../../support/ledger.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { captureWarnings } from '../../support/warnings.ts'

type Ledger = Store<typeof ledger>
const listen = '127.0.0.1:0'

function setUp(t: Test) {
  const [table, path] = [new SharedTable(() => 0.5), t.testdir()]
  const optionsOf = (index: string | undefined, shared = {}) => ({
    log: sharedOrdering(table.log(), { pollIntervalMs: 50, ...shared }),
    history: 'permanent' as const,
    ...(index !== undefined && { indexPath: `${path}/${index}` }),
  })
  const open = (index?: string, shared = {}, more = {}) =>
    openStore(ledger, { ...optionsOf(index, shared), ...more })
  return { table, path, optionsOf, open }
}

async function deposit(store: Ledger, ...all: number[]): Promise<void> {
  for (const cents of all) await store.execute.deposit({ account: 'ann', cents })
}

/** Deposits 1 to 6 into the indexes `a` and `b`, and takes the last three out of the log. */
async function loseWrites({ table, open }: ReturnType<typeof setUp>): Promise<void> {
  const [a, b] = [await open('a'), await open('b')]
  await deposit(a, 1, 2, 3)
  const kept = [...table.entries]
  await deposit(a, 4, 5, 6)
  for (const store of [a, b]) await centsOf(store.events()).then(() => store.close())
  table.entries = kept
}

const lost = { code: 'STORE_HISTORY_LOST', details: { offset: 3 } }

t.test('an index that is ahead of the log makes the store advance, once', async (t) => {
  const [place, warnings] = [setUp(t), captureWarnings(t)]
  await loseWrites(place)
  const stores = await Promise.all([place.open('a'), place.open('b')])
  await deposit(stores[0], 40, 50, 60, 70)
  for (const store of stores) {
    await store.barrier()
    await t.rejects(centsOf(store.subscribe({ after: 6 })), lost)
    t.same(await centsOf(store.events({ after: 3 })), [40, 50, 60, 70])
    await store.close()
  }
  await using again = await place.open('a')
  t.equal(again.restoredAt, stores[0].restoredAt)
  t.equal(warnings.filter(({ code }) => code === 'STORE_LOG_ROLLED_BACK').length, 1)
})

t.test('an index that has diverged does so while another process leads and writes', async (t) => {
  const place = setUp(t)
  captureWarnings(t)
  await loseWrites(place)
  await using unaware = await place.open()
  await deposit(unaware, 40)
  await using store = await place.open('a')
  await deposit(unaware, 50, 60, 70)
  await store.barrier()
  await t.rejects(centsOf(store.subscribe({ after: 6 })), { code: lost.code })
  t.same(await centsOf(store.events()), [1, 2, 3, 40, 50, 60, 70])
})

t.test('an index from before advanceStore is no evidence', async (t) => {
  const place = setUp(t)
  captureWarnings(t)
  await loseWrites(place)
  const offset = await advanceStore(ledger, place.optionsOf(undefined))
  await using store = await place.open('a')
  t.equal(store.offset, offset)
})

t.test('an index directory that cannot be created or locked is rejected, and keeps its lock', async (t) => {
  const { path, open, optionsOf } = setUp(t)
  const failed = { code: 'STORE_INDEX_FAILED' }
  writeFileSync(`${path}/file`, '')
  await t.rejects(open('file/index'), failed)
  await using store = await open('a')
  await deposit(store, 1)
  await t.rejects(open('a'), failed)
  const { history: _, ...withoutOption } = optionsOf('a')
  await t.rejects(openStore(ledger, withoutOption), failed)
  const program = `await (await import('../../../src/event-index/guarded-place.ts')).guardedPlace('${path}/a').open(false)`
  const other = spawnSync(process.execPath, ['-e', program], { cwd: import.meta.dirname, encoding: 'utf8' })
  t.match(other.stderr, /LOG_LOCKED/)
})

t.test(
  'temporary indexes of earlier processes with the same id are deleted, and open ones are not',
  async (t) => {
    const { path, open } = setUp(t)
    const before = tmpdir()
    process.env['TMPDIR'] = path
    t.teardown(() => void (process.env['TMPDIR'] = before))
    for (const name of ['guarded', 'old']) mkdirSync(`${path}/quorate-events-${process.pid}-${name}`)
    writeFileSync(`${path}/quorate-events-${process.pid}-guarded/event-index.guard`, `${process.pid}\n`)
    utimesSync(`${path}/quorate-events-${process.pid}-old`, 1, 1)
    await using first = await open()
    await deposit(first, 1)
    await using _second = await open()
    t.match(
      readdirSync(path)
        .map((name) => /guarded|old$/.test(name))
        .join(),
      /^false,false$/,
    )
    t.same(await centsOf(first.events()), [1])
  },
)

for (const [name, shared] of [
  ['with', { listen }],
  ['without', {}],
] as const)
  t.test(`a process whose index has failed leaves the leadership to one ${name} a listener`, async (t) => {
    const { table, open } = setUp(t)
    const roles = () => table.entries.slice(1).flatMap(({ bytes }) => decodeEntry(bytes).leader ?? [])
    await using impaired = await open('a', { listen }, { logger: silentLogger })
    await deposit(impaired, 1)
    const { indexer } = nodeOf(impaired, 'test').eventHistory
    const failure = new StoreError('STORE_INDEX_FAILED', 'the disk is full')
    Object.defineProperty(indexer, 'failure', { get: () => failure, set() {} })
    await until(() => roles().at(-1)?.role === 'stand-in')
    await deposit(impaired, 2)
    await using healthy = await open('b', shared)
    await healthy.execute.audit({}, { unchanged: { after: 2 } })
    t.equal(roles().at(-1)?.nodeId, nodeOf(healthy, 'test').parts.ordering.nodeId)
    await deposit(impaired, 3)
    await healthy.close()
    await deposit(impaired, 4)
  })

t.test('a process that lags behind deleted heartbeats continues from the snapshot', async (t) => {
  const { table, open } = setUp(t)
  await using leader = await open('a')
  await deposit(leader, 1)
  const [log, gate] = [table.log({ hears: false }), { opened: Promise.resolve() }]
  const read: typeof log.read = (...range) => gate.opened.then(() => log.read(...range))
  await using lagging = await openStore(ledger, { log: sharedOrdering({ ...log, read }) })
  await centsOf(lagging.events())
  const { promise, resolve } = Promise.withResolvers<void>()
  gate.opened = promise
  await deposit(leader, 2)
  const { length } = table.entries
  await until(() => table.entries.length > length)
  await deposit(leader, 3)
  await leader.snapshot()
  table.entries.splice(length, 1)
  resolve()
  await lagging.barrier()
  t.same(await centsOf(lagging.events()), [1, 2, 3])
})
