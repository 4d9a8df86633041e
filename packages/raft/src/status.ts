import type { Epoch, Offset, SnapshotId, Vote } from '@quorate/base'
import type { NodeId, Voter } from './messages.ts'

/** A node's role. Observers are only ever unattached or followers. */
export type RoleName = 'unattached' | 'prospective' | 'candidate' | 'leader' | 'follower' | 'resigned'

/** A node's role, epoch and known leader. */
export interface RoleChange {
  readonly role: RoleName
  readonly epoch: Epoch
  readonly leaderId: NodeId | undefined
}

/** The leader's view of another replica. Times are milliseconds before now, on the leader's monotonic clock. */
export interface ReplicaStatus {
  readonly id: NodeId
  readonly directoryId: string | undefined
  readonly voter: boolean
  readonly endOffset: Offset
  /** Records the replica lacks. */
  readonly lag: number
  /** Its state machine has applied everything before this offset. Absent if its release or its transport does not say. */
  readonly appliedOffset?: Offset
  /** Present while it could not serve as the leader: see `RaftOptions.shouldLead`. */
  readonly isUnfit?: true
  /** `undefined` until it fetched in this epoch. */
  readonly lastFetchAgoMs: number | undefined
  readonly lastCaughtUpAgoMs: number | undefined
}

/** A voter change in progress. */
export interface VoterChangeStatus {
  readonly kind: 'add' | 'remove'
  readonly voter: Voter
  /** Whether its record is in the log, and so in effect. Before that, a new voter catches up. */
  readonly isAppended: boolean
}

/** This node's view of the quorum, like `kafka-metadata-quorum describe`. */
export interface RaftStatus {
  readonly id: NodeId
  readonly directoryId: string
  readonly clusterId: string
  /** The quorum that owns this log, once a committed record is known. Two quorums never share a log, even in one cluster. */
  readonly quorumId: string | undefined
  readonly role: RoleName
  readonly epoch: Epoch
  readonly leaderId: NodeId | undefined
  /** Milliseconds since a leader last responded to this node: 0 on the leader, `undefined` if none ever has. */
  readonly leaderHeardAgoMs: number | undefined
  /** The voters in effect as this node's log has them, committed or not. Empty on a node that has not learned them yet. */
  readonly voters: readonly Voter[]
  /** Whether the record that names them is committed, as far as this node knows. */
  readonly areVotersCommitted: boolean
  /** Present while the first election of a quorum waits for these voters: they do not respond, were opened with `joins`, or are missing from a voter's list. */
  readonly awaitedVoters?: readonly NodeId[]
  /** The voter change in progress, on the leader. */
  readonly voterChange: VoterChangeStatus | undefined
  /** The candidate that this node voted for in its epoch. */
  readonly vote: Vote | undefined
  /** Where the log begins: at 0, or where a snapshot ends. */
  readonly startOffset: Offset
  /** The newest snapshot on this node's disk. */
  readonly snapshot: SnapshotId | undefined
  /** Durable end of this node's log. */
  readonly endOffset: Offset
  /** Epoch of the last batch, 0 while the log is empty. */
  readonly endEpoch: Epoch
  readonly highWatermark: Offset
  /** The state machine of this node has applied everything before this offset. */
  readonly appliedOffset: Offset
  /** Present while the node fetches the retained log without applying it: see `skipsRetainedLog`. */
  readonly isSkipping?: true
  /** Present once the node could not read its log or an old snapshot for a follower. It then votes, and avoids leading. */
  readonly isDamaged?: true
  /**
   * Present while the node fetches a snapshot, a batch in parts, or the log that it skips. It grows with each byte that the node had
   * not received before, so a value that stays the same shows a stall.
   */
  readonly catchUpBytes?: number
  /** Present while the node waits for a write of its log. It changes when one completes, so a value that stays the same shows a stall. */
  readonly pendingWrite?: number
  /** Present on the leader while a follower needs this batch, which exceeds the frame limit, and cannot receive it in parts. */
  readonly oversizedBatch?: { readonly offset: Offset; readonly bytes: number }
  /**
   * Why the last snapshot that was due has failed. Present until the node has a newer snapshot; the log grows meanwhile. Also present
   * while a snapshot's iterator has not advanced for a minute.
   */
  readonly snapshotFailure?: string
  /** Voters and observers as the leader sees them; empty elsewhere. */
  readonly replicas: readonly ReplicaStatus[]
}
