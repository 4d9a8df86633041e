import type { Offset } from '@quorate/base'
import type { NodeId, RaftRequest, RaftResponse } from '../messages.ts'
import type { WarningCode } from './effects.ts'
import type { Replica } from './state/replica.ts'

/** What an operator does about a voter that runs twice. */
export const duplicateRemedy =
  'stop the copy and delete its directory; to add a node, give it a new id and an empty directory'

/** What an operator does about a voter whose directory was restored. */
export const rollbackRemedy = 'remove this voter, then add it again with an empty directory'

/** A request contradicts local state and was refused. */
export function warnOfRequest(replica: Replica, peer: NodeId, problem: string): void {
  warn(replica, 'INVALID_REQUEST', peer, `refused a request from node ${peer}: ${problem}`)
}

/** A response contradicts local state and is treated as lost. */
export function warnOfAnswer(replica: Replica, peer: NodeId, problem: string): void {
  warn(replica, 'INVALID_RESPONSE', peer, `ignored a response from node ${peer}: ${problem}`)
}

/** A request was refused because its claimed sender did not confirm it. */
export function warnOfUnconfirmed(replica: Replica, peer: NodeId, { type, epoch }: RaftRequest): void {
  const what = `refused a ${type} request for epoch ${epoch} in the name of node ${peer}`
  warn(
    replica,
    'UNCONFIRMED_REQUEST',
    peer,
    `${what}: the leader is alive and node ${peer} did not confirm it`,
  )
}

/** The leader keeps answering fetches immediately, with nothing new. */
export function warnOfEmptyFetches(replica: Replica, peer: NodeId, highWatermark: Offset): void {
  const what = `node ${peer} answers fetches immediately without new data (high watermark ${highWatermark})`
  warn(replica, 'FETCH_WITHOUT_PROGRESS', peer, `${what}; pausing between fetches`)
}

/** Two nodes with different directories use one id. */
export function warnOfNamesakes(replica: Replica, id: NodeId, disks: readonly string[]): void {
  const what = `two nodes use the id ${id}, with directories ${disks.join(' and ')}`
  warn(replica, 'DUPLICATE_NODE_ID', id, `${what}: stop one of them, or give it its own id`)
}

/** Two processes run on copies of one voter's directory. */
export function warnOfDuplicateProcess(replica: Replica, id: NodeId, directoryId: string): void {
  const what = `two processes run as voter ${id} with directory ${directoryId}, and only the one at the voter's address counts`
  warn(replica, 'DUPLICATE_PROCESS', id, `${what}: ${duplicateRemedy}`)
}

/** A voter's log is shorter than what it acknowledged. */
export function warnOfRollback(replica: Replica, id: NodeId, endOffset: Offset, stored: Offset): void {
  const what = `the log of voter ${id} ends at offset ${endOffset}, but it had reached offset ${stored}`
  const why = 'its directory was restored from a copy, or its disk lost synced writes'
  warn(replica, 'VOTER_ROLLED_BACK', id, `${what}; ${why}: ${rollbackRemedy}`)
}

/** A node of another cluster sent a request, which was refused. */
export function warnOfStranger(replica: Replica, request: RaftRequest): void {
  const sender = senderOf(request)
  if (sender === undefined) return
  const what = `node ${sender} of cluster ${request.clusterId} sent a request to this node of cluster ${replica.config.clusterId}`
  warn(replica, 'INCONSISTENT_CLUSTER_ID', sender, `${what}: correct the addresses that it was given`)
}

function senderOf(request: RaftRequest): NodeId | undefined {
  if ('replicaId' in request) return request.replicaId
  if ('candidateId' in request) return request.candidateId
  return 'leaderId' in request ? request.leaderId : undefined
}

/** Another node refused a request for a reason that only an operator can fix. */
export function warnOfRefusal(replica: Replica, peer: NodeId, { error, quorumId }: RaftResponse): void {
  if (error === 'INVALID_VOTER_KEY') {
    const what = `the node at the address of voter ${peer} has a different id or directory`
    const remedy = 'correct the address, or if the disk is lost, remove that voter and add the new directory'
    warn(replica, error, peer, `${what}: ${remedy}`)
  }
  if (error === 'INCONSISTENT_CLUSTER_ID') {
    const what = `node ${peer} belongs to another cluster than this node (${replica.config.clusterId})`
    warn(replica, error, peer, `${what}: correct its address, or give it an empty directory for this cluster`)
  }
  // This node may have joined its quorum since it sent the request.
  const isOther = replica.quorumId !== undefined && replica.quorumId !== quorumId
  if (error === 'INCONSISTENT_QUORUM_ID' && isOther) {
    const what = `node ${peer} belongs to quorum ${quorumId} and this node to quorum ${replica.quorumId}`
    warn(
      replica,
      error,
      peer,
      `${what}: neither follows the other, and nothing is truncated; after a restore, follow the backup guide for the other nodes`,
    )
  }
}

/** A voter with an empty log found an existing quorum that has no leader. */
export function warnOfQuorum(replica: Replica, peer: NodeId, quorumId: string): void {
  const what = `node ${peer} has a log of quorum ${quorumId} and this voter has none, so it does not bootstrap a new quorum`
  const remedy = 'if its disk replaces a lost one, remove the old voter and add this one'
  warn(replica, 'QUORUM_EXISTS', peer, `${what}: ${remedy}`)
}

/** An election needs all voters, because the log names one of them by id alone. */
export function warnOfUnknownDirectory(replica: Replica, peer: NodeId): void {
  const what = `this log lacks the directory of voter ${peer}, whose disk may have been replaced, so its vote counts only if all voters agree`
  const remedy =
    'start the other voters, or, if their disks are lost, recover from the voter with the longest log'
  warn(replica, 'VOTER_DIRECTORY_UNKNOWN', peer, `${what}: ${remedy}`)
}

function warn({ outbox }: Replica, code: WarningCode, peer: NodeId, message: string): void {
  outbox.emit({ type: 'warning', code, peer, message })
}
