/** A process with the writers or the subscribers of the definition with events. */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { connectDefinition } from '@quorate/shards'
import { readTask, serve } from '@quorate/testkit'
import { closedLoop } from '../quorum/closed-loop.ts'
import { median } from '../table.ts'
import { notesIn } from './event-definition.ts'
import { type EventWork, timeoutMs } from './work.ts'

export interface EventClientTask {
  readonly servers: readonly string[]
  readonly shards: number
}

const { servers, shards } = readTask() as EventClientTask
const connect = () => connectDefinition(notesIn(shards), { servers, timeoutMs })
const client = connect()
let subscribers = new AsyncDisposableStack()

const textOf = (bytes: number): string => randomBytes(bytes / 2).toString('hex')
const keyOf = ({ keys }: EventWork): string => `key-${Math.floor(keys * Math.random())}`

/** Each write sets a row, and emits `eventsInWrite` events with a note of 20 bytes. */
function write(work: EventWork) {
  const input = { text: textOf(work.valueBytes), note: textOf(20), count: work.eventsInWrite ?? 1 }
  return closedLoop(work, () => client.execute.put(keyOf(work), input))
}

/** One caller writes, waits for its event, and pauses. */
async function measureDelay(work: EventWork) {
  const events = client.subscribe({ after: await client.cursors() })
  const input = { note: textOf(work.valueBytes), count: 1 }
  const [fromCall, fromAcknowledgement]: [number[], number[]] = [[], []]
  for (const endMs = performance.now() + 1_000 * work.seconds; performance.now() < endMs; await sleep(5)) {
    const arrived = events.next().then(() => performance.now())
    const calledMs = performance.now()
    await client.execute.put(keyOf(work), input)
    const acknowledgedMs = performance.now()
    fromAcknowledgement.push(Math.max(0, (await arrived) - acknowledgedMs))
    fromCall.push((await arrived) - calledMs)
  }
  await events.return!()
  const totalMs = fromAcknowledgement.reduce((sum, ms) => sum + ms)
  return { p50Ms: median(fromCall), meanMs: totalMs / fromAcknowledgement.length }
}

let backlog: string[] = []

/** Writes the events from which `catchUp` begins. */
async function fill(work: EventWork) {
  const input = { note: textOf(work.valueBytes), count: work.eventsInWrite! }
  backlog = await client.cursors()
  let left = work.count!
  const caller = async (): Promise<void> => {
    while ((left -= input.count) >= 0) await client.execute.put(keyOf(work), input)
  }
  await Promise.all(Array.from({ length: work.inFlight }, caller))
}

async function catchUp(events: number): Promise<number> {
  const startMs = performance.now()
  let count = 0
  for await (const _ of client.subscribe({ after: backlog })) if (++count === events) break
  return (1_000 * events) / (performance.now() - startMs)
}

/** Replaces the subscribers, each of which has its own client. */
async function subscribe(count: number): Promise<void> {
  await subscribers.disposeAsync()
  subscribers = new AsyncDisposableStack()
  const after = await client.cursors()
  for (let index = 0; index < count; index++) {
    const own = subscribers.use(connect())
    await own.cursors()
    void (async () => {
      for await (const _ of own.subscribe({ after }));
    })()
  }
}

const operations = { write, measureDelay, fill, catchUp, subscribe }

export type EventClientOperations = typeof operations

serve(operations)
