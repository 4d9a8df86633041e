/** Bytes of the longest text that is remembered: longer ones are seldom the same again. */
const maxCachedLength = 64

const placeBits = 10
const texts: string[] = Array.from({ length: 2 ** placeBits }, () => '')
/** The bytes of each text, four per number, after their count. */
const wordsEach = 1 + maxCachedLength / 4
const words = new Int32Array(texts.length * wordsEach)
/** Reused for the characters of short texts. */
const unitsByLength = Array.from({ length: 13 }, (_, length) => Array.from({ length }, () => 0))

/** The text of `size` bytes of UTF-8. */
export function decodeString(bytes: Buffer, start: number, size: number): string {
  return size < 4 || size > maxCachedLength ? newString(bytes, start, size) : cachedString(bytes, start, size)
}

/**
 * The text of 4 to {@link maxCachedLength} bytes of UTF-8, which is the same string as lately if the bytes are: ids come again and again,
 * to make one costs more than to compare it, and rows that share a string take less memory.
 */
function cachedString(bytes: Buffer, start: number, size: number): string {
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
  if (!isSame) texts[place] = newString(bytes, start, size)
  return texts[place]!
}

function newString(bytes: Buffer, start: number, size: number): string {
  // Half the time of a call into the runtime, for what most keys and names are.
  if (size < unitsByLength.length) {
    const units = unitsByLength[size]!
    let all = 0
    for (let i = 0; i < size; i++) all |= units[i] = bytes[start + i]!
    if (all < 128) return String.fromCharCode(...units)
  }
  // UTF-8 is what is read where no encoding is named, which spares looking it up.
  return bytes.toString(undefined, start, start + size)
}

function wordAt(bytes: Buffer, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
}
