/** Runs the workload on one store: `measure.ts STORE all|headline DIRECTORY`. Its result is its {@link Figures}. */
import { existsSync, readFileSync } from 'node:fs'
import { finish, inSlices, nextTurn } from '../../report/turns.ts'
import { cpuWhenIdle } from '../../store/processor.ts'
import { type Append, appendOf, idOf, randomBelow, type Subject } from './workload.ts'

/** Microseconds of CPU for each operation, with the work in the background; and bytes written for each event of the load. */
export type Figures = Partial<
  Record<
    'bytes' | 'first' | 'stream' | 'scan' | 'rebuild' | 'append1' | 'append64' | 'append1000' | 'decide',
    number
  >
>

const [kind, selection, path = ''] = process.argv.slice(2)
const [stored, coldEvents, streamLength] = [200_000, 100_000, 10]
const customers = stored / streamLength
const subjects = {
  'one node': async () => (await import('./on-quorate.ts')).onOneNode(path),
  sqlite: async () => (await import('./on-sqlite.ts')).onSqlite(path),
  umadb: async () => (await import('./on-umadb.ts')).onUmadb(path),
}
const subject: Subject = await subjects[kind as keyof typeof subjects]()

/** Runs `work` for each item, from so many callers, in so many turns. @returns microseconds of CPU for each */
async function cost<Item>(
  items: readonly Item[],
  { callers = 1, turns = 1 }: { readonly callers?: number; readonly turns?: number },
  work: (item: Item) => unknown,
): Promise<number> {
  await cpuWhenIdle()
  const before = await subject.cpu()
  await inSlices(items.length, items.length / turns, (from, to) => {
    const queue = items.slice(from, to).values()
    const caller = async (): Promise<void> => {
      for (const item of queue) await work(item)
    }
    return Promise.all(Array.from({ length: callers }, caller))
  })
  await cpuWhenIdle()
  const after = await subject.cpu()
  // Preparing the next work must not overlap with another system's last turn.
  await nextTurn()
  return (after - before) / items.length
}

const lastOffsets = new Map<string, number>()
const scan = (): unknown => subject.read(undefined, (offset, { order }) => lastOffsets.set(order, offset))
let usedOrders = 0

/** Appends to random orders, each once, that expect what the last scan has seen. Half of the orders are new. */
function appends(count: number): Append[] {
  return Array.from({ length: count }, () => {
    const order = idOf('order', (++usedOrders * 104_729) % (2 * stored))
    return appendOf(order, randomBelow(customers), lastOffsets.get(order) ?? 0)
  })
}

async function readStream(tag: string): Promise<void> {
  let count = 0
  await subject.read(tag, () => (count += 1))
  if (count !== streamLength) throw new Error(`read ${count} of ${streamLength} events`)
}

async function decide(append: Append): Promise<void> {
  let after = 0
  await subject.read(`order:${append.line.order}`, (offset) => (after = offset))
  await subject.append({ ...append, after })
}

/** Only Linux counts them. */
function writtenBytes(): number {
  return existsSync('/proc/self/io')
    ? Number(/^write_bytes: (\d+)/m.exec(readFileSync('/proc/self/io', 'utf8'))?.[1])
    : NaN
}

const append = (one: Append): unknown => subject.append(one)
const figures: Figures = {}
for (let first = 0; first < stored; first += customers) {
  const load = Array.from({ length: customers }, (_, index) =>
    appendOf(idOf('order', first + index), ((index * 7_919 + first / 3) % customers) | 0, 0),
  )
  const turns = 2
  if (subject.load === undefined) {
    const cpu = await cost(load, { callers: 1_000, turns }, append)
    if (first < coldEvents) figures.first = (figures.first ?? 0) + (cpu * customers) / coldEvents
  } else {
    const parts = [load.slice(0, customers / turns), load.slice(customers / turns)]
    await cost(parts, { turns }, (part) => subject.load?.(part))
  }
}
figures.bytes = writtenBytes() / stored
await scan()
if (selection === 'all') {
  figures.scan =
    (await cost([1, 2, 3, 4], { turns: 4 }, () => subject.read(undefined, () => undefined))) / stored
  const streams = Array.from({ length: 40_000 }, () => `customer:${idOf('customer', randomBelow(customers))}`)
  figures.stream = await cost(streams, { turns: 10 }, readStream)
}
await cost(appends(2_000), {}, append)
figures.append1 = await cost(appends(12_000), { turns: 12 }, append)
figures.append64 = await cost(appends(30_000), { callers: 64, turns: 8 }, append)
if (selection === 'all') {
  figures.append1000 = await cost(appends(30_000), { callers: 1_000, turns: 8 }, append)
  figures.decide = await cost(appends(20_000), { callers: 64, turns: 8 }, decide)
  if (subject.rebuild)
    figures.rebuild = (await cost([1], {}, () => subject.rebuild?.())) / (stored + usedOrders)
}
await subject.close()
finish(figures)
