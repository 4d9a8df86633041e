import { join } from 'node:path'

const checkout = join(import.meta.dirname, '..', '..')

/** Splits a command line at its spaces, except those in the path of the checkout, which also holds the tests' directories. */
export function wordsOf(line: string): string[] {
  return line
    .replaceAll(checkout, '\0')
    .split(' ')
    .map((word) => word.replaceAll('\0', () => checkout))
}
