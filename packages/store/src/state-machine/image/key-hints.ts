import type { Key, KeyPart } from '../../schema/definition/parts.ts'
import { listOf } from './key-order.ts'

/**
 * The length of a prefix that keys share: a number of whole fields in the upper bits, and in the lower 16 an offset into the next
 * field. For a string that counts characters. For a number it is 0 if hints are whole numbers, and otherwise one more than the
 * bits that the doubles share. Every lower length is valid too.
 */
export type PrefixLength = number

/** Reads one field of the key of a value, without building the key. It is undefined after the last field. */
export type PartOf<V> = (value: V, field: number) => KeyPart | undefined

/** An index also holds bigints. */
type Numeric = number | bigint

const offsetBits = 16
const maxOffset = 2 ** offsetBits - 1
/** Hints are small integers, which V8 stores inside an array: a missing field, then numbers below 0, then strings. */
const missingHint = -(2 ** 30)
const maxWhole = 2 ** 28 - 1
const double = new DataView(new ArrayBuffer(8))

/**
 * A small integer made of what follows the prefix in `key`. Of two keys with that prefix, the lower one never has the higher
 * hint. So most comparisons need not read the keys, which lie elsewhere in memory.
 */
export function hintOf(key: Key, prefix: PrefixLength): number {
  const field = prefix >> offsetBits
  return hintOfPart(typeof key === 'object' ? key[field] : field === 0 ? key : undefined, prefix & maxOffset)
}

/** {@link hintOf} the key of `value`, of which it reads only one field. */
export function hintOfValue<V>(value: V, partOf: PartOf<V>, prefix: PrefixLength): number {
  return hintOfPart(partOf(value, prefix >> offsetBits), prefix & maxOffset)
}

/** The hint of the first field that is not wholly in the prefix. */
export function hintOfPart(part: KeyPart | undefined, offset: number): number {
  if (part === undefined) return missingHint
  return typeof part === 'string' ? textHint(part, offset) : numberHint(part, offset)
}

/** A key that is looked for, with its last hint: the nodes of a path often have the same prefix. */
export class Sought {
  readonly key: Key
  #prefix: PrefixLength = -1
  #hint = 0

  constructor(key: Key) {
    this.key = key
  }

  hintAfter(prefix: PrefixLength): number {
    if (prefix !== this.#prefix) {
      this.#prefix = prefix
      this.#hint = hintOf(this.key, prefix)
    }
    return this.#hint
  }
}

/** The prefix of `low` and `high`, and so of every key between them. */
export function sharedPrefix(low: Key, high: Key): PrefixLength {
  const left = listOf(low)
  const right = listOf(high)
  let field = 0
  while (field < left.length && left[field] === right[field]) field++
  return (field << offsetBits) + sharedLength(left[field], right[field])
}

/** The offset up to which two different fields are equal. */
export function sharedLength(a: KeyPart | undefined, b: KeyPart | undefined): number {
  if (a === undefined || b === undefined) return 0
  if (typeof a === 'string') return typeof b === 'string' ? sharedCharacters(a, b) : 0
  return typeof b === 'string' ? 0 : 1 + sharedBits(a, b)
}

function sharedBits(a: number, b: number): number {
  const upper = Math.clz32(bitsOf(a, 0) ^ bitsOf(b, 0))
  return upper < 32 ? upper : Math.min(63, 32 + Math.clz32(bitsOf(a, 32) ^ bitsOf(b, 32)))
}

function sharedCharacters(a: string, b: string): number {
  let length = 0
  while (length < maxOffset && a.charCodeAt(length) === b.charCodeAt(length)) length++
  return length
}

/** Four characters from `offset`, in seven bits each. */
function textHint(text: string, offset: number): number {
  let hint = 0
  for (let i = 0; i < 4; i++) {
    const unit = offset + i < text.length ? text.charCodeAt(offset + i) + 1 : 0
    // A character above ASCII takes all the bits that are left.
    if (unit > 126) return (((hint << 7) | 127) << (7 * (3 - i))) | (((unit - 1) << 5) >> (7 * i))
    hint = (hint << 7) | unit
  }
  return hint
}

function numberHint(part: Numeric, offset: number): number {
  if (offset > 0) return (bitsOf(part, offset - 1) >>> 3) - 2 ** 29
  const whole = part < -maxWhole ? -maxWhole : part > maxWhole ? maxWhole : Number(part) | 0
  return whole - maxWhole - 1
}

/** Up to 32 bits of a double from `offset`, in an encoding that sorts as the numbers do. */
function bitsOf(part: Numeric, offset: number): number {
  // Adding 0 turns -0 into 0, which is the same key.
  double.setFloat64(0, Number(part) + 0)
  const sign = double.getInt32(0) >> 31
  const upper = double.getInt32(0) ^ (sign | (1 << 31))
  const lower = double.getInt32(4) ^ sign
  if (offset === 0) return upper
  return offset >= 32 ? lower << (offset - 32) : (upper << offset) | (lower >>> (32 - offset))
}
