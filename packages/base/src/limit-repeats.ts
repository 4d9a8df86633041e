import type { Clock } from './clock.ts'
import { errorCode } from './coded-error.ts'
import type { Logger, LogMethod } from './logger.ts'

/** Milliseconds between two lines of one kind. */
const INTERVAL_MS = 60_000

interface Kind {
  readonly writtenMs: number
  /** Lines that were skipped since. */
  readonly repeated: number
}

/**
 * Rate-limits a logger to one line a minute per message and error code; `repeated` counts the skipped lines. Use it for
 * events that peers can trigger. Debug lines are not limited.
 */
export function limitRepeats(logger: Logger, clock: Pick<Clock, 'now'>): Logger {
  const kinds = new Map<string, Kind>()
  const limited =
    (level: 'info' | 'warn' | 'error'): LogMethod =>
    (fields, message) => {
      const name = `${message} ${errorCode((fields as { readonly err?: unknown }).err)}`
      const last = kinds.get(name)
      const nowMs = clock.now()
      if (last !== undefined && nowMs - last.writtenMs < INTERVAL_MS) {
        kinds.set(name, { ...last, repeated: last.repeated + 1 })
        return
      }
      kinds.set(name, { writtenMs: nowMs, repeated: 0 })
      const repeated = last?.repeated ?? 0
      logger[level](repeated === 0 ? fields : { ...fields, repeated }, message)
    }
  return {
    debug: (fields, message) => logger.debug(fields, message),
    info: limited('info'),
    warn: limited('warn'),
    error: limited('error'),
  }
}
