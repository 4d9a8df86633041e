import type { Key, KeyPart } from '../../schema/definition/parts.ts'
import { listOf } from './key-order.ts'

/**
 * The length of a prefix that keys share: a number of whole fields in the upper bits, and in the lower 16 the characters of the
 * next string or the bits of the next number. A longer prefix is a larger number.
 */
export type PrefixLength = number

const offsetBits = 16
const maxOffset = 2 ** offsetBits - 1
/** Hints are small integers, which V8 stores inside an array: a missing field, then numbers below 0, then strings. */
const missingHint = -(2 ** 30)
const numberBits = 29
const double = new DataView(new ArrayBuffer(8))

/**
 * A small integer made of what follows the prefix in `key`. Of two keys with that prefix, the lower one never has the higher
 * hint. So most comparisons need not read the keys, which lie elsewhere in memory.
 */
export function hintOf(key: Key, prefix: PrefixLength): number {
  const field = prefix >> offsetBits
  const part = typeof key === 'object' ? key[field] : field === 0 ? key : undefined
  if (typeof part === 'string') return textHint(part, prefix & maxOffset)
  if (part === undefined) return missingHint
  return (bitsOf(part, prefix & maxOffset) >>> (32 - numberBits)) - 2 ** numberBits
}

/** The prefix of `low` and `high`, and so of every key between them. */
export function sharedPrefix(low: Key, high: Key): PrefixLength {
  const left = listOf(low)
  const right = listOf(high)
  let field = 0
  while (field < left.length && left[field] === right[field]) field++
  return (field << offsetBits) + sharedLength(left[field], right[field])
}

function sharedLength(a: KeyPart | undefined, b: KeyPart | undefined): number {
  // In steps of 16 bits, because a node with a longer prefix must read all its keys again.
  if (typeof a === 'number' && typeof b === 'number') return Math.clz32(bitsOf(a, 0) ^ bitsOf(b, 0)) & ~15
  if (typeof a !== 'string' || typeof b !== 'string') return 0
  let length = 0
  while (length < maxOffset && a.charCodeAt(length) === b.charCodeAt(length)) length++
  return length
}

/** Four characters from `offset`, as far as they are ASCII. */
function textHint(text: string, offset: number): number {
  let hint = 0
  for (let i = 0; i < 4; i++) {
    const unit = offset + i < text.length ? text.charCodeAt(offset + i) + 1 : 0
    // All characters above ASCII are equal here, and so everything after one must be too.
    if (unit > 126) return ((hint << 7) | 127) << (7 * (3 - i))
    hint = (hint << 7) | unit
  }
  return hint
}

/** 32 bits of a double from `offset`, which is at most 32, in an encoding that sorts as the numbers do. */
function bitsOf(part: number, offset: number): number {
  // An index also holds bigints. Adding 0 turns -0 into 0, which is the same key.
  double.setFloat64(0, Number(part) + 0)
  const sign = double.getInt32(0) >> 31
  const upper = double.getInt32(0) ^ (sign | (1 << 31))
  const lower = double.getInt32(4) ^ sign
  if (offset === 0) return upper
  return offset === 32 ? lower : (upper << offset) | (lower >>> (32 - offset))
}
