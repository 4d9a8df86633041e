/** Fills or measures one store: `grown.ts fill|measure DIRECTORY MILLIONS`. It sends its {@link Figures} once the store is closed. */
import { command, event, openStore } from '@quorate/store'
import { z } from 'zod'

/** What one process measures. */
export interface Figures {
  readonly heapMb: number
  readonly startMs: number
  readonly readMicroseconds: number
}

const streamsPerMillion = 100_000
const reads = 20_000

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

const [task, path = '', millions] = process.argv.slice(2)
const beganMs = performance.now()
const store = await openStore({ ItemAdded, add }, { path, history: 'permanent', commandTimeoutMs: 600_000 })

async function readStream(
  stream = Math.floor(Math.random() * Number(millions) * streamsPerMillion),
): Promise<void> {
  let count = 0
  for await (const _ of store.events({ tags: [`cart:${cartOf(stream)}`] })) count += 1
  if (count !== 10) throw new Error(`read ${count} of 10 events`)
}

if (task === 'fill') {
  for (let from = 0; from < Number(millions) * 1e6; from += 2_000)
    await store.execute.add({ from, to: from + 2_000 })
  // A start replays the log since the last snapshot, which is up to 20 MiB at any size.
  await store.snapshot()
}
await readStream()
const startMs = performance.now() - beganMs
for (let count = 0; count < reads; count++) await readStream()
const readMicroseconds = (1_000 * (performance.now() - beganMs - startMs)) / reads
globalThis.gc?.()
const heapMb = process.memoryUsage().heapUsed / 1e6
await store.close()
process.send?.({ heapMb, startMs, readMicroseconds } satisfies Figures)
