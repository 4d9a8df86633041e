import type { Bytes, KeyRange } from './keys.ts'

/*
 * Ranges without entries, each with the direction of the scan that found it. A queue deletes its first row again and again, and
 * without them each `first` would pass all tombstones that no merge has dropped yet.
 */

const maxGaps = 4

/** `range` without a gap at its start. */
export function narrowed(range: KeyRange, gaps: readonly KeyRange[]): KeyRange {
  let { from, to } = range
  const { isReverse } = range
  for (const gap of gaps) {
    if (!isReverse && gap.from <= from && from < gap.to) from = gap.to
    if (isReverse && gap.from < to && to <= gap.to) to = gap.from
  }
  return { from, to, isReverse }
}

/** @param first - the first key that a scan of `range` has found, if any */
export function withGap(
  gaps: readonly KeyRange[],
  range: KeyRange,
  first: Bytes | undefined,
): readonly KeyRange[] {
  const rest = first === undefined ? {} : range.isReverse ? { from: `${first}\0` } : { to: first }
  const gap = { ...range, ...rest }
  return [...gaps.filter(({ from, to }) => from < gap.from || to > gap.to), gap].slice(-maxGaps)
}

/** The gaps once `key` exists. */
export function afterWrite(gaps: readonly KeyRange[], key: Bytes): readonly KeyRange[] {
  const hasKey = ({ from, to }: KeyRange): boolean => from <= key && key < to
  if (!gaps.some(hasKey)) return gaps
  return gaps.map((gap) =>
    hasKey(gap) ? { ...gap, ...(gap.isReverse ? { from: `${key}\0` } : { to: key }) } : gap,
  )
}
