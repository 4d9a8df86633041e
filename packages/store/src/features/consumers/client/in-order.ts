import { type Cancel, sleep } from '@quorate/base'
import { maxBatch, type TermParts } from './attempts.ts'
import type { ReadEvent } from './consumer-events.ts'
import type { Step } from './consumer-term.ts'
import { finishMissing } from './missing-events.ts'

/**
 * A consumer with a backlog stores its position and reads its page again after this many milliseconds. A client learns of another
 * process's erasure in no other way.
 */
const maxPageAgeMs = 1_000

/** Delivers events one call after the other, until the term drains or ends. @throws STORE_CONSUMER_FAILED, and the errors of the store */
export async function deliverInOrder(parts: TermParts): Promise<void> {
  const { term } = parts
  forgetReplays(parts)
  // An earlier holder with `key` or `dueAt` may have left pending events, which come first.
  for await (const page of term.pending())
    for (const [offset, dueMs] of page) {
      while (term.isOpen && !(await deliverOne(parts, 'pending', offset, dueMs)));
      // End the term for good. If a late renewal revived it, later events would overtake this undelivered one.
      if (!term.isOpen) return term.end()
    }
  while (term.isOpen) {
    if (replayDelayMs(parts) === 0 && (await deliverOne(parts, 'replay', term.due[0]!))) continue
    // New events continue during the backoff of a replay.
    if (term.isOpen) await (term.catchUp === undefined ? follow(parts) : catchUp(parts))
  }
}

/** The milliseconds until the next replay; Infinity if there is none. */
function replayDelayMs({ term, attempts }: TermParts): number {
  return term.due.length === 0 ? Infinity : attempts.delayOf(term.due[0]!)
}

/** Forgets the failures of replays that were discarded or skipped, and those of events from before they were parked. */
function forgetReplays({ term, attempts }: TermParts): void {
  attempts.unhandled.forget((offset, { source }) =>
    source === 'replay' ? !term.due.includes(offset) : term.parked.has(offset),
  )
}

/** @returns whether the event is settled */
async function deliverOne(
  parts: TermParts,
  source: 'replay' | 'pending',
  offset: number,
  dueMs: number = 0,
): Promise<boolean> {
  const erasure = parts.ports.reader.lastErasure()
  const found = (await parts.events.at([offset])).get(offset)
  if (found !== undefined) return deliverAll(parts, source, [found], erasure)
  await finishMissing(parts, source, [offset, dueMs])
  return true
}

async function catchUp(parts: TermParts): Promise<void> {
  const { ports, term } = parts
  const erasure = ports.reader.lastErasure()
  const { events, reached } = await parts.events.missed()
  const isDone = await deliverAll(parts, 'catch-up', events, erasure)
  if (isDone && reached > (term.catchUp?.after ?? Infinity))
    await term.commit({ source: 'catch-up', offsets: [reached] })
}

/** Returns when the events must be read again, or a replay is due. */
async function follow(parts: TermParts): Promise<void> {
  const { ports, spec, term, attempts } = parts
  // A replay interrupts only a wait for new events. With a short backoff, it would otherwise keep them from being read.
  let isWaiting = term.due.length === 0
  let isInterrupted = false
  let cancel: Cancel | undefined
  const interrupt = (): void => {
    isInterrupted = true
    pages.stop?.()
  }
  const awaitReplay = (): void => {
    cancel?.()
    forgetReplays(parts)
    const delayMs = replayDelayMs(parts)
    if (!isWaiting || delayMs === Infinity) return
    if (delayMs === 0) interrupt()
    else cancel = ports.clock.setTimer(delayMs, interrupt)
  }
  const onCaughtUp = (): void => {
    isWaiting = true
    awaitReplay()
  }
  const pages = ports.reader.follow(
    spec.requested,
    term.handled,
    term.closed,
    () => false,
    isWaiting ? undefined : onCaughtUp,
  )
  const erasure = ports.reader.lastErasure()
  term.onChange = awaitReplay
  attempts.unhandled.forget((offset, { source }) => source !== 'replay' && offset <= term.handled)
  try {
    for (let page; (page = await pages.next());) {
      const { events, reached } = parts.events.decode(page)
      const first = events[0]?.entry.offset ?? (reached >= page.end ? Infinity : reached + 1)
      attempts.unhandled.forget((offset, { source }) => source !== 'replay' && offset < first)
      const isDone = await deliverAll(parts, 'log', events, erasure)
      await term.flush()
      if (!isDone || reached < page.reached || (events.length > 0 && replayDelayMs(parts) === 0)) return
    }
  } finally {
    isWaiting = false
    cancel?.()
  }
  // Otherwise the pages end only if the store was closed, or the term drains or has ended.
  if (!isInterrupted) term.end()
}

/**
 * @param erasure - the last one before the events were read
 * @returns false if some are neither handled nor parked. They must be read again, because they may have been erased
 */
async function deliverAll(
  parts: TermParts,
  source: Step['source'],
  all: readonly ReadEvent[],
  erasure: number,
): Promise<boolean> {
  const { ports, term, trial, attempts } = parts
  const { clock, reader } = ports
  if (all.length > 0) await term.verify()
  const staleMs = clock.now() + maxPageAgeMs
  for (let at = 0; at < all.length;) {
    const { offset } = all[at]!.entry
    const isWatch = attempts.mustWatch(offset)
    if (!term.isOpen || clock.now() >= staleMs) return false
    // The silent holder has stored its position after each page, so no later event was in flight.
    if (trial.isOn && !isWatch && !(trial.covers(offset) && trial.tries <= maxBatch)) await trial.end()
    if (reader.lastErasure() !== erasure) return false
    const events = all.slice(at, (at += countAt(parts, all, at, isWatch)))
    const offsets = events.map(({ entry }) => entry.offset)
    const outcome = await attempts.deliver(parts, { source, events, offsets, isWatch, isSuspect: trial.isOn })
    if (typeof outcome !== 'number') continue
    if (source !== 'replay') await sleep(clock, outcome, term.closed).catch(() => undefined)
    return false
  }
  return true
}

/** The number of events for the attempt that begins at the index `at`. Those of an earlier call stay together, and apart from the others. */
function countAt(
  { trial, attempts }: TermParts,
  all: readonly ReadEvent[],
  at: number,
  isWatch: boolean,
): number {
  const callOf = (index: number): object | undefined => attempts.unhandled.callOf(all[index]!.entry.offset)
  const most = Math.min(all.length - at, isWatch ? maxBatch : trial.isOn ? 1 : attempts.size)
  let count = 1
  while (count < most && callOf(at + count) === callOf(at)) count += 1
  return count
}
