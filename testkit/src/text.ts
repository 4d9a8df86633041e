import type { SeededRandom } from '@quorate/base/testing'

/** Characters of one to four bytes. The last line has those at the edges of UTF-8's lengths and of the surrogates. */
const alphabets: readonly (readonly string[])[] = [
  'abcxyzABC019-_. /',
  'éüßñøÅ',
  'абвгдеёжЯ',
  'ابتثجحخ',
  'あいうカキク株式会社',
  'कखगिी्',
  '😀🎉👍🏽👩\u200D💻🇯🇵',
  'ea\u0301\u0308\u20DD\uFE0F',
  '\0\u0001\n\u007F\u0080\u07FF\u0800\uD7FF\uE000\uFEFF\uFFFD\uFFFF\u{10000}\u{10FFFF}',
].map((characters) => Array.from(characters))

/** Draws well-formed text of exactly `bytes` bytes of UTF-8, from one to three scripts. Emoji, combining marks and NUL occur. */
export function textOfBytes(random: SeededRandom, bytes: number): string {
  const characters = Array.from({ length: 1 + random.upTo(3) }, () => random.pick(alphabets)).flat()
  let text = ''
  for (let left = bytes; left > 0;) {
    const character = random.pick(characters)
    const size = Buffer.byteLength(character)
    text += size <= left ? character : 'x'
    left -= size <= left ? size : 1
  }
  return text
}

/** Like {@link textOfBytes}, with any length from `minBytes` to `maxBytes`. Short text and the limit itself are frequent. */
export function drawText(random: SeededRandom, maxBytes: number, minBytes = 0): string {
  const span = maxBytes - minBytes + 1
  const extra = random.chance(0.05) ? span - 1 : random.upTo(random.pick([Math.min(span, 12), span, span]))
  return textOfBytes(random, minBytes + extra)
}
