import { crc32 } from 'node:zlib'
import { encodedBytes } from '@quorate/base'
import type { FetchRequest, FetchResponse } from '@quorate/raft'
import type { BodyCodec } from '@quorate/transport'
import { fetchRequestBody } from './fetch-request-body.ts'
import { fetchResponseBody } from './fetch-response-body.ts'
import { assertHeader, readOffset, viewOf, writeOffset } from './fields.ts'

/*
 * A Fetch is a prefix and a body. The prefix starts with a CRC-32 of everything except the batches: those have checksums of their own.
 * It is longer in a stream, so other fetches do not grow. docs/formats/raft.md describes the bytes.
 */

const checksumBytes = 4

/** These follow the checksum and the incarnation. */
const requestAt = {
  appliedOffset: checksumBytes + 8,
  flags: checksumBytes + 16,
  maxBytes: checksumBytes + 17,
  batchPosition: checksumBytes + 21,
  stream: checksumBytes + 25,
} as const
const requestPrefixBytes = checksumBytes + 25
const flag = { hasAppliedOffset: 1, isUnfit: 2, hasBatchPosition: 4, hasStream: 8 } as const
const allFlags = 15
const streamBytes = { request: 8, response: 16 } as const
const maxUint32 = 2 ** 32 - 1

/** These follow the checksum and the position of the batches. */
const at = {
  snapshotEpoch: checksumBytes + 4,
  snapshotEndOffset: checksumBytes + 8,
  heldMs: checksumBytes + 16,
  partPosition: checksumBytes + 20,
  partTotalBytes: checksumBytes + 24,
  stream: checksumBytes + 28,
  streamOffset: checksumBytes + 36,
} as const
const responsePrefixBytes = checksumBytes + 28
/** Added to the position of the batches in a response of a stream. */
const streamBit = 2 ** 31

/** A Fetch request. */
export const fetchRequestCodec: BodyCodec<FetchRequest> = {
  byteLength: (request) => requestPrefixOf(request) + fetchRequestBody.byteLength(request),

  write(request, into, from) {
    const { incarnation = 0, appliedOffset, isUnfit, maxBytes = 0, batchPosition, stream } = request
    const body = into.subarray(from, from + this.byteLength(request))
    const view = viewOf(body)
    writeOffset(view, checksumBytes, incarnation)
    writeOffset(view, requestAt.appliedOffset, appliedOffset ?? 0)
    view.setUint8(
      requestAt.flags,
      (appliedOffset === undefined ? 0 : flag.hasAppliedOffset) |
        (isUnfit ? flag.isUnfit : 0) |
        (stream === undefined ? 0 : flag.hasStream) |
        (batchPosition === undefined ? 0 : flag.hasBatchPosition),
    )
    view.setUint32(requestAt.maxBytes, Math.min(maxBytes, maxUint32))
    view.setUint32(requestAt.batchPosition, batchPosition ?? 0)
    if (stream !== undefined) writeOffset(view, requestAt.stream, stream)
    fetchRequestBody.write(request, body, requestPrefixOf(request))
    view.setUint32(0, crc32(body.subarray(checksumBytes)))
  },

  read(bytes) {
    assertHeader(bytes.byteLength, requestPrefixBytes)
    const view = viewOf(bytes)
    assertChecksum(view, bytes.subarray(checksumBytes))
    const incarnation = readOffset(view, checksumBytes)
    const flags = view.getUint8(requestAt.flags)
    if (flags > allFlags) throw new Error(`the flags of its prefix are ${flags}, not 0 to ${allFlags}`)
    const request: { -readonly [Key in keyof FetchRequest]: FetchRequest[Key] } = fetchRequestBody.read(
      bytes.subarray(flags & flag.hasStream ? requestPrefixBytes + streamBytes.request : requestPrefixBytes),
    )
    if (incarnation !== 0) request.incarnation = incarnation
    if (flags & flag.hasAppliedOffset) request.appliedOffset = readOffset(view, requestAt.appliedOffset)
    if (flags & flag.isUnfit) request.isUnfit = true
    const maxBytes = view.getUint32(requestAt.maxBytes)
    if (maxBytes > 0) request.maxBytes = maxBytes
    if (flags & flag.hasBatchPosition) request.batchPosition = view.getUint32(requestAt.batchPosition)
    if (flags & flag.hasStream) request.stream = readOffset(view, requestAt.stream)
    return request
  },
}

function requestPrefixOf({ stream }: FetchRequest): number {
  return requestPrefixBytes + (stream === undefined ? 0 : streamBytes.request)
}

/** A Fetch response. */
export const fetchResponseCodec: BodyCodec<FetchResponse> = {
  byteLength: (response) =>
    responsePrefixOf(response) + fetchResponseBody.byteLength(withPartAsBatch(response)),

  pieces(response) {
    const pieces = fetchResponseBody.pieces?.(withPartAsBatch(response))
    if (pieces === undefined) return undefined
    const prefixBytes = responsePrefixOf(response)
    const header = new Uint8Array(prefixBytes + pieces[0]!.byteLength)
    header.set(pieces[0]!, prefixBytes)
    seal(header, response)
    return pieces.with(0, header)
  },

  write(response, into, from) {
    const prefixBytes = responsePrefixOf(response)
    const body = withPartAsBatch(response)
    fetchResponseBody.write(body, into, from + prefixBytes)
    seal(
      into.subarray(
        from,
        from + prefixBytes + fetchResponseBody.byteLength(body) - encodedBytes(body.batches),
      ),
      response,
    )
  },

  read(bytes) {
    assertHeader(bytes.byteLength, responsePrefixBytes)
    const view = viewOf(bytes)
    const position = view.getUint32(checksumBytes)
    const hasStream = position >= streamBit
    assertChecksum(view, bytes.subarray(checksumBytes, hasStream ? position - streamBit : position))
    const response: { -readonly [Key in keyof FetchResponse]: FetchResponse[Key] } = fetchResponseBody.read(
      bytes.subarray(hasStream ? responsePrefixBytes + streamBytes.response : responsePrefixBytes),
    )
    if (hasStream) {
      response.stream = readOffset(view, at.stream)
      response.streamOffset = readOffset(view, at.streamOffset)
    }
    readPacing(view, response)
    const endOffset = readOffset(view, at.snapshotEndOffset)
    if (endOffset === 0) return response
    return Object.assign(response, {
      latestSnapshot: { endOffset, epoch: view.getUint32(at.snapshotEpoch) },
    })
  },
}

function responsePrefixOf({ stream }: FetchResponse): number {
  return responsePrefixBytes + (stream === undefined ? 0 : streamBytes.response)
}

/** Fills in the prefix of `header`, which is a response up to its batches. */
function seal(header: Uint8Array, response: FetchResponse): void {
  const { latestSnapshot, heldMs = -1, batchPart, stream } = response
  const view = viewOf(header)
  view.setUint32(checksumBytes, header.byteLength)
  view.setUint32(at.snapshotEpoch, latestSnapshot?.epoch ?? 0)
  writeOffset(view, at.snapshotEndOffset, latestSnapshot?.endOffset ?? 0)
  view.setFloat32(at.heldMs, heldMs)
  view.setUint32(at.partPosition, batchPart?.position ?? 0)
  view.setUint32(at.partTotalBytes, batchPart?.totalBytes ?? 0)
  if (stream !== undefined) {
    view.setUint32(checksumBytes, header.byteLength + streamBit)
    writeOffset(view, at.stream, stream)
    writeOffset(view, at.streamOffset, response.streamOffset ?? 0)
  }
  view.setUint32(0, crc32(header.subarray(checksumBytes)))
}

/** A part is encoded as the only batch. */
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
