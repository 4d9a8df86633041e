import type { Lag } from './pages.ts'

/** The log start offset and the high watermark of a partition. */
export type LogRange = readonly [start: number, end: number]

/** The lag of a group in one partition. Without a commit, a consumer starts anywhere in the log, so only the bounds are known. */
export function partitionLag(committed: number | null, range: LogRange | null): Lag {
  if (range === null) return { lag: null, maxLag: null }
  const [start, end] = range
  return committed === null
    ? { lag: null, maxLag: end - start }
    : { lag: end - committed, maxLag: end - committed }
}

/** The lag of a group in all its partitions. */
export function totalLag<Row extends Lag>(rows: readonly Row[], isCommitted: (row: Row) => boolean): Lag {
  // An offset that was committed beyond the end must not hide the lag of other partitions.
  const sum = (lags: readonly (number | null)[]): number | null =>
    lags.length === 0 || lags.includes(null)
      ? null
      : lags.reduce((total: number, lag) => total + Math.max(0, lag!), 0)
  return {
    lag: sum(rows.filter(isCommitted).map(({ lag }) => lag)),
    maxLag: sum(rows.map(({ maxLag }) => maxLag)),
  }
}

/** One number, or the bounds that are known. Undefined if none is. */
export function lagText(
  { lag, maxLag }: Lag,
  format: (count: number) => string = String,
): string | undefined {
  if (maxLag === null) return lag === null ? undefined : `at least ${format(lag)}`
  return (lag ?? 0) === maxLag ? format(maxLag) : `${format(lag ?? 0)} to ${format(maxLag)}`
}
