import { errorCode } from '@quorate/base'
import type { StoreError } from '../errors.ts'
import { isNodeFailure, rejectionIn } from './history/rejection.ts'
import { decodeRead } from './messages/read-message.ts'
import { decodeSlice } from './messages/sized-read.ts'
import { errorOf } from './reply.ts'

/** The errors of a node's pending calls when it stops. */
const endings: ReadonlySet<string | undefined> = new Set([
  'STORE_CLOSED',
  'STORE_FAILED',
  'STORE_OBSERVER_RESET',
])

/** Checks the response to a built-in read. @throws a failure of the node itself, which another node may not have */
export function assertServed(response: Uint8Array): void {
  const failure = nodeFailureIn(response)
  if (failure !== undefined) throw failure
}

/**
 * Like {@link assertServed}, for a caller with no other node to ask. It must treat the error like a lost connection: a program that received it would
 * conclude that its own store or client has ended.
 *
 * @throws the error with which the node has stopped during the read
 */
export function assertNodeRunning(response: Uint8Array): void {
  const failure = nodeFailureIn(response)
  if (endings.has(errorCode(failure))) throw failure
}

function nodeFailureIn(response: Uint8Array): StoreError | undefined {
  const slice = decodeSlice(response)
  // A failure is short enough for one slice.
  if (slice.totalBytes === 0 || slice.bytes.length < slice.totalBytes) return undefined
  const reply = decodeRead(slice.bytes)
  if (reply.kind === 'failed') return endings.has(reply.code) ? errorOf('read', reply) : undefined
  return isNodeFailure(reply.answer) ? rejectionIn(reply.answer) : undefined
}
