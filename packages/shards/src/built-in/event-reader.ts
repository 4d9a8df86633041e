import { crc32 } from 'node:zlib'
import { type Clock, errorCode, sleep } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import { finalOf } from '../client/calls.ts'
import type { EventPolls } from '../client/event-polls.ts'
import type { Route } from '../client/routes.ts'
import { ShardError } from '../errors.ts'
import type { Checked, Place } from '../protocol/event-apis.ts'
import { headerOf } from './event-format.ts'
import type { DeclaredTables, Objection } from './table-record.ts'

/** Consecutive blocks of one shard. The first has the event at `from`. */
export interface Arrival {
  readonly shard: number
  readonly from: Place
  readonly blocks: readonly Uint8Array[]
  readonly objections: readonly Objection[]
}

export interface ReaderPorts {
  readonly topicName: string
  /** The events of the client's definition. */
  readonly declared: DeclaredTables
  /** Runs the query `#events`, and repeats it as any other. */
  readonly check: (shard: number, place: Place, recordChecksum: number) => Promise<Checked>
  readonly routeTo: (shard: number) => Promise<Route>
  readonly polls: EventPolls
  readonly deliver: (arrival: Arrival) => void
  readonly report: (error: ShardError) => void
  readonly clock: Clock
  readonly signal: AbortSignal
}

/** Between two checks of a shard. It has no jitter, because shards that wait together share their requests. */
const minCheckIntervalMs = 100
/** After a failure of the requests of one shard. */
const pauseMs = { first: 10, later: 1_000 }

/** Delivers the blocks of one shard from `place` on, through any outage. It rejects with the first error that would recur, or at an abort. */
export async function readShard(shard: number, start: Place, ports: ReaderPorts): Promise<never> {
  const { topicName, declared, check, routeTo, polls, deliver, report, clock, signal } = ports
  let place = start
  let route: Route | undefined
  let known = { checksum: -1, objections: [] as Objection[] }
  let nextCheckMs = -Infinity
  for (let failures = 0; ;) {
    try {
      if (route === undefined) {
        if (nextCheckMs > clock.now()) await sleep(clock, nextCheckMs - clock.now(), signal)
        nextCheckMs = clock.now() + minCheckIntervalMs
        const [, record] = await check(shard, place, known.checksum)
        if (record !== null) known = { checksum: crc32(record), objections: declared.objectionsTo(record) }
        route = await routeTo(shard)
      }
      const page = await polls.read(route, place)
      failures = 0
      if (page?.length === 0) continue
      const { blocks, next } = following(place, page ?? [])
      if (blocks.length === 0) route = undefined
      else deliver({ shard, from: place, blocks, objections: known.objections })
      place = next
    } catch (cause) {
      signal.throwIfAborted()
      const code = errorCode(cause)
      const final = code === 'SHARD_LEADERS_LOST' ? undefined : finalOf(cause)
      if (final !== undefined) throw final
      // A check would succeed, and cost a busy leader a round.
      if (code !== 'SHARD_BUSY') route = undefined
      // A check fails only after `timeoutMs`.
      const hasTimedOut = code === 'SHARD_UNAVAILABLE' && cause instanceof ShardError
      if (++failures > 2 || hasTimedOut) {
        const reason = errorMessage(hasTimedOut ? cause.cause : cause)
        const message = `a subscription gets no events from ${topicName}-${shard}, and keeps trying: ${reason}`
        report(new ShardError('SHARD_UNAVAILABLE', message, { cause }))
      }
      await sleep(clock, failures === 1 ? pauseMs.first : pauseMs.later, signal)
    }
  }
}

/** The first blocks of a page that continue the history of `place`. See rule 1 of decision 108. */
function following(place: Place, page: readonly Uint8Array[]): { blocks: Uint8Array[]; next: Place } {
  let next = place
  let count = 0
  for (const block of page) {
    const { previousMark, mark } = headerOf(block)
    if (next[2] !== (next[1] === 0 ? previousMark : mark)) break
    next = [next[0] + 1, 0, mark]
    count += 1
  }
  return { blocks: page.slice(0, count), next }
}
