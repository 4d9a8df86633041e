import type { Client } from '../cluster.ts'
import type { Lap, Stopwatch } from './stopwatch.ts'

/** Calls that were made one after the other. */
export interface Calls {
  readonly count: number
  /** Calls with an unknown outcome. */
  readonly withoutOutcome: number
  /** The longest time between two executed calls. */
  readonly longestGap: Lap
}

/** Has something small changed again and again until the signal aborts. */
export async function callUntil(signal: AbortSignal, client: Client, watch: Stopwatch): Promise<Calls> {
  const entity = [{ entityType: 'user', entityName: 'torture' }]
  let [count, withoutOutcome] = [0, 0]
  let longestGap: Lap = { ms: 0, starvedMs: 0 }
  while (!signal.aborted) {
    count += 1
    const ops = [{ key: 'producer_byte_rate', value: count }]
    try {
      await client.execute.alterClientQuotas({ entries: [{ entity, ops }] })
    } catch {
      withoutOutcome += 1
      continue
    }
    const gap = watch.lap()
    // Of which of two gaps a cluster is to blame is not a matter of the clock alone.
    if (gap.ms - gap.starvedMs > longestGap.ms - longestGap.starvedMs) longestGap = gap
  }
  return { count, withoutOutcome, longestGap }
}

/** Creates a topic whose leaders are spread over the brokers. */
export async function createTopic(client: Client, name: string, numPartitions = 6): Promise<void> {
  const topics = [{ name, numPartitions }]
  const [outcome] = (await client.execute.createTopics({ topics })).topics
  if (outcome !== undefined && 'error' in outcome)
    throw new Error(`${name} was not created: ${outcome.error}`)
}
