import type { BodyCodec } from '@quorate/transport'
import type { FetchRequest } from '@quorate/raft'
import { attachmentBytes, readAttachment, writeAttachment } from './attachment-field.ts'
import { assertHeader, readOffset, viewOf, writeOffset } from './fields.ts'
import { checkedName, nameBytes, readName } from './names.ts'

const at = {
  epoch: 0,
  replicaId: 4,
  fetchOffset: 8,
  lastFetchedEpoch: 16,
  highWatermark: 20,
  maxWaitMs: 28,
  readRound: 36,
  leaseMs: 44,
  clusterIdBytes: 52,
  directoryIdBytes: 54,
  flags: 56,
  quorumIdBytes: 57,
} as const
const headerBytes = 58

const flag = { isJoiner: 1, hasAttachment: 2 } as const

const longestWaitMs = 60_000
const longestLeaseMs = 3_600_000

/** What follows the prefix of a Fetch request. docs/formats/raft.md describes its bytes. */
export const fetchRequestBody: BodyCodec<FetchRequest> = {
  byteLength: ({ clusterId, replicaDirectoryId, quorumId = '', attachment }) =>
    headerBytes +
    nameBytes(clusterId).length +
    nameBytes(replicaDirectoryId).length +
    nameBytes(quorumId).length +
    attachmentBytes(attachment),

  write(request, into, from) {
    const view = viewOf(into, from)
    view.setUint32(at.epoch, request.epoch)
    view.setInt32(at.replicaId, request.replicaId)
    writeOffset(view, at.fetchOffset, request.fetchOffset)
    view.setUint32(at.lastFetchedEpoch, request.lastFetchedEpoch)
    writeOffset(view, at.highWatermark, request.highWatermark)
    view.setFloat64(at.maxWaitMs, request.maxWaitMs)
    writeOffset(view, at.readRound, request.readRound)
    view.setFloat64(at.leaseMs, request.leaseMs ?? 0)
    let end = from + headerBytes
    const writeName = (name: string): number => {
      const bytes = nameBytes(name)
      into.set(bytes, end)
      end += bytes.length
      return bytes.length
    }
    view.setUint16(at.clusterIdBytes, writeName(request.clusterId))
    view.setUint16(at.directoryIdBytes, writeName(request.replicaDirectoryId))
    view.setUint8(at.quorumIdBytes, writeName(request.quorumId ?? ''))
    const { isJoiner, attachment } = request
    view.setUint8(at.flags, (isJoiner ? flag.isJoiner : 0) | (attachment ? flag.hasAttachment : 0))
    writeAttachment(attachment, into, end)
  },

  read(bytes) {
    assertHeader(bytes.byteLength, headerBytes)
    const view = viewOf(bytes)
    const clusterIdEnd = headerBytes + view.getUint16(at.clusterIdBytes)
    const directoryIdEnd = clusterIdEnd + view.getUint16(at.directoryIdBytes)
    const end = directoryIdEnd + view.getUint8(at.quorumIdBytes)
    const flags = view.getUint8(at.flags)
    if (flags > (flag.isJoiner | flag.hasAttachment)) throw new Error(`its flags are ${flags}, not 0 to 3`)
    const attachment = flags & flag.hasAttachment ? readAttachment(bytes, end) : undefined
    if (end + attachmentBytes(attachment) !== bytes.byteLength)
      throw new Error(`its names end at byte ${end} of ${bytes.byteLength}`)
    const leaseMs = view.getFloat64(at.leaseMs)
    const request: { -readonly [Key in keyof FetchRequest]: FetchRequest[Key] } = {
      type: 'fetch',
      clusterId: checkedName('clusterId', readName(bytes, headerBytes, clusterIdEnd)),
      epoch: view.getUint32(at.epoch),
      replicaId: view.getInt32(at.replicaId),
      replicaDirectoryId: checkedName('replicaDirectoryId', readName(bytes, clusterIdEnd, directoryIdEnd)),
      fetchOffset: readOffset(view, at.fetchOffset),
      lastFetchedEpoch: view.getUint32(at.lastFetchedEpoch),
      highWatermark: readOffset(view, at.highWatermark),
      maxWaitMs: checkedMs('maxWaitMs', view.getFloat64(at.maxWaitMs), longestWaitMs),
      readRound: readOffset(view, at.readRound),
    }
    if (request.replicaId < -1) throw new Error(`replicaId ${request.replicaId} is below -1`)
    if (attachment !== undefined) request.attachment = attachment
    if (flags & flag.isJoiner) request.isJoiner = true
    if (end > directoryIdEnd) request.quorumId = checkedName('quorumId', readName(bytes, directoryIdEnd, end))
    if (leaseMs !== 0) request.leaseMs = checkedMs('leaseMs', leaseMs, longestLeaseMs)
    return request
  },
}

function checkedMs(field: string, value: number, max: number): number {
  // NaN fails this check too.
  if (value >= 0 && value <= max) return value
  throw new Error(`${field} ${value} is not from 0 to ${max}`)
}
