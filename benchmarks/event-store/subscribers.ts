/**
 * Writes to a node whose subscribers wait for other streams, and reports the CPU time of the whole process, which includes the
 * client if there is one. Its argument is a {@link Setup}, as JSON.
 */
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import { command, connectStore, event, openStore } from '@quorate/store'
import { z } from 'zod'

export interface Setup {
  readonly place: 'local' | 'client'
  readonly subscribers: number
  /** Each load runs for five times as long. A poll waits for two seconds. */
  readonly seconds: number
  readonly path: string
}

/** CPU microseconds for each write. */
export type Costs = Record<'busy' | 'paced', number>

const { place, subscribers, seconds, path } = JSON.parse(process.argv[2] ?? '') as Setup
const Noted = event(
  1,
  { order: z.string(), note: z.string() },
  { tags: ({ order }) => ['shop:1', `order:${order}`] },
)
const orders = { Noted, note: command({ Noted }, Noted.fields, (tx, input) => tx.Noted(input)) }

const peers = { 1: await freeAddress() }
const node = await openStore(orders, { id: 1, peers, path, history: 'permanent' })
const store = place === 'local' ? node : connectStore(orders, { peers })
const write = (order: string) => store.execute.note({ order, note: 'n'.repeat(300) })
await write('first')

const received: Promise<IteratorResult<{ data: { order: string } }>>[] = []
// These writes also get the code compiled.
for (let index = 0; index < 10_000; index++) {
  if (index < subscribers) {
    const subscription = store.subscribe({ tags: ['shop:1', `order:idle-${index}`] })
    received.push(subscription[Symbol.asyncIterator]().next())
  }
  if (index % 2 === 0) await write(`busy-${index % 1_000}`)
}

async function costOf(durationMs: number, pauseMs: number): Promise<number> {
  const [before, endMs] = [process.cpuUsage(), performance.now() + durationMs]
  let writes = 0
  for (; performance.now() < endMs; writes++)
    await Promise.all([write(`busy-${writes % 1_000}`), pauseMs > 0 && setTimeout(pauseMs)])
  const { user, system } = process.cpuUsage(before)
  return (user + system) / writes
}

const costs: Costs = { busy: await costOf(5_000 * seconds, 0), paced: await costOf(5_000 * seconds, 10) }

// A subscriber that has stopped listening would be cheap too.
for (let from = 0; from < subscribers; from += 500)
  await Promise.all(Array.from({ length: 500 }, (_, index) => write(`idle-${from + index}`)))
for (const [index, { value }] of (await Promise.all(received)).entries())
  assert.equal(value.data.order, `idle-${index}`)
process.send?.(costs)
