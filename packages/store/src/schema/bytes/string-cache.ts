/** Bytes of the longest text that is remembered: longer ones are seldom the same again. */
export const maxCachedLength = 64

const placeBits = 10
const texts: string[] = Array.from({ length: 2 ** placeBits }, () => '')
/** The bytes of each text, four per number, after their count. */
const wordsEach = 1 + maxCachedLength / 4
const words = new Int32Array(texts.length * wordsEach)

/**
 * The text of 4 to {@link maxCachedLength} bytes of UTF-8, which is the same string as lately if the bytes are: ids come again and again,
 * and to make one costs more than to compare it.
 */
export function cachedString(bytes: Buffer, start: number, size: number): string {
  const last = start + size - 4
  // Names end with what differs, and ids differ everywhere.
  const end = wordAt(bytes, last)
  const place = Math.imul(end, 0x9e37_79b1) >>> (32 - placeBits)
  let word = place * wordsEach
  let isSame = words[word] === size && words[word + 1] === end
  words[word++] = size
  words[word++] = end
  for (let at = start; at < last; at += 4, word++) {
    const found = wordAt(bytes, at)
    if (words[word] === found) continue
    words[word] = found
    isSame = false
  }
  if (!isSame) texts[place] = bytes.toString(undefined, start, start + size)
  return texts[place]!
}

function wordAt(bytes: Buffer, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
}
