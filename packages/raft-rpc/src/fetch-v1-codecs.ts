import { crc32 } from 'node:zlib'
import { encodedBytes } from '@quorate/base'
import type { FetchRequest, FetchResponse } from '@quorate/raft'
import type { BodyCodec } from '@quorate/transport'
import { fetchRequestCodec } from './fetch-request-codec.ts'
import { fetchResponseCodec } from './fetch-response-codec.ts'
import { assertHeader, readOffset, viewOf, writeOffset } from './fields.ts'

/*
 * Fetch versions 1 to 4 are version 0 after a prefix, which starts with a CRC-32 of everything except the batches: those have checksums
 * of their own. docs/formats/raft.md describes the bytes.
 */

const checksumBytes = 4

/** The checksum, then the incarnation. Version 3 adds the applied offset and a byte of flags, and version 4 the size and the position in a batch. */
const requestAt = {
  appliedOffset: checksumBytes + 8,
  flags: checksumBytes + 16,
  maxBytes: checksumBytes + 17,
  batchPosition: checksumBytes + 21,
} as const
const requestPrefixBytes = { 1: checksumBytes + 8, 3: checksumBytes + 17, 4: checksumBytes + 25 } as const
const flag = { hasAppliedOffset: 1, isUnfit: 2, hasBatchPosition: 4 } as const
const allFlags = { 1: 0, 3: 3, 4: 7 } as const
const maxUint32 = 2 ** 32 - 1

/** The checksum, then the position of the batches. Version 2 adds the epoch and the end offset of the latest snapshot, and version 4 the time held and the place of a part. */
const at = {
  snapshotEpoch: checksumBytes + 4,
  snapshotEndOffset: checksumBytes + 8,
  heldMs: checksumBytes + 16,
  partPosition: checksumBytes + 20,
  partTotalBytes: checksumBytes + 24,
} as const
const responsePrefixBytes = { 1: checksumBytes + 4, 2: checksumBytes + 16, 4: checksumBytes + 28 } as const

/** The body of a Fetch request, versions 1 and 2. */
export const fetchRequestCodecV1: BodyCodec<FetchRequest> = prefixedRequestCodec(1)

/** The body of a Fetch request, version 3. */
export const fetchRequestCodecV3: BodyCodec<FetchRequest> = prefixedRequestCodec(3)

/** The body of a Fetch request, version 4. */
export const fetchRequestCodecV4: BodyCodec<FetchRequest> = prefixedRequestCodec(4)

function prefixedRequestCodec(version: 1 | 3 | 4): BodyCodec<FetchRequest> {
  const prefixBytes = requestPrefixBytes[version]
  return {
    byteLength: (request) => prefixBytes + fetchRequestCodec.byteLength(request),

    write(request, into, from) {
      const { incarnation = 0, appliedOffset, isUnfit, maxBytes = 0, batchPosition } = request
      const body = into.subarray(from, from + this.byteLength(request))
      const view = viewOf(body)
      writeOffset(view, checksumBytes, incarnation)
      if (version >= 3) {
        writeOffset(view, requestAt.appliedOffset, appliedOffset ?? 0)
        view.setUint8(
          requestAt.flags,
          (appliedOffset === undefined ? 0 : flag.hasAppliedOffset) |
            (isUnfit ? flag.isUnfit : 0) |
            (version === 4 && batchPosition !== undefined ? flag.hasBatchPosition : 0),
        )
      }
      if (version === 4) {
        view.setUint32(requestAt.maxBytes, Math.min(maxBytes, maxUint32))
        view.setUint32(requestAt.batchPosition, batchPosition ?? 0)
      }
      fetchRequestCodec.write(request, body, prefixBytes)
      view.setUint32(0, crc32(body.subarray(checksumBytes)))
    },

    read(bytes) {
      assertHeader(bytes.byteLength, prefixBytes)
      const view = viewOf(bytes)
      assertChecksum(view, bytes.subarray(checksumBytes))
      const incarnation = readOffset(view, checksumBytes)
      const flags = version >= 3 ? view.getUint8(requestAt.flags) : 0
      if (flags > allFlags[version])
        throw new Error(`the flags of its prefix are ${flags}, not 0 to ${allFlags[version]}`)
      const request: { -readonly [Key in keyof FetchRequest]: FetchRequest[Key] } = fetchRequestCodec.read(
        bytes.subarray(prefixBytes),
      )
      if (incarnation !== 0) request.incarnation = incarnation
      if (flags & flag.hasAppliedOffset) request.appliedOffset = readOffset(view, requestAt.appliedOffset)
      if (flags & flag.isUnfit) request.isUnfit = true
      const maxBytes = version === 4 ? view.getUint32(requestAt.maxBytes) : 0
      if (maxBytes > 0) request.maxBytes = maxBytes
      if (flags & flag.hasBatchPosition) request.batchPosition = view.getUint32(requestAt.batchPosition)
      return request
    },
  }
}

/** The body of a Fetch response, version 1, 2 or 4. */
export function prefixedResponseCodec(version: 1 | 2 | 4): BodyCodec<FetchResponse> {
  const prefixBytes = responsePrefixBytes[version]
  /** Fills in the prefix of `header`, which is a response up to its batches. */
  const seal = (header: Uint8Array, { latestSnapshot, heldMs = -1, batchPart }: FetchResponse): void => {
    const view = viewOf(header)
    view.setUint32(checksumBytes, header.byteLength)
    if (version >= 2) {
      view.setUint32(at.snapshotEpoch, latestSnapshot?.epoch ?? 0)
      writeOffset(view, at.snapshotEndOffset, latestSnapshot?.endOffset ?? 0)
    }
    if (version === 4) {
      view.setFloat32(at.heldMs, heldMs)
      view.setUint32(at.partPosition, batchPart?.position ?? 0)
      view.setUint32(at.partTotalBytes, batchPart?.totalBytes ?? 0)
    }
    view.setUint32(0, crc32(header.subarray(checksumBytes)))
  }
  return {
    byteLength: (response) => prefixBytes + fetchResponseCodec.byteLength(withPartAsBatch(response)),

    pieces(response) {
      const pieces = fetchResponseCodec.pieces?.(withPartAsBatch(response))
      if (pieces === undefined) return undefined
      const header = new Uint8Array(prefixBytes + pieces[0]!.byteLength)
      header.set(pieces[0]!, prefixBytes)
      seal(header, response)
      return pieces.with(0, header)
    },

    write(response, into, from) {
      const body = withPartAsBatch(response)
      fetchResponseCodec.write(body, into, from + prefixBytes)
      seal(
        into.subarray(
          from,
          from + prefixBytes + fetchResponseCodec.byteLength(body) - encodedBytes(body.batches),
        ),
        response,
      )
    },

    read(bytes) {
      assertHeader(bytes.byteLength, prefixBytes)
      const view = viewOf(bytes)
      assertChecksum(view, bytes.subarray(checksumBytes, view.getUint32(checksumBytes)))
      const response = fetchResponseCodec.read(bytes.subarray(prefixBytes))
      if (version === 4) readPacing(view, response)
      const endOffset = version >= 2 ? readOffset(view, at.snapshotEndOffset) : 0
      if (endOffset === 0) return response
      return Object.assign(response, {
        latestSnapshot: { endOffset, epoch: view.getUint32(at.snapshotEpoch) },
      })
    },
  }
}

/** A part is encoded as the only batch. Only a request of version 4 gets one. */
function withPartAsBatch(response: FetchResponse): FetchResponse {
  return response.batchPart === undefined ? response : { ...response, batches: [response.batchPart.batch] }
}

function readPacing(
  view: DataView,
  response: { -readonly [Key in keyof FetchResponse]: FetchResponse[Key] },
): void {
  const heldMs = view.getFloat32(at.heldMs)
  if (heldMs >= 0) response.heldMs = heldMs
  const totalBytes = view.getUint32(at.partTotalBytes)
  if (totalBytes === 0) return
  const { batches } = response
  if (batches.length !== 1) throw new Error(`it has a part of a batch, but ${batches.length} batches`)
  response.batchPart = { batch: batches[0]!, position: view.getUint32(at.partPosition), totalBytes }
  response.batches = []
}

function assertChecksum(view: DataView, covered: Uint8Array): void {
  if (covered.byteLength === 0 || view.getUint32(0) !== crc32(covered)) {
    throw new Error('its header fails its checksum')
  }
}
