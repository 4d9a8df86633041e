import { maxParked } from '../../../state-machine/system/consumer-rows.ts'
import { type PendingEvent, shelvedMs } from '../../../state-machine/system/pending-events.ts'
import type { TermParts } from './attempts.ts'

/** Events of another query are parked only up to this number, which leaves room for the events that fail. */
const maxParkedOfOthers = maxParked / 2

/** Whether a holder with another query has read the pending event at `offset`. If not, and the query does not find it, it was erased. */
export function isOfOtherQuery({ term }: Pick<TermParts, 'term'>, offset: number): boolean {
  const { current, spans } = term.first.queries
  return spans.some(({ query, after, until }) => query !== current && offset > after && offset <= until)
}

/**
 * Settles an event that the query no longer finds. A parked one stays parked until it is discarded. A pending one of another query is
 * parked or shelved.
 *
 * @returns whether it is parked
 */
export async function finishMissing(
  parts: TermParts,
  source: 'replay' | 'pending',
  [offset, dueMs]: PendingEvent,
): Promise<boolean> {
  const { ports, spec, term, attempts } = parts
  const isOfOther = source === 'pending' && isOfOtherQuery(parts, offset)
  if (isOfOther && dueMs === shelvedMs) return false
  // Each of the other calls may be parking an event too.
  const shelves = isOfOther && term.parked.size + spec.concurrency > maxParkedOfOthers
  const parks = source === 'replay' || (isOfOther && !shelves)
  await (shelves
    ? term.reschedule([], [[offset, shelvedMs]])
    : term.commit({ source, offsets: [offset] }, parks))
  attempts.unhandled.delete([offset])
  if (isOfOther) {
    ports.meter?.add('store_consumer_failures', 1)
    const result = shelves ? 'the event waits for a holder whose query does' : 'the event is parked'
    const message = `the pending event at offset ${offset} does not match the query of the consumer ${JSON.stringify(spec.name)}; ${result}`
    const code = shelves ? 'STORE_CONSUMER_QUERY_CHANGED' : 'STORE_EVENT_PARKED'
    ports.logger.warn({ code, consumer: spec.name, offset }, message)
  }
  return parks
}
