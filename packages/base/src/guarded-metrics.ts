import type { Logger } from './logger.ts'

/** Receives gauges, counters and distributions by name. */
export interface MetricsPort<Gauge, Counter, Distribution> {
  set(name: Gauge, value: number): void
  add(name: Counter, by: number): void
  record(name: Distribution, value: number): void
}

/** Wraps `metrics` so that it cannot throw: the first exception is logged, and it is not called again. */
export function guardedMetrics<Gauge, Counter, Distribution>(
  metrics: MetricsPort<Gauge, Counter, Distribution>,
  logger: Logger,
): MetricsPort<Gauge, Counter, Distribution> {
  let isWorking = true
  const guarded =
    <Name, Value>(tell: (name: Name, value: Value) => void) =>
    (name: Name, value: Value): void => {
      if (!isWorking) return
      try {
        tell(name, value)
      } catch (error) {
        isWorking = false
        logger.error({ err: error }, 'the metrics sink threw an error and is now disabled')
      }
    }
  return {
    set: guarded((name, value) => metrics.set(name, value)),
    add: guarded((name, value) => metrics.add(name, value)),
    record: guarded((name, value) => metrics.record(name, value)),
  }
}
