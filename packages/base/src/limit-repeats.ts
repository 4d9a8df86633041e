import type { Clock } from './clock.ts'
import { errorCode } from './coded-error.ts'
import type { Logger, LogMethod } from './logger.ts'
import { remember } from './remember.ts'

/** Milliseconds between two lines of one kind. */
const INTERVAL_MS = 60_000

interface Kind {
  readonly writtenMs: number
  /** Lines that were skipped since. */
  readonly repeated: number
}

/**
 * Rate-limits a logger to one line a minute per message and error code; `repeated` counts the skipped lines. Use it for
 * events that peers can trigger. Debug lines are not limited. Each value of a string field `command` has its own limit. It remembers
 * the last 1,000 kinds of lines.
 */
export function limitRepeats(logger: Logger, clock: Pick<Clock, 'now'>): Logger {
  const kinds = new Map<string, Kind>()
  const limited =
    (level: 'info' | 'warn' | 'error'): LogMethod =>
    (fields, message) => {
      const name = kindOf(fields, message)
      const last = kinds.get(name)
      const nowMs = clock.now()
      if (last !== undefined && nowMs - last.writtenMs < INTERVAL_MS) {
        kinds.set(name, { ...last, repeated: last.repeated + 1 })
        return
      }
      remember(kinds, name, { writtenMs: nowMs, repeated: 0 })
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

function kindOf(fields: object, message: string): string {
  const { command, err } = fields as Readonly<Record<string, unknown>>
  return `${message} ${errorCode(err)} ${typeof command === 'string' ? command : ''}`
}
