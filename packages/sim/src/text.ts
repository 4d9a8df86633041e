import { seededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit/text'

/**
 * The text that stands for `number` in a workload, of at most `maxBytes` of UTF-8. It has several scripts, emoji, combining marks and
 * NUL, and no other number has it.
 *
 * It depends on its arguments alone, so a model can keep the number, and a definition can call it. Half of the texts are short, because
 * the cost of a run grows with the bytes in its log.
 */
export function textOf(number: number, maxBytes: number): string {
  const random = seededRandom(number)
  const end = `#${number}`
  return drawText(random, random.pick([8, maxBytes - end.length])) + end
}

/** A tag of up to the limit of 255 bytes. */
export function tagOf(prefix: string, number: number): string {
  return `${prefix}:${textOf(number, 254 - prefix.length)}`
}

/** The `index`th of a few numbers that belong to `seed`. With few keys a run has conflicts, and with other keys each run has other text. */
export function numberIn(seed: number, index: number): number {
  return 16 * (seed % 4_000) + index
}
