/** Fills or measures one store: `grown.ts fill|measure DIRECTORY MILLIONS`. It sends its {@link Figures} once the store is closed. */
import { randomUUID } from 'node:crypto'
import { command, event, openStore } from '@quorate/store'
import { z } from 'zod'
import { costOf } from '../store/processor.ts'

/** What one process measures. */
export interface Figures {
  readonly heapMb: number
  readonly startMs: number
  readonly readMicroseconds: number
  readonly appendMicroseconds: number
  /** The longest that the event loop was held while the store was filled. */
  readonly heldMs: number
}

const streamsPerMillion = 100_000
const [reads, appends, eventsPerCommand] = [20_000, 20_000, 100]

const fields = { cart: z.string(), product: z.string(), quantity: z.int(), note: z.string() }
const ItemAdded = event(1, fields, { tags: ({ cart }) => [`cart:${cart}`] })
const cartOf = (stream: number): string =>
  (Math.imul(stream, 0x9e37_79b1) >>> 0).toString(16).padStart(8, '0')

/** The events of one stream are 100,000 offsets apart. */
const add = command({ ItemAdded }, { from: z.int(), to: z.int() }, (tx, { from, to }) => {
  for (let index = from; index < to; index++) {
    const cart = cartOf(Math.floor(index / 1e6) * streamsPerMillion + (index % streamsPerMillion))
    tx.ItemAdded({ cart, product: `product-${index % 5_003}`, quantity: 2, note: `a note on item ${index}` })
  }
})

const addOne = command({ ItemAdded }, fields, (tx, item) => tx.ItemAdded(item))

const [task, path = '', millions] = process.argv.slice(2)
const beganMs = cpuMs()
const store = await openStore(
  { ItemAdded, add, addOne },
  { path, history: 'permanent', commandTimeoutMs: 600_000 },
)

async function readStream(
  stream = Math.floor(Math.random() * Number(millions) * streamsPerMillion),
): Promise<void> {
  let count = 0
  for await (const _ of store.events({ tags: [`cart:${cartOf(stream)}`] })) count += 1
  if (count !== 10) throw new Error(`read ${count} of 10 events`)
}

/** Starts a new stream, so that its condition and its key are looked up in the whole history. */
function append(): Promise<unknown> {
  const cart = randomUUID()
  const options = { unchanged: { tags: [`cart:${cart}`] }, idempotencyKey: cart }
  return store.execute.addOne({ cart, product: 'product-1', quantity: 2, note: 'a note' }, options)
}

async function fill(): Promise<void> {
  for (let from = 0; from < Number(millions) * 1e6; from += eventsPerCommand)
    await store.execute.add({ from, to: from + eventsPerCommand })
}

/** @returns microseconds of CPU for each call */
async function repeated(count: number, callers: number, call: () => Promise<unknown>): Promise<number> {
  let left = count
  const caller = async (): Promise<void> => {
    while (left-- > 0) await call()
  }
  const before = cpuMs()
  await Promise.all(Array.from({ length: callers }, caller))
  return (1_000 * (cpuMs() - before)) / count
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}

const { heldMs } = task === 'fill' ? await costOf(fill) : { heldMs: NaN }
await readStream()
const startMs = cpuMs() - beganMs
const readMicroseconds = await repeated(reads, 1, readStream)
const appendMicroseconds = await repeated(appends, 64, append)
globalThis.gc?.()
const heapMb = process.memoryUsage().heapUsed / 1e6
// A start replays the log since the last snapshot, which is up to 20 MiB at any size.
await store.snapshot()
await store.close()
process.send?.({ heapMb, startMs, readMicroseconds, appendMicroseconds, heldMs } satisfies Figures)
