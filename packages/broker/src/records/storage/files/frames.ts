import { crc32c } from '@node-rs/crc32'
import type { Batch, Offset } from '@quorate/base'
import { Packr } from 'msgpackr/pack'

/** A frame is the length and the CRC-32C of its body, followed by the body. */
export const frameHeaderBytes = 8

const packr = new Packr({ useRecords: false, variableMapSize: true, int64AsType: 'number' })

/** A frame whose body is `head` followed by `value` in MessagePack. */
export function encodeFrame(value: unknown, head?: Uint8Array): Buffer {
  const packed = packr.pack(value)
  const packedAt = frameHeaderBytes + (head?.length ?? 0)
  const frame = Buffer.allocUnsafe(packedAt + packed.length)
  if (head !== undefined) frame.set(head, frameHeaderBytes)
  frame.set(packed, packedAt)
  frame.writeUInt32BE(frame.length - frameHeaderBytes, 0)
  frame.writeUInt32BE(crc32c(frame.subarray(frameHeaderBytes)), 4)
  return frame
}

/** The body of the frame at `at`; `undefined` if it is incomplete or fails its checksum. */
export function frameBody(bytes: Buffer, at: number): Buffer | undefined {
  const start = at + frameHeaderBytes
  if (start >= bytes.length) return undefined
  const end = start + bytes.readUInt32BE(at)
  if (end === start || end > bytes.length) return undefined
  const body = bytes.subarray(start, end)
  return crc32c(body) === bytes.readUInt32BE(at + 4) ? body : undefined
}

export function unpack(bytes: Uint8Array): unknown {
  return packr.unpack(bytes)
}

/** A batch without its payload. */
export interface BatchEntry extends Omit<Batch, 'payload'> {
  readonly length: number
}

const fieldsPerBatch = 5

/** Describes contiguous batches. Each time is relative to the one before it, which keeps the numbers short. */
export function encodeTable(batches: readonly Batch[], timeMs: number): number[] {
  const table: number[] = []
  for (const { payload, count, epoch, timestampMs, attributes } of batches) {
    table.push(payload.length, count, epoch, timestampMs - timeMs, attributes)
    timeMs = timestampMs
  }
  return table
}

export function decodeTable(table: readonly number[], baseOffset: Offset, timeMs: number): BatchEntry[] {
  const entries: BatchEntry[] = []
  for (let at = 0; at < table.length; at += fieldsPerBatch) {
    const count = table[at + 1]!
    timeMs += table[at + 3]!
    entries.push({
      length: table[at]!,
      baseOffset,
      count,
      epoch: table[at + 2]!,
      timestampMs: timeMs,
      attributes: table[at + 4]!,
    })
    baseOffset += count
  }
  return entries
}

/** Joins entries with their payloads, which lie back to back in `bytes` from `at`. */
export function withPayloads(entries: readonly BatchEntry[], bytes: Buffer, at: number): Batch[] {
  return entries.map(({ baseOffset, count, epoch, timestampMs, attributes, length }) => {
    const payload = bytes.subarray(at, (at += length))
    return { baseOffset, count, epoch, timestampMs, attributes, payload }
  })
}

export function entryBytes(entries: readonly BatchEntry[]): number {
  return entries.reduce((bytes, { length }) => bytes + length, 0)
}
