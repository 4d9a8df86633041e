import type { ReadIndexRequest } from '@quorate/raft'
import type { BodyCodec } from '@quorate/transport'
import { assertHeader, readOffset, viewOf, writeOffset } from './fields.ts'
import { checkedName, nameBytes, readName } from './names.ts'

const at = { epoch: 0, voterId: 4, incarnation: 8, clusterIdBytes: 16, quorumIdBytes: 18 } as const
const headerBytes = 20

/** The body of a ReadIndex request. docs/formats/raft.md describes its bytes. */
export const readIndexRequestCodec: BodyCodec<ReadIndexRequest> = {
  byteLength: ({ clusterId, quorumId = '' }) =>
    headerBytes + nameBytes(clusterId).length + nameBytes(quorumId).length,

  write({ epoch, voter, clusterId, quorumId = '' }, into, from) {
    const view = viewOf(into, from)
    const cluster = nameBytes(clusterId)
    const quorum = nameBytes(quorumId)
    view.setUint32(at.epoch, epoch)
    view.setUint32(at.voterId, voter?.id ?? 0)
    writeOffset(view, at.incarnation, voter?.incarnation ?? 0)
    view.setUint16(at.clusterIdBytes, cluster.length)
    view.setUint16(at.quorumIdBytes, quorum.length)
    into.set(cluster, from + headerBytes)
    into.set(quorum, from + headerBytes + cluster.length)
  },

  read(bytes) {
    assertHeader(bytes.byteLength, headerBytes)
    const view = viewOf(bytes)
    const clusterIdEnd = headerBytes + view.getUint16(at.clusterIdBytes)
    const end = clusterIdEnd + view.getUint16(at.quorumIdBytes)
    if (end !== bytes.byteLength) throw new Error(`its names end at byte ${end} of ${bytes.byteLength}`)
    const incarnation = readOffset(view, at.incarnation)
    return {
      type: 'read-index',
      clusterId: checkedName('clusterId', readName(bytes, headerBytes, clusterIdEnd)),
      epoch: view.getUint32(at.epoch),
      ...(end > clusterIdEnd && { quorumId: checkedName('quorumId', readName(bytes, clusterIdEnd, end)) }),
      ...(incarnation > 0 && { voter: { id: view.getUint32(at.voterId), incarnation } }),
    }
  },
}
