import type { Clock, Logger } from '@quorate/base'
import { guardedMetrics } from '@quorate/base/internal'
import { ProcedureError, type ShardError } from '../errors.ts'
import type { ShardMetrics } from '../metrics.ts'

const reportIntervalMs = 60_000

/**
 * Logs each code at most once a minute, because every request to a bad disk fails. `repeated` counts the errors in between. Each
 * command and query of the definition has its own limit, so that one hides no other.
 */
export function errorReporter(logger: Logger, clock: Clock): (error: ShardError) => void {
  const last = new Map<string, { readonly atMs: number; repeated: number }>()
  return (err) => {
    const { code, message } = err
    const command = err instanceof ProcedureError ? err.command : undefined
    const kind = `${code} ${command ?? ''}`
    const before = last.get(kind)
    if (before !== undefined && clock.now() - before.atMs < reportIntervalMs)
      return void (before.repeated += 1)
    last.set(kind, { atMs: clock.now(), repeated: 0 })
    logger.warn(
      { code, ...(command !== undefined && { command }), err, repeated: before?.repeated ?? 0 },
      message,
    )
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
