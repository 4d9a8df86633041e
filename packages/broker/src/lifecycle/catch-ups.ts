/**
 * The part of the life cycle's state that follows the readers of the metadata. The controller elects a broker that is unfenced, so one
 * that has waited for its readers for too long must either serve or ask to be fenced. Every function here is pure.
 *
 * | phase | meaning | next |
 * |---|---|---|
 * | `confirming` | the image may be from before a fencing, so a barrier must confirm it | `reading`, `given-up` |
 * | `reading` | the readers have not processed the first `offset` records | ended, `given-up` |
 * | `given-up` | every heartbeat asks for a fencing; `offset` is absent until a barrier has confirmed the image | ended |
 */
import type { Offset } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'

/** One wait for the readers. */
export type CatchUp = {
  readonly id: number
  /** The broker's state when it began. */
  readonly during: 'starting' | 'recovery' | 'fenced'
  readonly sinceMs: number
} & (
  | {
      readonly phase: 'confirming'
      readonly offset?: undefined
      /** When a heartbeat first found the barrier overdue. */
      readonly overdueMs?: number | undefined
    }
  | { readonly phase: 'reading'; readonly offset: Offset }
  | { readonly phase: 'given-up'; readonly offset?: Offset | undefined }
)

export interface CatchUps {
  /** Oldest first. One that the broker no longer awaits stays, because it shows for how long the readers have been stuck. */
  readonly running: readonly CatchUp[]
  /** The id of the newest. */
  readonly lastId: number
  /** The number of metadata records that every reader has received, with or without an error. */
  readonly readOffset: Offset
  /**
   * Added to a session for readers that have proved slow, and not hung, since the broker last served. Giving up changes the metadata
   * again, so brokers that are all slow would otherwise pass their leaderships around forever.
   */
  readonly graceMs: number
}

/** What the broker is like when an event happens. It is plain data, so that the events can be replayed. */
export interface Situation {
  readonly nowMs: number
  /** The lower of its own and the active controller's. */
  readonly sessionTimeoutMs: number
  /** It matters only until the registration has asked to be unfenced. */
  readonly isFencedInImage: boolean
  /** Only publishers can be failing, which `broker.partitions` does not depend on. */
  readonly toleratesFailures: boolean
  /** Whether it should give up its leaderships if its readers fail, or already if they are slow. It matters only if {@link isOverdue}. */
  readonly blocksPartitions: 'never' | 'if-failing' | 'if-slow'
}

export const noCatchUps: CatchUps = { running: [], lastId: 0, readOffset: 0, graceMs: 0 }

/** After an orderly restart of a cluster, the last broker to stop leads every partition, and its successor would open them no faster. */
const recoverySessions = 5

/** @param offset - `undefined` for everything that is committed */
export function begin(
  all: CatchUps,
  during: CatchUp['during'],
  offset: Offset | undefined,
  nowMs: number,
): CatchUps {
  const common = { id: all.lastId + 1, during, sinceMs: nowMs }
  const added: CatchUp =
    offset === undefined ? { ...common, phase: 'confirming' } : { ...common, phase: 'reading', offset }
  return { ...all, running: [...all.running, added], lastId: added.id }
}

/** A barrier confirms only the catch-ups that began before it did, which are those up to `lastId`. */
export function confirm(all: CatchUps, lastId: number, offset: Offset, at: Situation): CatchUps {
  const confirmed = (one: CatchUp): CatchUp => {
    if (one.offset !== undefined || one.id > lastId) return one
    const { id, during, sinceMs, phase } = one
    if (phase === 'given-up') return { ...one, offset }
    // The barrier may have waited through an outage in which no heartbeat failed, so the readers get time to follow it.
    const excusedMs = Math.max(sinceMs, at.nowMs - at.sessionTimeoutMs / 2)
    return { id, during, sinceMs: excusedMs, offset, phase: 'reading' }
  }
  return { ...all, running: all.running.map(confirmed) }
}

/** It does nothing for a catch-up that has ended. */
export function end(all: CatchUps, id: number, nowMs: number): CatchUps {
  const ended = all.running.find((one) => one.id === id)
  if (ended === undefined) return all
  assertInvariant(ended.offset !== undefined, 'a catch-up ends only on a confirmed image')
  const serves = ended.during !== 'starting' && ended.phase !== 'given-up'
  const running = all.running.filter((one) => one !== ended)
  return { ...all, running, graceMs: serves ? 0 : 2 * (nowMs - ended.sinceMs) }
}

/** Ends those that wait only for failing publishers. A broker that has not served yet may have opened none of its partitions. */
export function endTolerated(all: CatchUps, { nowMs, toleratesFailures }: Situation): CatchUps {
  if (!toleratesFailures) return all
  return all.running
    .filter((one) => one.during === 'fenced' && isReceived(all, one))
    .reduce((rest, { id }) => end(rest, id, nowMs), all)
}

/** A heartbeat has failed. No barrier can succeed without the controller, so the time until now shows no lag of the image. */
export function excuseLag(all: CatchUps, nowMs: number): CatchUps {
  const excused = (one: CatchUp): CatchUp =>
    one.phase === 'confirming' ? { ...one, sinceMs: nowMs, overdueMs: undefined } : one
  return { ...all, running: all.running.map(excused) }
}

/** Before each heartbeat, gives up the oldest catch-up if it has taken too long. */
export function review(all: CatchUps, at: Situation): CatchUps {
  const [oldest, ...later] = all.running
  return oldest === undefined ? all : { ...all, running: [reviewed(all, oldest, at), ...later] }
}

/** The catch-up for which the broker asks to be fenced, if there is one. */
export function givenUp({ running: [oldest] }: CatchUps): CatchUp | undefined {
  return oldest?.phase === 'given-up' ? oldest : undefined
}

/** Whether a catch-up has run for a session. None gives up earlier. */
export function isOverdue({ running }: CatchUps, nowMs: number, sessionMs: number): boolean {
  return running.some(({ phase, sinceMs }) => phase !== 'given-up' && nowMs - sinceMs >= sessionMs)
}

function reviewed(all: CatchUps, one: CatchUp, at: Situation): CatchUp {
  if (one.phase === 'given-up') return one
  const { nowMs, sessionTimeoutMs: sessionMs, blocksPartitions } = at
  const isFailing = isReceived(all, one)
  const sessions = one.during === 'recovery' ? recoverySessions : 1
  if (nowMs - one.sinceMs < (isFailing ? sessionMs : sessions * sessionMs + all.graceMs)) return one
  const { id, during, sinceMs, offset } = one
  const next: CatchUp = { id, during, sinceMs, offset, phase: 'given-up' }
  const blocks = blocksPartitions === 'if-slow' || (blocksPartitions === 'if-failing' && isFailing)
  if (one.phase === 'reading') return blocks ? next : one
  // An image that lags does not show what the broker leads. The last heartbeat may have waited through an outage and then succeeded,
  // so the barrier gets time to follow it.
  const { overdueMs = nowMs } = one
  return nowMs - overdueMs < sessionMs / 2 ? { ...one, overdueMs } : next
}

/** Readers that have received a catch-up's records, and have not ended it, are failing. */
function isReceived({ readOffset }: CatchUps, { offset }: CatchUp): boolean {
  return offset !== undefined && readOffset >= offset
}
