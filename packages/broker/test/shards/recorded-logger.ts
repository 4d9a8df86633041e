import type { Logger } from '@quorate/base'

interface Line {
  readonly level: keyof Logger
  readonly message: string
  readonly code?: string
  readonly repeated?: number
}

/** A logger that keeps its lines. */
export function recordedLogger() {
  const lines: Line[] = []
  const keep = (level: keyof Logger) => (fields: object, message: string) =>
    void lines.push({ ...fields, level, message })
  const logger: Logger = {
    debug: keep('debug'),
    info: keep('info'),
    warn: keep('warn'),
    error: keep('error'),
  }
  return { logger, lines, warnings: () => lines.filter(({ level }) => level === 'warn') }
}
