import { crc32 } from 'node:zlib'
import { encodedBytes } from '@quorate/base'
import type { FetchRequest, FetchResponse } from '@quorate/raft'
import type { BodyCodec } from '@quorate/transport'
import { fetchRequestCodec } from './fetch-request-codec.ts'
import { fetchResponseCodec } from './fetch-response-codec.ts'
import { assertHeader, readOffset, viewOf, writeOffset } from './fields.ts'

/*
 * Fetch versions 1 to 3 are version 0 after a prefix, which starts with a CRC-32 of everything except the batches: those have checksums
 * of their own. docs/formats/raft.md describes the bytes.
 */

const checksumBytes = 4

/** The checksum, then the incarnation. Version 3 adds the applied offset and a byte of flags. */
const requestAt = { appliedOffset: checksumBytes + 8, flags: checksumBytes + 16 } as const
const requestPrefixBytes = { 1: checksumBytes + 8, 3: checksumBytes + 17 } as const
const flag = { hasAppliedOffset: 1, isUnfit: 2 } as const

/** The checksum, then the position of the batches. Version 2 adds the epoch and the end offset of the latest snapshot. */
const at = { snapshotEpoch: checksumBytes + 4, snapshotEndOffset: checksumBytes + 8 } as const
const responsePrefixBytes = { 1: checksumBytes + 4, 2: checksumBytes + 16 } as const

/** The body of a Fetch request, versions 1 and 2. */
export const fetchRequestCodecV1: BodyCodec<FetchRequest> = prefixedRequestCodec(1)

/** The body of a Fetch request, version 3. */
export const fetchRequestCodecV3: BodyCodec<FetchRequest> = prefixedRequestCodec(3)

function prefixedRequestCodec(version: 1 | 3): BodyCodec<FetchRequest> {
  const prefixBytes = requestPrefixBytes[version]
  return {
    byteLength: (request) => prefixBytes + fetchRequestCodec.byteLength(request),

    write(request, into, from) {
      const { incarnation = 0, appliedOffset, isUnfit } = request
      const body = into.subarray(from, from + this.byteLength(request))
      const view = viewOf(body)
      writeOffset(view, checksumBytes, incarnation)
      if (version === 3) {
        writeOffset(view, requestAt.appliedOffset, appliedOffset ?? 0)
        view.setUint8(
          requestAt.flags,
          (appliedOffset === undefined ? 0 : flag.hasAppliedOffset) | (isUnfit ? flag.isUnfit : 0),
        )
      }
      fetchRequestCodec.write(request, body, prefixBytes)
      view.setUint32(0, crc32(body.subarray(checksumBytes)))
    },

    read(bytes) {
      assertHeader(bytes.byteLength, prefixBytes)
      const view = viewOf(bytes)
      assertChecksum(view, bytes.subarray(checksumBytes))
      const incarnation = readOffset(view, checksumBytes)
      const flags = version === 3 ? view.getUint8(requestAt.flags) : 0
      if (flags > (flag.hasAppliedOffset | flag.isUnfit))
        throw new Error(`the flags of its prefix are ${flags}, not 0 to 3`)
      const request: { -readonly [Key in keyof FetchRequest]: FetchRequest[Key] } = fetchRequestCodec.read(
        bytes.subarray(prefixBytes),
      )
      if (incarnation !== 0) request.incarnation = incarnation
      if (flags & flag.hasAppliedOffset) request.appliedOffset = readOffset(view, requestAt.appliedOffset)
      if (flags & flag.isUnfit) request.isUnfit = true
      return request
    },
  }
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
