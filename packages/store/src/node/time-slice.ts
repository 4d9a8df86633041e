import type { Clock } from '@quorate/base'

/** Far below an election timeout. A count alone is no limit, because one large row can take milliseconds. */
const maxSliceMs = 20

/**
 * Begins one slice of a pass over rows or records, after which the pass yields to the event loop.
 *
 * @param maxItems - ends a slice of cheap items, and every slice on a clock that stands still
 * @returns a function to call after each item, which says whether the slice has room for another
 */
export function timeSlice(clock: Pick<Clock, 'now'>, maxItems: number = Infinity): () => boolean {
  const endMs = clock.now() + maxSliceMs
  let items = 0
  return () => ++items < maxItems && clock.now() < endMs
}
