import { type OrderedMap, orderedMap } from '../state-machine/image/ordered-map.ts'
import type { Bytes } from './keys.ts'

/** The keys from `from` up to before `to`, of which none exists. */
export interface Gap {
  readonly from: Bytes
  readonly to: Bytes
}

/**
 * Disjoint gaps by their ends. Each covers a run of tombstones that a scan has passed, so that later scans seek past it. They are
 * only a cache, and immutable like the map that has them.
 */
export type Gaps = OrderedMap<Gap>

export const noGaps: Gaps = orderedMap()

/** The most gaps that are kept, which take about 3 MB of heap. At this limit, all are forgotten. */
const maxGaps = 16_384

/** The gap that covers `key`. */
export function gapAt(gaps: Gaps, key: Bytes): Gap | undefined {
  const gap = gaps.size === 0 ? undefined : firstEndingAfter(gaps, key)
  return gap !== undefined && gap.from <= key ? gap : undefined
}

/** Adds a gap, and joins it with those that it overlaps. */
export function withGap(gaps: Gaps, { from, to }: Gap): Gaps {
  const owner = {}
  let rest = gaps.size < maxGaps ? gaps : noGaps
  const joined = { from, to }
  for (let gap; (gap = firstEndingAfter(rest, from)) !== undefined && gap.from < to;) {
    if (gap.from < joined.from) joined.from = gap.from
    if (gap.to > joined.to) joined.to = gap.to
    rest = rest.delete(gap.to, owner)
  }
  return rest.set(joined.to, joined, owner)
}

/** The gaps once `key` exists. */
export function afterWrite(gaps: Gaps, key: Bytes): Gaps {
  const gap = gapAt(gaps, key)
  if (gap === undefined) return gaps
  const parts = [
    { from: gap.from, to: key },
    { from: `${key}\0`, to: gap.to },
  ]
  return parts.filter(({ from, to }) => from < to).reduce(withGap, gaps.delete(gap.to, {}))
}

function firstEndingAfter(gaps: Gaps, key: Bytes): Gap | undefined {
  return gaps.values({ start: (to) => (to as Bytes) > key }).next().value ?? undefined
}
