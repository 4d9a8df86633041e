/** What both forms of `pnpm check:previous` need from their process. */
import { join } from 'node:path'

export const head: string = join(import.meta.dirname, '..', '..', '..')

export const stop: AbortController = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort())

export function integerOf(flag: string, given: string | number, min: number): number {
  const value = Number(given)
  return Number.isInteger(value) && value >= min
    ? value
    : refuse(`${flag} must be an integer of at least ${min}`)
}

export function refuse(message: string): never {
  console.error(message)
  process.exit(2)
}
