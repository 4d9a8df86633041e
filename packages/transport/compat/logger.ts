import type { Logger, LogMethod } from '@quorate/base'

/** The logger of release ef621f8, with three more methods than today's. */
export interface LegacyLogger extends Logger {
  readonly trace: LogMethod
  readonly fatal: LogMethod
  child(bindings: Record<string, unknown>): LegacyLogger
}

const ignore: LogMethod = () => undefined

/** Discards everything. */
export const silentLogger: LegacyLogger = {
  trace: ignore,
  debug: ignore,
  info: ignore,
  warn: ignore,
  error: ignore,
  fatal: ignore,
  child: () => silentLogger,
}
