import { type Batch, encodedBytes } from '@quorate/base'
import { decodeBatches } from '@quorate/log'
import { encodeBatchesInto, encodeBatchPieces } from '@quorate/log/internal'
import type { BodyCodec } from '@quorate/transport'
import { endpointsSchema } from './endpoints.ts'
import type { Endpoints, FetchResponse } from '@quorate/raft'
import { attachmentBytes, readAttachment, writeAttachment } from './attachment-field.ts'
import { assertHeader, readOffset, readText, viewOf, writeOffset } from './fields.ts'
import { nameBytes, readName } from './names.ts'
import { refusals } from './refusals.ts'

const at = {
  /** Which of the fields that may be absent are there: a bit each, of {@link has}. */
  fields: 0,
  error: 1,
  endpointsBytes: 2,
  epoch: 4,
  leaderId: 8,
  highWatermark: 12,
  readRound: 20,
  divergingEpoch: 28,
  divergingEndOffset: 32,
  snapshotEpoch: 40,
  snapshotEndOffset: 44,
  quorumIdBytes: 52,
} as const
const headerBytes = 53

/** Below this size, copying the batches is faster than sending them in pieces. */
const fewestBytesInPieces = 16 * 1024

const has = { leaderId: 1, readRound: 2, divergingEpoch: 4, snapshotId: 8, attachment: 16 } as const

/** What follows the prefix of a Fetch response. docs/formats/raft.md describes its bytes. */
export const fetchResponseBody: BodyCodec<FetchResponse> = {
  byteLength: ({ batches, leaderEndpoints, quorumId = '', attachment }) =>
    headerBytes +
    endpointsText(leaderEndpoints).byteLength +
    nameBytes(quorumId).length +
    attachmentBytes(attachment) +
    encodedBytes(batches),

  pieces(response) {
    const { batches } = response
    if (encodedBytes(batches) < fewestBytesInPieces) return undefined
    const withoutBatches = { ...response, batches: noBatches }
    const header = new Uint8Array(this.byteLength(withoutBatches))
    this.write(withoutBatches, header, 0)
    return [header, ...encodeBatchPieces(batches)]
  },

  write(response, into, from) {
    const { error, leaderId, readRound, divergingEpoch, snapshotId, attachment, batches } = response
    const view = viewOf(into, from)
    view.setUint8(
      at.fields,
      (leaderId === undefined ? 0 : has.leaderId) |
        (readRound === undefined ? 0 : has.readRound) |
        (divergingEpoch === undefined ? 0 : has.divergingEpoch) |
        (snapshotId === undefined ? 0 : has.snapshotId) |
        (attachment === undefined ? 0 : has.attachment),
    )
    view.setUint8(at.error, error === undefined ? 0 : refusals.indexOf(error) + 1)
    view.setUint32(at.epoch, response.epoch)
    view.setUint32(at.leaderId, leaderId ?? 0)
    writeOffset(view, at.highWatermark, response.highWatermark)
    writeOffset(view, at.readRound, readRound ?? 0)
    view.setUint32(at.divergingEpoch, divergingEpoch?.epoch ?? 0)
    writeOffset(view, at.divergingEndOffset, divergingEpoch?.endOffset ?? 0)
    view.setUint32(at.snapshotEpoch, snapshotId?.epoch ?? 0)
    writeOffset(view, at.snapshotEndOffset, snapshotId?.endOffset ?? 0)
    const endpoints = endpointsText(response.leaderEndpoints)
    const quorumId = nameBytes(response.quorumId ?? '')
    view.setUint16(at.endpointsBytes, endpoints.byteLength)
    view.setUint8(at.quorumIdBytes, quorumId.byteLength)
    into.set(endpoints, from + headerBytes)
    into.set(quorumId, from + headerBytes + endpoints.byteLength)
    const namesEnd = from + headerBytes + endpoints.byteLength + quorumId.byteLength
    writeAttachment(attachment, into, namesEnd)
    encodeBatchesInto(into, namesEnd + attachmentBytes(attachment), batches)
  },

  read(bytes) {
    assertHeader(bytes.byteLength, headerBytes)
    const view = viewOf(bytes)
    const fields = view.getUint8(at.fields)
    const error = view.getUint8(at.error)
    const endpointsBytes = view.getUint16(at.endpointsBytes)
    const endpointsEnd = headerBytes + endpointsBytes
    const namesEnd = endpointsEnd + view.getUint8(at.quorumIdBytes)
    const attachment = fields & has.attachment ? readAttachment(bytes, namesEnd) : undefined
    const batchesFrom = namesEnd + attachmentBytes(attachment)
    if (batchesFrom > bytes.byteLength) throw new Error('the endpoints of the leader are truncated')
    if (error > refusals.length) throw new Error(`unknown error code ${error}`)
    const response: { -readonly [Key in keyof FetchResponse]: FetchResponse[Key] } = {
      type: 'fetch',
      epoch: view.getUint32(at.epoch),
      highWatermark: readOffset(view, at.highWatermark),
      batches: batchesFrom === bytes.byteLength ? noBatches : decodeBatches(bytes.subarray(batchesFrom)),
    }
    if (error > 0) response.error = refusals[error - 1]!
    if ((fields & has.leaderId) > 0) response.leaderId = view.getUint32(at.leaderId)
    if ((fields & has.readRound) > 0) response.readRound = readOffset(view, at.readRound)
    if ((fields & has.divergingEpoch) > 0) {
      const endOffset = readOffset(view, at.divergingEndOffset)
      response.divergingEpoch = { epoch: view.getUint32(at.divergingEpoch), endOffset }
    }
    if ((fields & has.snapshotId) > 0) {
      const endOffset = readOffset(view, at.snapshotEndOffset)
      response.snapshotId = { endOffset, epoch: view.getUint32(at.snapshotEpoch) }
    }
    if (endpointsBytes > 0) response.leaderEndpoints = endpointsOf(readText(view, headerBytes, endpointsEnd))
    if (attachment !== undefined) response.attachment = attachment
    if (namesEnd > endpointsEnd) response.quorumId = readName(bytes, endpointsEnd, namesEnd)
    return response
  },
}

const noBatches: readonly Batch[] = []
const nothing = new Uint8Array(0)

/** Endpoints are sent in refusals only, so JSON is quick enough. */
function endpointsText(endpoints: Endpoints | undefined): Uint8Array {
  return endpoints === undefined ? nothing : Buffer.from(JSON.stringify(endpoints))
}

function endpointsOf(text: string): Endpoints {
  const parsed = endpointsSchema.safeParse(JSON.parse(text))
  if (parsed.success) return parsed.data
  throw new Error('the endpoints of the leader are not a map of strings')
}
