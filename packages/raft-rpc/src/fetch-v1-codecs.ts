import { crc32 } from 'node:zlib'
import { encodedBytes } from '@quorate/base'
import type { FetchRequest, FetchResponse } from '@quorate/raft'
import type { BodyCodec } from '@quorate/transport'
import { fetchRequestCodec } from './fetch-request-codec.ts'
import { fetchResponseCodec } from './fetch-response-codec.ts'
import { assertHeader, readOffset, viewOf, writeOffset } from './fields.ts'

/*
 * Fetch versions 1 and 2 are version 0 after a prefix, which starts with a CRC-32 of everything except the batches: those have checksums
 * of their own. docs/formats/raft.md describes the bytes.
 */

const checksumBytes = 4

/** The checksum, then the incarnation. */
const requestPrefixBytes = checksumBytes + 8

/** The checksum, then the position of the batches. Version 2 adds the epoch and the end offset of the latest snapshot. */
const at = { snapshotEpoch: checksumBytes + 4, snapshotEndOffset: checksumBytes + 8 } as const
const responsePrefixBytes = { 1: checksumBytes + 4, 2: checksumBytes + 16 } as const

/** The body of a Fetch request, versions 1 and 2. */
export const fetchRequestCodecV1: BodyCodec<FetchRequest> = {
  byteLength: (request) => requestPrefixBytes + fetchRequestCodec.byteLength(request),

  write(request, into, from) {
    const body = into.subarray(from, from + this.byteLength(request))
    const view = viewOf(body)
    writeOffset(view, checksumBytes, request.incarnation ?? 0)
    fetchRequestCodec.write(request, body, requestPrefixBytes)
    view.setUint32(0, crc32(body.subarray(checksumBytes)))
  },

  read(bytes) {
    assertHeader(bytes.byteLength, requestPrefixBytes)
    const view = viewOf(bytes)
    assertChecksum(view, bytes.subarray(checksumBytes))
    const incarnation = readOffset(view, checksumBytes)
    const request = fetchRequestCodec.read(bytes.subarray(requestPrefixBytes))
    return incarnation === 0 ? request : Object.assign(request, { incarnation })
  },
}

/** The body of a Fetch response, version 1 or 2. */
export function prefixedResponseCodec(version: 1 | 2): BodyCodec<FetchResponse> {
  const prefixBytes = responsePrefixBytes[version]
  /** Fills in the prefix of `header`, which is a response up to its batches. */
  const seal = (header: Uint8Array, { latestSnapshot }: FetchResponse): void => {
    const view = viewOf(header)
    view.setUint32(checksumBytes, header.byteLength)
    if (version === 2) {
      view.setUint32(at.snapshotEpoch, latestSnapshot?.epoch ?? 0)
      writeOffset(view, at.snapshotEndOffset, latestSnapshot?.endOffset ?? 0)
    }
    view.setUint32(0, crc32(header.subarray(checksumBytes)))
  }
  return {
    byteLength: (response) => prefixBytes + fetchResponseCodec.byteLength(response),

    pieces(response) {
      const pieces = fetchResponseCodec.pieces?.(response)
      if (pieces === undefined) return undefined
      const header = new Uint8Array(prefixBytes + pieces[0]!.byteLength)
      header.set(pieces[0]!, prefixBytes)
      seal(header, response)
      return pieces.with(0, header)
    },

    write(response, into, from) {
      fetchResponseCodec.write(response, into, from + prefixBytes)
      seal(into.subarray(from, from + this.byteLength(response) - encodedBytes(response.batches)), response)
    },

    read(bytes) {
      assertHeader(bytes.byteLength, prefixBytes)
      const view = viewOf(bytes)
      assertChecksum(view, bytes.subarray(checksumBytes, view.getUint32(checksumBytes)))
      const response = fetchResponseCodec.read(bytes.subarray(prefixBytes))
      const endOffset = version === 2 ? readOffset(view, at.snapshotEndOffset) : 0
      if (endOffset === 0) return response
      return Object.assign(response, {
        latestSnapshot: { endOffset, epoch: view.getUint32(at.snapshotEpoch) },
      })
    },
  }
}

function assertChecksum(view: DataView, covered: Uint8Array): void {
  if (covered.byteLength === 0 || view.getUint32(0) !== crc32(covered)) {
    throw new Error('its header fails its checksum')
  }
}
