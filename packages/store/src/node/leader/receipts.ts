import { hash } from 'node:crypto'
import { anonymous } from '@quorate/transport/internal'
import { StoreError } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import { type ReceiptEntry, receiptLifetimeMs } from '../../protocol/history/history-entry.ts'
import type { Erase } from '../../protocol/history/erase-option.ts'
import { assertNotRejected, resultPurged } from '../../protocol/history/rejection.ts'
import type { Call } from '../../protocol/history/call-options.ts'
import type { Decision } from '../../state-machine/commands/run.ts'
import { inCanonicalOrder } from '../../schema/codecs/canonical-order.ts'

/** The hashes of a call with an idempotency key. */
export class CallHashes {
  readonly key: Buffer
  /** The hash that `key` is the start of, as text. */
  readonly name: string
  /** Of the input as it was sent. */
  readonly input: Buffer
  /** Of the input in canonical order, if that differs. */
  readonly sorted: Buffer | undefined

  constructor(name: string, input: Buffer, sorted: Buffer | undefined) {
    this.key = startOf(name)
    this.name = name
    this.input = input
    this.sorted = sorted
  }
}

type Receipt = Pick<ReceiptEntry, 'key' | 'input' | 'answer'>

export const hashBytes = 16
const maxReceiptBytes = 65_536

/** Checks that the outcome of a command fits the options of its call. @throws STORE_COMMAND_MISPLACED, STORE_ANSWER_INVALID */
export function assertKeepable(command: string, call: Call | undefined, { again, answer }: Decision): void {
  if (again && call?.condition !== undefined) {
    const message = `${command} returned again, so it is not atomic and cannot be called with \`unchanged\`; nothing was written`
    throw new StoreError('STORE_COMMAND_MISPLACED', message)
  }
  if (!again && call?.idempotencyKey !== undefined && answer.length > maxReceiptBytes) {
    const message = `the result of ${command} is ${answer.length} bytes; the limit with an idempotencyKey is ${maxReceiptBytes}`
    throw new StoreError('STORE_ANSWER_INVALID', message, { bytes: answer.length })
  }
}

/**
 * The principals under which a node's own call is stored and looked up. Without an authorization, any caller may name any principal,
 * and null keeps the key valid when a deployment adds or removes one.
 */
export function principalsOfNodes(hasAuthorization: boolean): (string | null)[] {
  return hasAuthorization ? [null] : [anonymous, null]
}

/** The hashes of a call under each of `principals`. @param erase - counts as a part of the input */
export function hashesOf(
  principals: readonly (string | null)[],
  command: string,
  key: string,
  input: Uint8Array,
  erase?: Erase,
): CallHashes[] {
  const sorted = inCanonicalOrder(input)
  const erased =
    erase &&
    Buffer.from(
      JSON.stringify([
        erase.query.map(({ tags, typeIds }) => [tags, typeIds]),
        erase.after,
        erase.until,
        erase.olderThanMs,
        ...(erase.removes ? ['remove'] : []),
      ]),
    )
  const inputHashOf = (bytes: Uint8Array): Buffer => hashOf(erased ? Buffer.concat([bytes, erased]) : bytes)
  const isSorted = sorted === input || Buffer.compare(sorted, input) === 0
  const asSent = inputHashOf(input)
  const asSorted = isSorted ? undefined : inputHashOf(sorted)
  return principals.map(
    (principal) =>
      new CallHashes(hash('sha256', JSON.stringify([principal, command, key]), 'binary'), asSent, asSorted),
  )
}

/** What to store for a call. The canonical hash gets a receipt of its own, because stored receipts have the hash of the input as sent. */
export function receiptsOf(hashes: readonly CallHashes[], answer: Uint8Array): Receipt[] {
  const receipts: Receipt[] = []
  for (const { key, input, sorted } of hashes) {
    receipts.push({ key, input, answer })
    if (sorted !== undefined) receipts.push({ key: hashOf(key), input: sorted, answer: new Uint8Array() })
  }
  return receipts
}

/** The result of an earlier call with the same idempotency key. @throws STORE_IDEMPOTENCY_MISMATCH, STORE_RESULT_PURGED */
export function firstResult(
  index: Pick<EventIndex, 'receipt'>,
  hashes: readonly CallHashes[] | undefined,
  now: number,
): Uint8Array | undefined {
  return hashes?.reduce<Uint8Array | undefined>(
    (found, each) => found ?? resultOf(index, each, now),
    undefined,
  )
}

function resultOf(
  index: Pick<EventIndex, 'receipt'>,
  hashes: CallHashes,
  now: number,
): Uint8Array | undefined {
  const receipt = index.receipt(hashes.key, now - receiptLifetimeMs)
  if (receipt === undefined || now - receipt.timeMs > receiptLifetimeMs) return undefined
  if (receipt.input.length === 0) throw resultPurged()
  if (!hashes.input.equals(receipt.input)) {
    // One with another time is left from an expired use of the key.
    const second = index.receipt(hashOf(hashes.key))
    const sorted = second?.timeMs === receipt.timeMs ? second.input : receipt.input
    const message = 'this idempotencyKey was used with another input; nothing was written'
    if (!(hashes.sorted ?? hashes.input).equals(sorted))
      throw new StoreError('STORE_IDEMPOTENCY_MISMATCH', message)
  }
  assertNotRejected(receipt.answer)
  return receipt.answer
}

function hashOf(data: Uint8Array): Buffer {
  return startOf(hash('sha256', data, 'binary'))
}

/** A string and a buffer from the pool cost less than a digest with a buffer of its own. */
function startOf(digest: string): Buffer {
  const bytes = Buffer.allocUnsafe(hashBytes)
  for (let i = 0; i < hashBytes; i++) bytes[i] = digest.charCodeAt(i)
  return bytes
}
