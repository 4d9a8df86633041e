import type { Random } from './clock.ts'

/** Returns 128 random bits in hexadecimal. */
export function randomId(random: Random): string {
  const word = (): string =>
    Math.floor(random() * 2 ** 32)
      .toString(16)
      .padStart(8, '0')
  return word() + word() + word() + word()
}
