import { sleep } from '@quorate/base'
import type { TermParts } from './attempts.ts'
import type { ReadEvent } from './consumer-events.ts'
import type { Step } from './consumer-term.ts'

/**
 * A consumer with a backlog stores its position and reads its page again after this many milliseconds. A client learns of another
 * process's erasure in no other way.
 */
const maxPageAgeMs = 1_000

/** Delivers events one call after the other, until the term ends. @throws STORE_CONSUMER_FAILED, and the errors of the store */
export async function deliverInOrder(parts: TermParts): Promise<void> {
  const { term } = parts
  // An earlier holder with `key` or `dueAt` may have left pending events, which come first.
  for await (const page of term.pending())
    for (const [offset] of page) await deliverOne(parts, 'pending', offset)
  while (term.isActive) {
    if (term.due.length > 0) await deliverOne(parts, 'replay', term.due[0]!)
    else if (term.catchUp !== undefined) await catchUp(parts)
    else await follow(parts)
  }
}

async function deliverOne(parts: TermParts, source: 'replay' | 'pending', offset: number): Promise<void> {
  const { ports, term, events } = parts
  const isOpen = (): boolean => source === 'pending' || term.due.includes(offset)
  while (term.isActive && isOpen()) {
    const erasure = ports.reader.lastErasure()
    const found = (await events.at([offset])).get(offset)
    if (found === undefined) return finishMissing(parts, source, offset).then(() => undefined)
    if (await deliverAll(parts, source, [found], erasure)) return
  }
  // End the term for good. If a late renewal revived it, later events would overtake this undelivered one.
  if (!term.isActive) term.end()
}

/**
 * Settles an event that the query no longer finds. A parked one stays parked until it is discarded. A pending one is parked if a holder
 * with another query has read it, and was otherwise erased.
 *
 * @returns whether it is parked
 */
export async function finishMissing(
  { ports, spec, term, attempts }: TermParts,
  source: 'replay' | 'pending',
  offset: number,
): Promise<boolean> {
  const { current, spans = [] } = term.first.queries ?? {}
  const isOfOther = spans.some(
    ({ query, after, until }) => query !== current && offset > after && offset <= until,
  )
  const parks = source === 'replay' || isOfOther
  await term.commit({ source, offsets: [offset] }, parks)
  attempts.forget((each) => each === offset)
  if (source === 'pending' && parks) {
    ports.meter?.add('store_consumer_failures', 1)
    const message = `the pending event at offset ${offset} does not match the query of the consumer ${JSON.stringify(spec.name)}; the event is parked`
    ports.logger.warn({ code: 'STORE_EVENT_PARKED', consumer: spec.name, offset }, message)
  }
  return parks
}

async function catchUp(parts: TermParts): Promise<void> {
  const { ports, term } = parts
  const erasure = ports.reader.lastErasure()
  const { events, reached } = await parts.events.missed()
  const isDone = await deliverAll(parts, 'catch-up', events, erasure)
  if (isDone && reached > (term.catchUp?.after ?? Infinity))
    await term.commit({ source: 'catch-up', offsets: [reached] })
}

/** Returns when the events must be read again. */
async function follow(parts: TermParts): Promise<void> {
  const { ports, spec, term, attempts } = parts
  const pages = ports.reader.follow(spec.requested, term.handled, term.signal, () => false)
  const erasure = ports.reader.lastErasure()
  term.onChange = () => term.due.length > 0 && pages.stop?.()
  for (let page; term.due.length === 0 && (page = await pages.next());) {
    const { events, reached } = parts.events.decode(page)
    if (events.length > 0 || reached >= page.end)
      attempts.forget((offset) => offset !== events[0]?.entry.offset)
    const isDone = await deliverAll(parts, 'log', events, erasure)
    await term.flush()
    if (!isDone || reached < page.reached) return
  }
  // With no replay due, the pages end only if the store was closed or the term has ended.
  if (term.due.length === 0) term.end()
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
  const {
    ports: { clock, reader },
    term,
    attempts,
  } = parts
  if (all.length > 0) await term.verify()
  const staleMs = clock.now() + maxPageAgeMs
  for (let at = 0; at < all.length;) {
    if (!term.isActive || reader.lastErasure() !== erasure || clock.now() >= staleMs) return false
    const events = all.slice(at, (at += attempts.size))
    const outcome = await attempts.deliver(parts, {
      source,
      events,
      offsets: events.map(({ entry }) => entry.offset),
    })
    if (typeof outcome !== 'number') continue
    await sleep(clock, outcome, term.signal).catch(() => undefined)
    return false
  }
  return true
}
