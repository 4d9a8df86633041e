import type { Offset } from '@quorate/base'
import type { Core } from '../core/core.ts'
import { findVoter } from '../core/voters/quorum.ts'
import type { RaftStatus } from '../status.ts'
import type { NodeOptions } from '../options.ts'

/** The sources of a status. */
export interface NodeParts {
  readonly core: Core
  readonly options: NodeOptions
  readonly appliedOffset: Offset
  readonly isDamaged: boolean
  readonly catchUpBytes: number | undefined
  readonly pendingWrite: number | undefined
  readonly oversizedBatch: RaftStatus['oversizedBatch']
  readonly snapshotFailure: string | undefined
  /** Milliseconds on the node's clock. */
  readonly nowMs: number
}

/** The status of a node. */
export function describeNode({
  core,
  options,
  appliedOffset,
  isDamaged,
  catchUpBytes,
  pendingWrite,
  oversizedBatch,
  snapshotFailure,
  nowMs,
}: NodeParts): RaftStatus {
  const { id, directoryId, clusterId } = options
  const { voters, offset } = core.voterHistory
  const { voterChange, awaitedVoters } = core
  return {
    id,
    directoryId,
    clusterId,
    quorumId: core.quorumId,
    role: core.role,
    epoch: core.epoch,
    leaderId: core.leaderId,
    leaderHeardAgoMs: core.role === 'leader' ? 0 : sinceMs(nowMs, core.leaderHeardMs),
    vote: core.vote,
    voters,
    areVotersCommitted: core.highWatermark > offset,
    ...(awaitedVoters.length > 0 && { awaitedVoters }),
    voterChange: voterChange && {
      kind: voterChange.kind,
      voter: voterChange.voter,
      isAppended: voterChange.recordOffset !== undefined,
    },
    startOffset: core.startOffset,
    snapshot: core.latestSnapshot,
    endOffset: core.durableEndOffset,
    endEpoch: core.lastEpoch,
    highWatermark: core.highWatermark,
    appliedOffset,
    ...(core.isSkipping && { isSkipping: true }),
    ...(isDamaged && { isDamaged }),
    ...(catchUpBytes !== undefined && core.role !== 'leader' && { catchUpBytes }),
    ...(pendingWrite !== undefined && { pendingWrite }),
    ...(oversizedBatch !== undefined && core.role === 'leader' && { oversizedBatch }),
    ...(snapshotFailure !== undefined && { snapshotFailure }),
    replicas: core.progress.map((replica) => ({
      id: replica.id,
      directoryId: replica.directoryId,
      voter: findVoter(voters, replica.id, replica) !== undefined,
      endOffset: replica.endOffset,
      lag: core.endOffset - replica.endOffset,
      ...(replica.appliedOffset !== undefined && { appliedOffset: replica.appliedOffset }),
      ...(replica.isUnfit === true && { isUnfit: true as const }),
      lastFetchAgoMs: nowMs - replica.lastFetchMs,
      lastCaughtUpAgoMs: sinceMs(nowMs, replica.lastCaughtUpMs),
    })),
  }
}

/** `undefined` if it never happened. */
function sinceMs(nowMs: number, atMs: number): number | undefined {
  return Number.isFinite(atMs) ? nowMs - atMs : undefined
}
