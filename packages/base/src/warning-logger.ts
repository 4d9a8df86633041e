import { type Clock, systemClock } from './clock.ts'
import { type Logger, type LogMethod, silentLogger } from './logger.ts'

const periodMs = 60_000
/** Distinct messages of one code in one period. */
const maxWarnings = 100

/** The messages that one code has emitted since `startMs`. */
interface Period {
  readonly startMs: number
  readonly messages: Set<string>
}

/**
 * The logger for a program that configured none. It drops every line except warnings and errors whose `code` field is in
 * `codes`, and emits those as process warnings of type `QuorateWarning`, which Node.js prints to stderr. In a minute, each code
 * emits a message once, and at most 100 messages.
 */
export function warningLogger(codes: readonly string[]): Logger {
  return processWarnings((code) => codes.includes(code), systemClock)
}

/** Like {@link warningLogger}, for the codes that `isReported` accepts. */
export function processWarnings(isReported: (code: string) => boolean, clock: Pick<Clock, 'now'>): Logger {
  // Each code has its own limit, so that a frequent warning cannot silence a rare one.
  const periods = new Map<string, Period>()
  const periodOf = (code: string): Period => {
    const last = periods.get(code)
    if (last !== undefined && clock.now() - last.startMs < periodMs) return last
    const next = { startMs: clock.now(), messages: new Set<string>() }
    periods.set(code, next)
    return next
  }
  const emit: LogMethod = (fields, message) => {
    const { code } = fields as { readonly code?: unknown }
    if (typeof code !== 'string' || !isReported(code)) return
    const { messages } = periodOf(code)
    if (messages.has(message) || messages.size >= maxWarnings) return
    messages.add(message)
    const note =
      messages.size < maxWarnings ? '' : ' (more warnings with this code are dropped for up to a minute)'
    process.emitWarning(message + note, { type: 'QuorateWarning', code })
  }
  return { ...silentLogger, warn: emit, error: emit }
}
