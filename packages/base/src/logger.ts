import { type Check, withDefault, withMethods } from './checks.ts'

/** Writes one line: structured fields first, then the message. */
export type LogMethod = (fields: object, message: string) => void

/** A structured logger. `console` and any pino logger fit. */
export interface Logger {
  readonly debug: LogMethod
  readonly info: LogMethod
  readonly warn: LogMethod
  readonly error: LogMethod
}

const ignore: LogMethod = () => undefined

/** A logger that discards everything. */
export const silentLogger: Logger = { debug: ignore, info: ignore, warn: ignore, error: ignore }

/**
 * A logger that adds `fields` to every line of `parent`.
 *
 * It never throws, so a full log disk loses lines but does not stop the node.
 */
export function childLogger(parent: Logger, fields: object = {}): Logger {
  const write =
    (level: keyof Logger): LogMethod =>
    (more, message) => {
      try {
        parent[level]({ ...fields, ...more }, message)
      } catch {
        // There is nowhere to report a failure of the logger.
      }
    }
  return { debug: write('debug'), info: write('info'), warn: write('warn'), error: write('error') }
}

/** Checks the option `logger`, which is silent by default. */
export const loggerOption: Check<Logger> = (given, path, flaws) => {
  const logger = withDefault(withMethods<Logger>('debug', 'info', 'warn', 'error'), silentLogger)
  return childLogger(logger(given, path, flaws))
}
