import { crc32 } from 'node:zlib'
import { encodedBytes } from '@quorate/base'
import type { FetchRequest, FetchResponse } from '@quorate/raft'
import type { BodyCodec } from '@quorate/transport'
import { fetchRequestCodec } from './fetch-request-codec.ts'
import { fetchResponseCodec } from './fetch-response-codec.ts'
import { assertHeader, readOffset, viewOf, writeOffset } from './fields.ts'

/*
 * Fetch versions 1 to 5 are version 0 after a prefix, which starts with a CRC-32 of everything except the batches: those have checksums
 * of their own. docs/formats/raft.md describes the bytes. Version 5 extends the prefix only in a stream, so other fetches do not grow.
 */

const checksumBytes = 4

/** The checksum, then the incarnation. Version 3 adds the applied offset and a byte of flags, and version 4 the size and the position in a batch. */
const requestAt = {
  appliedOffset: checksumBytes + 8,
  flags: checksumBytes + 16,
  maxBytes: checksumBytes + 17,
  batchPosition: checksumBytes + 21,
  stream: checksumBytes + 25,
} as const
const requestPrefixBytes = {
  1: checksumBytes + 8,
  3: checksumBytes + 17,
  4: checksumBytes + 25,
  5: checksumBytes + 25,
} as const
const flag = { hasAppliedOffset: 1, isUnfit: 2, hasBatchPosition: 4, hasStream: 8 } as const
const allFlags = { 1: 0, 3: 3, 4: 7, 5: 15 } as const
const streamBytes = { request: 8, response: 16 } as const
const maxUint32 = 2 ** 32 - 1

/** The checksum, then the position of the batches. Version 2 adds the epoch and the end offset of the latest snapshot, and version 4 the time held and the place of a part. */
const at = {
  snapshotEpoch: checksumBytes + 4,
  snapshotEndOffset: checksumBytes + 8,
  heldMs: checksumBytes + 16,
  partPosition: checksumBytes + 20,
  partTotalBytes: checksumBytes + 24,
  stream: checksumBytes + 28,
  streamOffset: checksumBytes + 36,
} as const
const responsePrefixBytes = {
  1: checksumBytes + 4,
  2: checksumBytes + 16,
  4: checksumBytes + 28,
  5: checksumBytes + 28,
} as const
/** Added to the position of the batches in a response of a stream. */
const streamBit = 2 ** 31

/** The body of a Fetch request, versions 1 and 2. */
export const fetchRequestCodecV1: BodyCodec<FetchRequest> = prefixedRequestCodec(1)

/** The body of a Fetch request, version 3. */
export const fetchRequestCodecV3: BodyCodec<FetchRequest> = prefixedRequestCodec(3)

/** The body of a Fetch request, version 4. */
export const fetchRequestCodecV4: BodyCodec<FetchRequest> = prefixedRequestCodec(4)

/** The body of a Fetch request, version 5. */
export const fetchRequestCodecV5: BodyCodec<FetchRequest> = prefixedRequestCodec(5)

function prefixedRequestCodec(version: 1 | 3 | 4 | 5): BodyCodec<FetchRequest> {
  const fixedBytes = requestPrefixBytes[version]
  const prefixBytesOf = ({ stream }: FetchRequest): number =>
    version >= 5 && stream !== undefined ? fixedBytes + streamBytes.request : fixedBytes
  return {
    byteLength: (request) => prefixBytesOf(request) + fetchRequestCodec.byteLength(request),

    write(request, into, from) {
      const { incarnation = 0, appliedOffset, isUnfit, maxBytes = 0, batchPosition } = request
      const stream = version >= 5 ? request.stream : undefined
      const body = into.subarray(from, from + this.byteLength(request))
      const view = viewOf(body)
      writeOffset(view, checksumBytes, incarnation)
      if (version >= 3) {
        writeOffset(view, requestAt.appliedOffset, appliedOffset ?? 0)
        view.setUint8(
          requestAt.flags,
          (appliedOffset === undefined ? 0 : flag.hasAppliedOffset) |
            (isUnfit ? flag.isUnfit : 0) |
            (stream === undefined ? 0 : flag.hasStream) |
            (version >= 4 && batchPosition !== undefined ? flag.hasBatchPosition : 0),
        )
      }
      if (version >= 4) {
        view.setUint32(requestAt.maxBytes, Math.min(maxBytes, maxUint32))
        view.setUint32(requestAt.batchPosition, batchPosition ?? 0)
      }
      if (stream !== undefined) writeOffset(view, requestAt.stream, stream)
      fetchRequestCodec.write(request, body, prefixBytesOf(request))
      view.setUint32(0, crc32(body.subarray(checksumBytes)))
    },

    read(bytes) {
      assertHeader(bytes.byteLength, fixedBytes)
      const view = viewOf(bytes)
      assertChecksum(view, bytes.subarray(checksumBytes))
      const incarnation = readOffset(view, checksumBytes)
      const flags = version >= 3 ? view.getUint8(requestAt.flags) : 0
      if (flags > allFlags[version])
        throw new Error(`the flags of its prefix are ${flags}, not 0 to ${allFlags[version]}`)
      const request: { -readonly [Key in keyof FetchRequest]: FetchRequest[Key] } = fetchRequestCodec.read(
        bytes.subarray(flags & flag.hasStream ? fixedBytes + streamBytes.request : fixedBytes),
      )
      if (incarnation !== 0) request.incarnation = incarnation
      if (flags & flag.hasAppliedOffset) request.appliedOffset = readOffset(view, requestAt.appliedOffset)
      if (flags & flag.isUnfit) request.isUnfit = true
      const maxBytes = version >= 4 ? view.getUint32(requestAt.maxBytes) : 0
      if (maxBytes > 0) request.maxBytes = maxBytes
      if (flags & flag.hasBatchPosition) request.batchPosition = view.getUint32(requestAt.batchPosition)
      if (flags & flag.hasStream) request.stream = readOffset(view, requestAt.stream)
      return request
    },
  }
}

/** The body of a Fetch response, version 1, 2, 4 or 5. */
export function prefixedResponseCodec(version: 1 | 2 | 4 | 5): BodyCodec<FetchResponse> {
  const fixedBytes = responsePrefixBytes[version]
  const prefixBytesOf = ({ stream }: FetchResponse): number =>
    version >= 5 && stream !== undefined ? fixedBytes + streamBytes.response : fixedBytes
  /** Fills in the prefix of `header`, which is a response up to its batches. */
  const seal = (header: Uint8Array, response: FetchResponse): void => {
    const { latestSnapshot, heldMs = -1, batchPart, stream } = response
    const view = viewOf(header)
    view.setUint32(checksumBytes, header.byteLength)
    if (version >= 2) {
      view.setUint32(at.snapshotEpoch, latestSnapshot?.epoch ?? 0)
      writeOffset(view, at.snapshotEndOffset, latestSnapshot?.endOffset ?? 0)
    }
    if (version >= 4) {
      view.setFloat32(at.heldMs, heldMs)
      view.setUint32(at.partPosition, batchPart?.position ?? 0)
      view.setUint32(at.partTotalBytes, batchPart?.totalBytes ?? 0)
    }
    if (version >= 5 && stream !== undefined) {
      view.setUint32(checksumBytes, header.byteLength + streamBit)
      writeOffset(view, at.stream, stream)
      writeOffset(view, at.streamOffset, response.streamOffset ?? 0)
    }
    view.setUint32(0, crc32(header.subarray(checksumBytes)))
  }
  return {
    byteLength: (response) =>
      prefixBytesOf(response) + fetchResponseCodec.byteLength(withPartAsBatch(response)),

    pieces(response) {
      const pieces = fetchResponseCodec.pieces?.(withPartAsBatch(response))
      if (pieces === undefined) return undefined
      const prefixBytes = prefixBytesOf(response)
      const header = new Uint8Array(prefixBytes + pieces[0]!.byteLength)
      header.set(pieces[0]!, prefixBytes)
      seal(header, response)
      return pieces.with(0, header)
    },

    write(response, into, from) {
      const prefixBytes = prefixBytesOf(response)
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
      assertHeader(bytes.byteLength, fixedBytes)
      const view = viewOf(bytes)
      const position = view.getUint32(checksumBytes)
      const hasStream = version >= 5 && position >= streamBit
      assertChecksum(view, bytes.subarray(checksumBytes, hasStream ? position - streamBit : position))
      const response: { -readonly [Key in keyof FetchResponse]: FetchResponse[Key] } =
        fetchResponseCodec.read(bytes.subarray(hasStream ? fixedBytes + streamBytes.response : fixedBytes))
      if (hasStream) {
        response.stream = readOffset(view, at.stream)
        response.streamOffset = readOffset(view, at.streamOffset)
      }
      if (version >= 4) readPacing(view, response)
      const endOffset = version >= 2 ? readOffset(view, at.snapshotEndOffset) : 0
      if (endOffset === 0) return response
      return Object.assign(response, {
        latestSnapshot: { endOffset, epoch: view.getUint32(at.snapshotEpoch) },
      })
    },
  }
}

/** A part is encoded as the only batch. Only a request of version 4 or later gets one. */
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
