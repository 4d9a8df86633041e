import { type Clock, systemClock } from './clock.ts'
import { type Logger, type LogMethod, silentLogger } from './logger.ts'
import { remember } from './remember.ts'
import { inspected, propertyOf } from './thrown-text.ts'

const periodMs = 60_000
/** Distinct messages of one kind in one period. */
const maxWarnings = 100

/** The messages that one kind, a code with or without a command, has emitted since `startMs`. */
interface Period {
  readonly startMs: number
  readonly messages: Set<string>
}

/**
 * The logger for a program that configured none. It drops every line except warnings and errors whose `code` field is in
 * `codes`, and emits those as process warnings of type `QuorateWarning`, which Node.js prints to stderr. In a minute, each code
 * emits a message once, and at most 100 messages. A line with the string field `command` has that limit for each command, and its
 * warning has the stack of what the command threw as its `detail`.
 */
export function warningLogger(codes: readonly string[]): Logger {
  return processWarnings((code) => codes.includes(code), systemClock)
}

/** Like {@link warningLogger}, for the codes that `isReported` accepts. */
export function processWarnings(isReported: (code: string) => boolean, clock: Pick<Clock, 'now'>): Logger {
  // Each code and command has its own limit, so that a frequent warning cannot silence a rare one.
  const periods = new Map<string, Period>()
  const periodOf = (kind: string): Period => {
    const last = periods.get(kind)
    if (last !== undefined && clock.now() - last.startMs < periodMs) return last
    const next = { startMs: clock.now(), messages: new Set<string>() }
    remember(periods, kind, next)
    return next
  }
  const emit: LogMethod = (fields, message) => {
    const { code, command, err } = fields as Readonly<Record<string, unknown>>
    if (typeof code !== 'string' || !isReported(code)) return
    const isOfCommand = typeof command === 'string'
    const { messages } = periodOf(isOfCommand ? `${code} ${command}` : code)
    if (messages.has(message) || messages.size >= maxWarnings) return
    messages.add(message)
    const note =
      messages.size < maxWarnings ? '' : ' (more warnings with this code are dropped for up to a minute)'
    const detail = isOfCommand ? stackOfCommand(err, code) : undefined
    process.emitWarning(message + note, {
      type: 'QuorateWarning',
      code,
      ...(detail !== undefined && { detail }),
    })
  }
  return { ...silentLogger, warn: emit, error: emit }
}

/** `err` is either what the command threw, or our own error with the line's `code` and that as its `cause`. */
function stackOfCommand(err: unknown, code: string): string | undefined {
  const thrown = propertyOf(err, 'code') === code ? propertyOf(err, 'cause') : err
  if (thrown === undefined) return undefined
  const stack = propertyOf(thrown, 'stack')
  return typeof stack === 'string' ? stack : inspected(thrown)
}
