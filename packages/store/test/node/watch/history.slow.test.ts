// Virtual time.
import { type Clock, systemClock } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, type Ordering, type PastRecord, table } from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'

const rows = table(1, { key: z.int(), text: z.string().default('') }, { key: 'key' })
const Noted = event(2, { key: z.int() })
const set = command({ rows, Noted }, rows.fields, (tx, row) => {
  tx.rows.set(row)
  tx.Noted({ key: row.key })
})
const load = command({ rows }, { from: z.int(), to: z.int(), text: z.string() }, (tx, { from, to, text }) => {
  for (let key = from; key < to; key++) tx.rows.set({ key, text })
})
const definition = { rows, Noted, set, load }
type Past = PastRecord<typeof definition>

async function all(history: AsyncIterable<Past>): Promise<Past[]> {
  const records: Past[] = []
  for await (const record of history) records.push(record)
  return records
}

const offsetsOf = async (history: AsyncIterable<Past>): Promise<number[]> =>
  (await all(history)).map(({ offset }) => offset)

/** A store on a log in memory, and again on the same one. */
async function openLocal(clock: Clock = systemClock) {
  const [log, snapshots] = [await openMemoryLog(), await openMemorySnapshots()]
  const open = () => openStore(definition, { log: localOrdering({ log, snapshots, clock }), clock })
  return { open, log }
}

t.test('records come with their offsets and the time they were written', async (t) => {
  const clock = manualClock()
  const { open } = await openLocal(clock)
  await using store = await open()
  const sinceMs = clock.wallTime()
  await store.execute.set({ key: 1, text: 'a' })
  await clock.advance(5)
  await store.execute.set({ key: 2 })
  t.same(await all(store.history()), [
    { offset: 1, timeMs: sinceMs, record: { type: 'rows', set: { key: 1, text: 'a' } } },
    { offset: 2, timeMs: sinceMs, record: { type: 'Noted', data: { key: 1 } } },
    { offset: 3, timeMs: sinceMs + 5, record: { type: 'rows', set: { key: 2, text: '' } } },
    { offset: 4, timeMs: sinceMs + 5, record: { type: 'Noted', data: { key: 2 } } },
  ])
  t.same(await offsetsOf(store.history({ after: 1, until: 3 })), [2, 3])
  t.same(await offsetsOf(store.history({ after: 4 })), [])
  t.same(await offsetsOf(store.history({ after: 3, until: 1_000 })), [4], 'what is to come is not waited for')
})

t.test('what a snapshot took the place of is gone, and the rest is where it was', async (t) => {
  const { open } = await openLocal()
  const store = await open()
  for (let key = 0; key < 10; key++) {
    await store.execute.set({ key })
    if (key === 4 || key === 6) await store.snapshot()
  }
  const check = async (of: typeof store): Promise<void> => {
    await t.rejects(all(of.history()), { code: 'STORE_HISTORY_GONE', details: { offset: 10 } })
    await t.rejects(all(of.history({ after: 9 })), { code: 'STORE_HISTORY_GONE', details: { offset: 10 } })
    const rest = await all(of.history({ after: 10 }))
    t.same(rest.length, 10)
    t.match(rest[0], { offset: 11, record: { set: { key: 5 } } })
    t.match((await all(of.history({ after: 16 })))[0], { offset: 17, record: { set: { key: 8 } } })
  }
  await check(store)
  await store.close()
  const again = await open()
  await check(again)
  await again.snapshot()
  t.same(await offsetsOf(again.history({ after: 20 })), [])
  await again.close()
})

t.test('a large log is read from near where it is wanted, before and after a restart', async (t) => {
  const { open, log } = await openLocal()
  const text = 'x'.repeat(1_000)
  const store = await open()
  await store.execute.load({ from: 0, to: 1, text })
  await store.snapshot()
  for (let from = 1; from < 5_001; from += 500) await store.execute.load({ from, to: from + 500, text })
  await store.snapshot()
  for (const step of ['before', 'after']) {
    await using again = step === 'before' ? store : await open()
    await all(again.history({ after: 1, until: 2 }))
    const read = log.read.bind(log)
    let reads = 0
    log.read = (...given) => {
      reads += 1
      return read(...given)
    }
    const [first] = await all(again.history({ after: 4_500, until: 4_501 }))
    log.read = read
    t.match(first, { offset: 4_501, record: { set: { key: 4_500 } } })
    t.ok(reads <= 5, `${step}: ${reads} reads`)
  }
})

t.test('a multi-batch transaction is returned whole, with its offsets', async (t) => {
  const { open, log } = await openLocal()
  await using store = await open()
  await store.execute.set({ key: 1 })
  await store.execute.load({ from: 0, to: 3_000, text: 'x'.repeat(1_000) })
  t.ok(log.endOffset >= 4, 'it took three')
  await store.execute.set({ key: 1 })
  const past = await all(store.history())
  t.same(
    past.map(({ offset }) => offset),
    Array.from({ length: 3_004 }, (_, index) => index + 1),
  )
  t.match(past[3_001], { record: { set: { key: 2_999 } } })
  t.match((await all(store.history({ after: 3_001 })))[0], { record: { set: { key: 2_999 } } })
})

t.test('a compaction during a read is reported, and no record is skipped', async (t) => {
  const { open } = await openLocal()
  await using store = await open()
  const text = 'x'.repeat(1_000)
  for (let from = 0; from < 5_000; from += 500) {
    await store.execute.load({ from, to: from + 500, text })
    if (from === 0 || from === 2_500) await store.snapshot()
  }
  const seen: number[] = []
  const reading = async (): Promise<void> => {
    for await (const { offset } of store.history({ after: 500 })) {
      seen.push(offset)
      // The second of the two that are kept.
      if (offset === 600) await store.snapshot()
    }
  }
  await t.rejects(reading(), { code: 'STORE_HISTORY_GONE', details: { offset: 3_000 } })
  t.ok(seen.length < 2_500)
  t.ok(seen.every((offset, index) => offset === 501 + index))
})

t.test('every node of a quorum has history, and those that only follow', async (t) => {
  const [path, network, peers] = [t.testdir(), memoryNetwork(), { 1: 'one', 2: 'two', 3: 'three' }]
  const open = (name: string, id?: number) =>
    openStore(definition, {
      path: `${path}/${name}`,
      ...(id === undefined ? {} : { id }),
      peers,
      transport: network.transport(name),
    })
  const nodes = await Promise.all([open('one', 1), open('two', 2), open('three', 3), open('observer')])
  const keys = Array.from({ length: 20 }, (_, key) => key)
  await Promise.all(nodes.flatMap((node) => keys.map((key) => node.execute.set({ key }))))
  const histories: Past[][] = []
  for (const node of nodes) {
    await node.barrier()
    histories.push(await all(node.history()))
  }
  for (const history of histories) t.same(history, histories[0])
  t.equal(histories[0]?.length, 160)
  for (const node of nodes) await node.close()
})

t.test('history is retained after snapshots on request', async (t) => {
  const directory = t.testdir()
  for (const keepHistoryBytes of [0, 1_000]) {
    const path = `${directory}/${keepHistoryBytes}`
    const open = () => openStore(definition, { path, keepHistoryBytes })
    const store = await open()
    for (const key of [1, 2]) await store.execute.set({ key })
    await store.snapshot()
    await store.close()
    await using again = await open()
    if (keepHistoryBytes > 0) t.same(await offsetsOf(again.history()), [1, 2, 3, 4])
    else await t.rejects(all(again.history()), { code: 'STORE_HISTORY_GONE', details: { offset: 4 } })
  }
  await t.rejects(openStore(definition, { path: directory, keepHistoryBytes: -1 }), TypeError)
})

t.test('an ordering that keeps nothing has no history', async (t) => {
  const log = Object.assign(localOrdering({ log: await openMemoryLog() }), { read: undefined }) as Ordering
  await using store = await openStore(definition, { log })
  t.same(await all(store.history()), [])
  await store.execute.set({ key: 1 })
  await t.rejects(all(store.history()), { code: 'STORE_HISTORY_GONE', details: { offset: 2 } })
})

t.test('offsets that are none are refused, and an end is an end', async (t) => {
  const { open } = await openLocal()
  const store = await open()
  for (let key = 0; key < 3; key++) await store.execute.set({ key })
  for (const wrong of [{ after: -1 }, { after: NaN }, { until: 'x' as never }, { after: {} as never }])
    await t.rejects(all(store.history(wrong)), TypeError)
  const stop = new AbortController()
  const seen: number[] = []
  for await (const { offset } of store.history({ signal: stop.signal })) {
    seen.push(offset)
    if (offset === 2) stop.abort()
  }
  t.same(seen, [1, 2])
  const options = { after: 4 }
  const history = store.history(options)
  options.after = 0
  t.same(await offsetsOf(history), [5, 6])
  await store.close()
  await t.rejects(all(store.history()), { code: 'STORE_CLOSED' })
})
