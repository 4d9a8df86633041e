import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { VarintReader, writeBytes, writeText, writeVarint } from '../../schema/bytes/varint.ts'
import { decodeRequests } from './command-messages.ts'
import { encodeRead } from './read-message.ts'

/** A read that limits the size of its response. docs/formats/store-messages.md describes the bytes. */
export interface SizedRead {
  readonly maxBytes: number
  /** Set if it continues a response that the node holds. */
  readonly rest: { readonly id: number; readonly from: number } | undefined
}

/** The response to a {@link SizedRead}: some bytes of the response to the plain read. */
export interface Slice {
  /** Milliseconds for which the node had the request. They are no time of the transfer. */
  readonly heldMs: number
  /** Names the response while the node holds its rest. */
  readonly id: number
  /** The bytes of the whole response; 0 if the node no longer holds it. */
  readonly totalBytes: number
  readonly bytes: Uint8Array
}

/** The second command of a read. */
const sizeCommand = '.size'
const restCommand = '.rest'
const version = 1
/** It follows the versions of plain replies. */
const sliceVersion = 3

/** Adds a size to a message of `encodeRead`. */
export function withSize(read: Uint8Array, maxBytes: number): Uint8Array {
  const out = new ByteWriter(read.length + 32)
  out.raw(read)
  writeVarint(out, 0)
  writeText(out, sizeCommand)
  writeBytes(out, varints([version, maxBytes]))
  return out.written()
}

/** The read that continues the response `id` at byte `from`. It needs a size. */
export function encodeRest(id: number, from: number): Uint8Array {
  return encodeRead({ command: restCommand, input: varints([version, id, from]) })
}

/** @returns undefined for a plain read, and for a size of a later version @throws RangeError */
export function decodeSizedRead(message: Uint8Array): SizedRead | undefined {
  const [read, size] = decodeRequests(message.subarray(1))
  if (read === undefined || size?.command !== sizeCommand || size.input[0] !== version) return undefined
  const maxBytes = new VarintReader(size.input, 1).varint()
  if (read.command !== restCommand) return { maxBytes, rest: undefined }
  const from = new VarintReader(read.input, 1)
  return { maxBytes, rest: { id: from.varint(), from: from.varint() } }
}

export function encodeSlice({ heldMs, id, totalBytes, bytes }: Slice): Uint8Array {
  return Buffer.concat([varints([sliceVersion, Math.floor(heldMs), id, totalBytes]), bytes])
}

/** @throws RangeError */
export function decodeSlice(response: Uint8Array): Slice {
  if (response[0] !== sliceVersion)
    throw new RangeError(`a slice of version ${response[0]}; this release reads ${sliceVersion}`)
  const from = new VarintReader(response, 1)
  return { heldMs: from.varint(), id: from.varint(), totalBytes: from.varint(), bytes: from.take(from.left) }
}

function varints(numbers: readonly number[]): Uint8Array {
  const out = new ByteWriter(64)
  for (const number of numbers) writeVarint(out, number)
  return out.written()
}
