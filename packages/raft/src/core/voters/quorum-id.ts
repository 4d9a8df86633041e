import type { Random } from '@quorate/base'

const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789'

/** Generates the id of a new quorum: 131 random bits in 22 characters. */
export function drawQuorumId(random: Random): string {
  return Array.from({ length: 22 }, () => letters[Math.floor(random() * letters.length)]).join('')
}
