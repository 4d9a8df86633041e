/** Runs the workload on one store: `measure.ts STORE DIRECTORY`. It sends its {@link Figures}, or prints them. */
import { existsSync, readFileSync } from 'node:fs'
import { cpuWhenIdle } from '../../store/processor.ts'
import { type Append, appendOf, idOf, randomBelow, type Subject } from './workload.ts'

/** Microseconds of CPU for each operation, with the work in the background; and bytes written for each event of the load. */
export type Figures = Partial<
  Record<
    'bytes' | 'first' | 'stream' | 'scan' | 'rebuild' | 'append1' | 'append64' | 'append1000' | 'decide',
    number
  >
>

const [kind, path = ''] = process.argv.slice(2)
const [stored, coldEvents, streamLength] = [200_000, 100_000, 10]
const customers = stored / streamLength
const subjects = {
  'one node': async () => (await import('./on-quorate.ts')).onOneNode(path),
  sqlite: async () => (await import('./on-sqlite.ts')).onSqlite(path),
  umadb: async () => (await import('./on-umadb.ts')).onUmadb(path),
}
const subject: Subject = await subjects[kind as keyof typeof subjects]()

/** Runs `work` for each item, from so many callers. @returns microseconds of CPU for each */
async function cost<Item>(
  items: readonly Item[],
  callers: number,
  work: (item: Item) => unknown,
): Promise<number> {
  await cpuWhenIdle()
  const [before, queue] = [await subject.cpu(), items.values()]
  const caller = async (): Promise<void> => {
    for (const item of queue) await work(item)
  }
  await Promise.all(Array.from({ length: callers }, caller))
  await cpuWhenIdle()
  return ((await subject.cpu()) - before) / items.length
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
  const cpu = await (subject.load?.(load) ?? cost(load, 1_000, append))
  if (cpu !== undefined && first < coldEvents)
    figures.first = (figures.first ?? 0) + (cpu * customers) / coldEvents
}
figures.bytes = writtenBytes() / stored
await scan()
figures.scan = (await cost([1, 2], 1, () => subject.read(undefined, () => undefined))) / stored
const streams = Array.from({ length: 20_000 }, () => `customer:${idOf('customer', randomBelow(customers))}`)
figures.stream = await cost(streams, 1, readStream)
await cost(appends(2_000), 1, append)
figures.append1 = await cost(appends(4_000), 1, append)
figures.append64 = await cost(appends(30_000), 64, append)
figures.append1000 = await cost(appends(30_000), 1_000, append)
figures.decide = await cost(appends(20_000), 64, decide)
if (subject.rebuild) figures.rebuild = (await cost([1], 1, () => subject.rebuild?.())) / (stored + usedOrders)
await subject.close()
if (process.send === undefined) process.stdout.write(`${JSON.stringify(figures)}\n`)
else process.send(figures)
