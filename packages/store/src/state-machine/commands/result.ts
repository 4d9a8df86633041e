import { StoreError } from '../../errors.ts'
import { UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import { Refusal } from './refusal.ts'
import { readValues, writeValues } from './result-codec.ts'

/** The encoded result of most commands. */
const nothing = writeValues([undefined])

/**
 * Encodes a command's result: the value, or the code and details of a refusal.
 *
 * @throws STORE_ANSWER_INVALID: it would not survive a round trip
 */
export function encodeResult(answer: unknown): Uint8Array {
  if (answer === undefined) return nothing
  try {
    return writeValues(answer instanceof Refusal ? [answer.code, answer.details] : [answer])
  } catch (error) {
    if (!(error instanceof ValueError)) throw error
    const where = ['answer', ...error.path.slice(1)].join('.')
    const problem = error.message.startsWith('an iterator')
      ? 'a command cannot return an iterator; use an array, as in [...rows]'
      : error.message
    throw new StoreError('STORE_ANSWER_INVALID', `${where}: ${problem}`, { path: error.path.slice(1) })
  }
}

/** A copy of an encoded result that shares no memory with its batch. */
export function copyResult(bytes: Uint8Array): Uint8Array {
  return isNothing(bytes) ? nothing : Buffer.from(bytes)
}

/** A leader keeps a result in its sessions and in its replies, which share one copy. */
const detached = new WeakMap<Uint8Array, Uint8Array>()

/** An encoded result that takes only its own size. A small Buffer keeps a whole slab of Node's pool in memory. */
export function detachResult(bytes: Uint8Array): Uint8Array {
  if (bytes === nothing || bytes.length === bytes.buffer.byteLength) return bytes
  return detached.getOrInsertComputed(bytes, () => new Uint8Array(bytes))
}

/** The outcome in an encoded result, without its content: nothing, or a refusal without details. Undefined if it is a value. */
export function outcomeOf(bytes: Uint8Array): Uint8Array | undefined {
  const answer = decodeResult(bytes)
  if (answer instanceof Refusal) return writeValues([answer.code, {}])
  return answer === undefined ? nothing : undefined
}

function isNothing(bytes: Uint8Array): boolean {
  if (bytes.length !== nothing.length) return false
  for (let i = 0; i < bytes.length; i++) if (bytes[i] !== nothing[i]) return false
  return true
}

/** Decodes the output of {@link encodeResult}. @throws STORE_ANSWER_INVALID */
export function decodeResult(bytes: Uint8Array): unknown {
  if (isNothing(bytes)) return undefined
  try {
    const values = readValues(bytes)
    if (!Array.isArray(values)) throw new UnreadableBytesError('they are not an array')
    return values.length === 2 ? new Refusal(String(values[0]), values[1]) : values[0]
  } catch (cause) {
    if (!(cause instanceof UnreadableBytesError)) throw cause
    throw new StoreError(
      'STORE_ANSWER_INVALID',
      `a command result cannot be decoded: ${cause.message}`,
      {},
      { cause },
    )
  }
}
