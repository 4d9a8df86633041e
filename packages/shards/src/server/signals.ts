import { type Clock, guardedMetrics, type Logger } from '@quorate/base'
import type { ShardError } from '../errors.ts'
import type { ShardMetrics } from '../metrics.ts'

const reportIntervalMs = 60_000

/** Logs each code at most once a minute, because every request to a bad disk fails. `repeated` counts the errors in between. */
export function errorReporter(logger: Logger, clock: Clock): (error: ShardError) => void {
  const last = new Map<string, { readonly atMs: number; repeated: number }>()
  return (err) => {
    const { code, message } = err
    const before = last.get(code)
    if (before !== undefined && clock.now() - before.atMs < reportIntervalMs)
      return void (before.repeated += 1)
    last.set(code, { atMs: clock.now(), repeated: 0 })
    logger.warn({ code, err, repeated: before?.repeated ?? 0 }, message)
  }
}

/** Metrics that cannot throw, also if the program has given none. */
export function safeMetrics(metrics: ShardMetrics | undefined, logger: Logger): Required<ShardMetrics> {
  const given: Required<ShardMetrics> = {
    set: (name, value) => metrics?.set(name, value),
    add: (name, by) => metrics?.add?.(name, by),
  }
  return guardedMetrics({ ...given, record: () => undefined }, logger)
}
