import type { Logger } from './logger.ts'

/** Receives gauges, counters and distributions by name. */
export interface MetricsPort<Gauge, Counter, Distribution> {
  set(name: Gauge, value: number): void
  add(name: Counter, by: number): void
  record(name: Distribution, value: number): void
}

/** The names that one guard remembers. */
const maxDropped = 1_000

/**
 * Wraps `metrics` so that it cannot throw. An exception is logged, and `metrics` does not get that name again; it keeps getting the
 * others. After 1,000 such names, one last line is logged, and further exceptions are ignored.
 */
export function guardedMetrics<Gauge, Counter, Distribution>(
  metrics: MetricsPort<Gauge, Counter, Distribution>,
  logger: Logger,
): MetricsPort<Gauge, Counter, Distribution> {
  const dropped = new Set<unknown>()
  let isFull = false
  const drop = (metric: unknown, err: unknown): void => {
    if (isFull) return
    isFull = dropped.size === maxDropped
    if (isFull) return logger.error({ err, metric }, 'the sink threw for too many names; no more are logged')
    const what = dropped.size === 0 ? 'the metrics sink threw an error' : 'the sink also threw an error'
    dropped.add(metric)
    logger.error({ err, metric }, `${what} for ${String(metric)}, which it no longer gets`)
  }
  const guarded =
    <Name, Value>(tell: (name: Name, value: Value) => void) =>
    (name: Name, value: Value): void => {
      if (dropped.has(name)) return
      try {
        tell(name, value)
      } catch (error) {
        drop(name, error)
      }
    }
  return {
    set: guarded((name, value) => metrics.set(name, value)),
    add: guarded((name, value) => metrics.add(name, value)),
    record: guarded((name, value) => metrics.record(name, value)),
  }
}
