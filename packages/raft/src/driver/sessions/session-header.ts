import { type Batch, BatchAttribute } from '@quorate/base'
import type { SessionSequence } from '../../proposal.ts'

/** Bit of `Batch.attributes`: the payload begins with a session header. See docs/formats/raft.md. */
export const inSession = 4

/** Bytes of the header. */
export const sessionHeaderBytes = 16

/** Prefixes the payload with its session id and sequence. */
export function withHeader({ id, sequence }: SessionSequence, payload: Uint8Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(sessionHeaderBytes + payload.byteLength)
  bytes.writeBigUInt64BE(BigInt(id), 0)
  bytes.writeBigUInt64BE(BigInt(sequence), 8)
  bytes.set(payload, sessionHeaderBytes)
  return bytes
}

/** The payload of a batch that opens a session, and evicts older ones beyond `maxSessions`. */
export function openingPayload(maxSessions: number): Uint8Array {
  return withHeader({ id: maxSessions, sequence: 0 }, new Uint8Array(0))
}

/** A decoded session header. */
export type SessionHeader =
  | { readonly opens: true; readonly maxSessions: number }
  | ({ readonly opens: false } & SessionSequence)

/** The header of a batch that has one. */
export function headerOf({ payload }: Batch): SessionHeader {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.byteLength)
  const first = Number(view.getBigUint64(0))
  const sequence = Number(view.getBigUint64(8))
  return sequence === 0 ? { opens: true, maxSessions: first } : { opens: false, id: first, sequence }
}

/** Whether a payload of `bytes` bytes is long enough for the header that `attributes` announce, if any. */
export function hasWholeHeader(attributes: number, bytes: number): boolean {
  return (attributes & inSession) === 0 || bytes >= sessionHeaderBytes
}

/** Whether `batch` has a session header. */
export function hasHeader({ attributes }: Batch): boolean {
  return (attributes & inSession) !== 0
}

/** `batch` as it was proposed. A batch that opens a session becomes a control batch. */
export function withoutHeader(batch: Batch): Batch {
  if (!hasHeader(batch)) return batch
  const attributes = (batch.attributes & ~inSession) | (headerOf(batch).opens ? BatchAttribute.control : 0)
  return { ...batch, attributes, payload: batch.payload.subarray(sessionHeaderBytes) }
}
