import { type Batch, BatchAttribute } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { NewPayload } from '../../core/events.ts'
import { hasWholeHeader } from '../sessions/session-header.ts'

/** Bit of `Batch.attributes`: the payload holds several proposals. See docs/formats/raft.md. */
export const bundled = 2

/** Bytes in front of each proposal in a bundle. */
export const bundleHeaderBytes = 20

const at = { payloadBytes: 0, count: 4, attributes: 8, timestampMs: 12 } as const

/**
 * Writes the header of a proposal in a bundle. A bundle stores several proposals as one batch, with one batch header, one
 * checksum and one index entry.
 *
 * Each proposal keeps its offsets and its order. They are written, sent, committed and truncated together.
 */
export function writeBundleHeader(into: DataView, position: number, proposal: NewPayload): void {
  into.setUint32(position + at.payloadBytes, proposal.payload.byteLength)
  into.setUint32(position + at.count, proposal.count)
  into.setUint32(position + at.attributes, proposal.attributes)
  into.setFloat64(position + at.timestampMs, proposal.timestampMs)
}

/**
 * Splits a batch of the log into one batch per proposal, as the state machine receives them. Usually that is the batch itself.
 * Payloads are views of the batch's.
 *
 * @throws InvariantError for a malformed bundle, which checksums should have prevented
 */
export function unbundle(batch: Batch): readonly Batch[] {
  return unbundleAll([batch])
}

/** Whether a bundle from a peer can be unpacked: its proposals fill the payload exactly, and their counts add up. */
export function isWholeBundle({ payload, count }: Batch): boolean {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.byteLength)
  let position = 0
  let records = 0
  while (position + bundleHeaderBytes <= payload.byteLength) {
    const bytes = view.getUint32(position + at.payloadBytes)
    const attributes = view.getUint32(position + at.attributes)
    const own = view.getUint32(position + at.count)
    if (own === 0 || (attributes & (BatchAttribute.control | bundled)) !== 0) return false
    if (!hasWholeHeader(attributes, bytes)) return false
    records += own
    position += bundleHeaderBytes + bytes
  }
  return position === payload.byteLength && records === count
}

function unbundleTo(batches: Batch[], batch: Batch): void {
  const { payload, epoch } = batch
  const { buffer, byteOffset } = payload
  const view = new DataView(buffer, byteOffset, payload.byteLength)
  let { baseOffset } = batch
  let position = 0
  while (position < payload.byteLength) {
    assertInvariant(position + bundleHeaderBytes <= payload.byteLength, 'a bundle ends with a whole proposal')
    const start = position + bundleHeaderBytes
    const end = start + view.getUint32(position + at.payloadBytes)
    assertInvariant(end <= payload.byteLength, 'a bundle holds all of its proposals')
    const count = view.getUint32(position + at.count)
    batches.push({
      baseOffset,
      count,
      epoch,
      timestampMs: view.getFloat64(position + at.timestampMs),
      attributes: view.getUint32(position + at.attributes),
      payload: new Uint8Array(buffer, byteOffset + start, end - start),
    })
    baseOffset += count
    position = end
  }
  assertInvariant(baseOffset === batch.baseOffset + batch.count, 'a bundle counts what it holds')
}

/** The proposals in all of `batches`, in order. */
export function unbundleAll(batches: readonly Batch[]): readonly Batch[] {
  if (batches.every(({ attributes }) => (attributes & bundled) === 0)) return batches
  const proposals: Batch[] = []
  for (const batch of batches) {
    if ((batch.attributes & bundled) === 0) proposals.push(batch)
    else unbundleTo(proposals, batch)
  }
  return proposals
}
