import assert from 'node:assert/strict'
import { cpSync, existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import {
  backupStore,
  event,
  openStore,
  restoreStore,
  type Store,
  type StoreOptions,
  upcast,
  verifyBackup,
} from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { balances, firstLedger, ledger } from './ledger.ts'
import { observed, onDay } from './observed.ts'
import { recordedPath } from './recordings.ts'

type Ledger = Store<typeof ledger>

const owner = (name: string) => ({ name, born: new Date(500_000_000_000) })

/** The calls that have an idempotency key. Their results are text, a refusal, nothing, and an object with a set and a map. */
const keyedCalls = async ({ attempt }: Ledger) => [
  await attempt.deposit({ account: 'ann', cents: 700 }, { idempotencyKey: 'deposit-1' }),
  await attempt.open({ account: 'ann', owner: owner('Eve') }, { idempotencyKey: 'open-ann-again' }),
  await attempt.rename({ account: 'bob', name: 'Robert' }, { idempotencyKey: 'größer 😀' }),
  await attempt.transfer(
    { from: 'ann', to: 'bob', cents: 250, note: 'rent' },
    { idempotencyKey: 'transfer-1', metadata: { requestId: 'r2', trace: { hops: [1, 2], sampled: true } } },
  ),
]

async function project(store: Ledger) {
  let writes = 0
  await using view = await store.project(balances(() => (writes += 1)))
  return { rows: [...(await view.reached(store.offset)).totals], writes }
}

/** Two versions of an application write before and after a snapshot. One deposit follows the projection's checkpoint. */
export async function writeHistory(options: () => StoreOptions) {
  {
    await using first = await openStore(firstLedger, { ...options(), ...onDay(0) })
    await first.execute.open({ account: 'ann', owner: owner('Ann') }, { metadata: { requestId: 'r1' } })
    await first.execute.open({ account: 'bob', owner: owner('Bob') }, { idempotencyKey: 'open-bob' })
    await first.execute.deposit({ account: 'ann', euros: 12.34 })
    await first.execute.deposit({ account: 'bob', euros: 0.5 }, { metadata: { channel: 'Köln' } })
  }
  await using store = await openStore(ledger, { ...options(), ...onDay(1) })
  await keyedCalls(store)
  await store.execute.audit.note({ text: 'no tags', digest: Uint8Array.of(0, 255), serial: 2n ** 60n })
  await store.snapshot()
  await store.execute.open({ account: 'cyd', owner: owner('Ann') }, { unchanged: { tags: ['account:cyd'] } })
  // Concurrent commands share a batch, each with its own metadata.
  await Promise.all(
    Array.from({ length: 12 }, (_, n) =>
      store.execute.deposit({ account: n % 3 ? 'cyd' : 'bob', cents: n }, n % 2 ? { metadata: { n } } : {}),
    ),
  )
  await store.execute.transfer({ from: 'cyd', to: 'ann', cents: 9 })
  await project(store)
  await store.execute.deposit({ account: 'bob', cents: 1 }, { idempotencyKey: 'after-snapshot' })
}

async function eventsOf(store: Ledger, query: Parameters<Ledger['events']>[0] = {}) {
  const events = []
  for await (const { offset, timeMs, type, data, tags, metadata } of store.events(query))
    events.push({ offset, timeMs, type, data, tags, metadata })
  return events
}

async function queries(store: Ledger) {
  const offsets = async (query: Parameters<Ledger['events']>[0]) =>
    (await eventsOf(store, query)).map(({ offset }) => offset)
  return {
    byTag: await offsets({ tags: ['account:ann'] }),
    byTags: await offsets({ tags: ['account:ann', 'account:bob'] }),
    byType: await offsets({ types: ['Deposited'], limit: 4 }),
    anyOf: await offsets({ anyOf: [{ tags: ['fee'] }, { types: ['audit.Noted'] }, { tags: ['owner:Ann'] }] }),
    backwards: await offsets({ tags: ['account:bob'], backwards: true, limit: 3 }),
  }
}

/** The first results of the recorded keys. No call writes an event. */
async function repeatedResults(store: Ledger) {
  const results = [
    ...(await keyedCalls(store)),
    await store.attempt.open({ account: 'bob', owner: owner('Bob') }, { idempotencyKey: 'open-bob' }),
    await store.attempt.deposit({ account: 'bob', cents: 1 }, { idempotencyKey: 'after-snapshot' }),
  ]
  await assert.rejects(store.execute.deposit({ account: 'ann', cents: 1 }, { idempotencyKey: 'deposit-1' }), {
    code: 'STORE_IDEMPOTENCY_MISMATCH',
  })
  return results
}

/** Checks that a condition sees the recorded events, and that a subscriber continues from them to a new one. */
async function appendTo(store: Ledger, last: { offset: number }) {
  const [input, tags] = [{ account: 'bob', cents: 77 }, ['account:bob']]
  await assert.rejects(store.execute.deposit(input, { unchanged: { tags, after: last.offset - 1 } }), {
    code: 'STORE_CONDITION_FAILED',
  })
  await store.execute.deposit(input, { unchanged: { tags, after: last.offset } })
  const seen = []
  for await (const { data } of store.subscribe({ tags, after: last.offset - 1 }))
    if (seen.push(data) === 2) break
  assert.deepEqual(seen, [{ account: 'bob', cents: 1 }, input])
}

export async function readHistory(options: StoreOptions) {
  using seen = observed()
  await using store = await openStore(ledger, { ...options, ...onDay(3), ...seen.options })
  await store.barrier()
  const events = await eventsOf(store)
  const contents = {
    historyStart: store.historyStart,
    accounts: [...store.image.accounts],
    events,
    queries: await queries(store),
    balances: (await project(store)).rows,
    results: await repeatedResults(store),
  }
  assert.deepEqual(await eventsOf(store), events)
  await appendTo(store, events.at(-1)!)
  return contents
}

/** How many rows the projection writes to catch up: 1 if it resumes from the recorded checkpoint. */
export async function writesToCatchUp(options: StoreOptions): Promise<number> {
  await using store = await openStore(ledger, { ...options, ...onDay(3) })
  await store.barrier()
  return (await project(store)).writes
}

/** A directory with its index. The log alone must give the same contents. */
export const history: Fixture = {
  write: (path) => writeHistory(() => ({ path: join(path, 'store') })),
  async read(path) {
    cpSync(join(path, 'store'), join(path, 'unindexed'), { recursive: true })
    rmSync(join(path, 'unindexed', 'event-index'), { recursive: true })
    const contents = await readHistory({ path: join(path, 'store') })
    assert.deepEqual(await readHistory({ path: join(path, 'unindexed') }), contents)
    return contents
  },
}

/** The leader does not rewrite a history with an event that it cannot decode, so the index of release 0.4 stays in use. */
function withoutRewrite() {
  const fail = (): never => assert.fail('this version cannot read the first deposits')
  const { Opened, Transferred, Charged, accounts, audit, transfer } = ledger
  const upcasts = [upcast(3, { account: z.string(), euros: z.number() }, fail)]
  const Deposited = event(4, ledger.Deposited.fields, {
    tags: ({ account }) => [`account:${account}`],
    upcasts,
  })
  return { accounts, Opened, Deposited, Transferred, Charged, audit, transfer }
}

/** The LevelDB index of release 0.4, which a later release has continued. It still has that release's checkpoint. */
export const continuedIndex: Fixture = {
  async write(path) {
    cpSync(recordedPath('bfdfcf1', 'history/store'), path, { recursive: true })
    using seen = observed('STORE_REWRITE_BLOCKED')
    await using store = await openStore(withoutRewrite(), { path, ...onDay(2), ...seen.options })
    await store.execute.transfer({ from: 'ann', to: 'cyd', cents: 3 }, { idempotencyKey: 'continued' })
    assert.equal((await Array.fromAsync(store.events({ types: ['Charged'] }))).length, 3)
  },
  async read(path) {
    assert.ok(existsSync(join(path, 'event-index', 'CURRENT')))
    using seen = observed()
    await using store = await openStore(ledger, { path, ...onDay(3), ...seen.options })
    await store.barrier()
    const { rows, writes } = await project(store)
    assert.equal(writes, 4, 'the projection resumes from the checkpoint in the index')
    const retry = await store.execute.transfer(
      { from: 'ann', to: 'cyd', cents: 3 },
      { idempotencyKey: 'continued' },
    )
    const contents = { events: await eventsOf(store), queries: await queries(store), rows, retry }
    await store.execute.open(
      { account: 'dan', owner: owner('Dan') },
      { unchanged: { tags: ['account:dan'] } },
    )
    return contents
  },
}

/** A backup, and a directory that was restored from it, whose offsets have a gap. */
export const historyBackup: Fixture = {
  async write(path) {
    const [source, file] = [{ path: join(path, 'source') }, join(path, 'store.backup')]
    await writeHistory(() => source)
    {
      await using opened = await openStore(ledger, { ...source, ...onDay(2) })
      await backupStore(opened, file)
    }
    await (await restoreStore(ledger, file, { path: join(path, 'restored'), ...onDay(2) })).close()
    rmSync(source.path, { recursive: true })
  },
  async read(path) {
    const [file, target] = [join(path, 'store.backup'), { path: join(path, 'target') }]
    const { offset, createdAtMs, bytes, checksum } = await verifyBackup(file, { definition: ledger })
    await (await restoreStore(ledger, file, { ...target, ...onDay(2) })).close()
    const contents = await readHistory(target)
    assert.deepEqual(await readHistory({ path: join(path, 'restored') }), contents)
    return { offset, createdAtMs, bytes, checksum, contents }
  },
}
