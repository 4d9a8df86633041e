import type { Epoch, LogWrite, Offset, SnapshotId } from '@quorate/base'
import type {
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  NodeId,
  RaftRequest,
  RaftResponse,
  SnapshotChunk,
  Voter,
} from '../messages.ts'

/** The requested range of a snapshot. */
export type SnapshotPart = Pick<FetchSnapshotRequest, 'snapshotId' | 'position' | 'maxBytes'>

/**
 * An action that the driver must perform, in the order given.
 *
 * `after` names a write that must be durable first: no message is sent before its epoch and vote are on disk (Raft §5.1,
 * "updated on stable storage before responding").
 */
export type Effect =
  /** Perform the write after all earlier ones, and report it with a `written` event. */
  | { readonly type: 'write'; readonly id: WriteId; readonly write: LogWrite }
  | {
      readonly type: 'request'
      readonly correlationId: number
      readonly to: NodeId
      readonly request: RaftRequest
      readonly timeoutMs: number
      readonly after: WriteId
    }
  | {
      readonly type: 'reply'
      readonly requestId: number
      readonly response: RaftResponse
      readonly after: WriteId
    }
  /** Respond to a fetch with batches from offset `from`, if this node still leads `response.epoch` once they are read. */
  | {
      readonly type: 'reply-batches'
      readonly requestId: number
      readonly response: FetchResponse
      readonly from: Offset
      readonly after: WriteId
    }
  /** Respond with a snapshot chunk, if it exists and this node still leads `response.epoch` once it is read. */
  | {
      readonly type: 'reply-chunk'
      readonly requestId: number
      readonly response: FetchSnapshotResponse
      readonly part: SnapshotPart
      readonly after: WriteId
    }
  /** Prepare to receive this snapshot, instead of any other; a `snapshot-stored` or `snapshot-complete` event follows. */
  | { readonly type: 'receive-snapshot'; readonly snapshotId: SnapshotId }
  /** Store a chunk; `snapshot-stored`, `snapshot-complete` or `snapshot-refused` follows. */
  | { readonly type: 'store-chunk'; readonly chunk: SnapshotChunk }
  /** Discard the snapshot that is being received. */
  | { readonly type: 'drop-received' }
  /**
   * After all earlier writes, reset the log to the end of `snapshot`, and report that as write `id`. The state machine loads
   * the snapshot.
   */
  | {
      readonly type: 'install-snapshot'
      readonly id: WriteId
      readonly snapshot: SnapshotId
      /** The old start of the log. Records after it may belong to a different history than the snapshot. */
      readonly historyEnd: Offset
      /** The state machine must not load it, and is given nothing until `load-snapshot`. Needs `skipsRetainedLog`. */
      readonly isDeferred?: true
    }
  /** The state machine loads a snapshot that is on disk. The log stays as it is. Needs `skipsRetainedLog`. */
  | { readonly type: 'load-snapshot'; readonly snapshot: SnapshotId }
  /** Log a warning about a peer. */
  | {
      readonly type: 'warning'
      readonly code: WarningCode
      readonly peer: NodeId
      readonly message: string
    }
  /**
   * The leader lacks records that are committed here, so a majority of voters has lost them. The node must stop and leave its
   * log unchanged: it may be the only complete copy.
   */
  | { readonly type: 'committed-lost'; readonly leaderId: NodeId; readonly highWatermark: Offset }
  /** The leader keeps refusing this voter, whose directory is a copy or was restored. The node must stop. Needs an `incarnation`. */
  | {
      readonly type: 'voter-refused'
      readonly leaderId: NodeId
      readonly reason: 'DUPLICATE_PROCESS' | 'VOTER_ROLLED_BACK'
    }
  /** Everything before this offset is committed and durable here. */
  | { readonly type: 'commit'; readonly highWatermark: Offset }
  /** This read may proceed once everything before `offset` is applied here. */
  | { readonly type: 'read-index'; readonly readId: number; readonly offset: Offset }
  /** Leadership ended before this read was confirmed. */
  | { readonly type: 'read-failed'; readonly readId: number }
  /** This node resigns, because its disk has not finished a write in time. */
  | { readonly type: 'disk-stalled' }
  /** The transfer target did not catch up in time; this node stays leader. */
  | { readonly type: 'transfer-taken-back'; readonly to: NodeId }
  /** These are the voters in effect from now on, committed or not. */
  | { readonly type: 'voters'; readonly voters: readonly Voter[] }
  /** The outcome of a voter change. */
  | { readonly type: 'voter-change'; readonly changeId: number; readonly outcome: VoterChangeOutcome }
  /** Leadership changed. `epochStart` is set when this node leads. */
  | {
      readonly type: 'leadership'
      readonly epoch: Epoch
      readonly leaderId: NodeId | undefined
      readonly epochStart?: Offset
    }

/** Codes of a node's warnings; docs/reference/errors/raft.md says what to do about each. */
export type WarningCode =
  | 'BATCH_EXCEEDS_FRAME'
  | 'DUPLICATE_NODE_ID'
  | 'DUPLICATE_PROCESS'
  | 'FETCH_WITHOUT_PROGRESS'
  | 'INCONSISTENT_CLUSTER_ID'
  | 'INCONSISTENT_QUORUM_ID'
  | 'INVALID_REQUEST'
  | 'INVALID_RESPONSE'
  | 'INVALID_VOTER_KEY'
  | 'QUORUM_EXISTS'
  | 'UNCONFIRMED_REQUEST'
  | 'VOTER_DIRECTORY_UNKNOWN'
  | 'VOTER_ROLLED_BACK'

/** Identifies a log write. Ids ascend. */
export type WriteId = number

/** The outcome of a voter change. Only `unknown` is indeterminate. */
export type VoterChangeOutcome =
  | 'committed'
  /** Another change is in progress. */
  | 'in-progress'
  /** A voter with this id already exists, with another directory. */
  | 'duplicate'
  | 'not-found'
  /** It is the only voter. */
  | 'last-voter'
  /** The quorum has the maximum number of voters. */
  | 'too-many'
  /** No majority of the remaining voters was heard from. */
  | 'no-majority'
  /** The new voter did not catch up in time. */
  | 'behind'
  /** The leader did not commit a record of its own epoch, or the previous voter set, in time. */
  | 'timeout'
  /** Leadership was lost before anything was appended. */
  | 'not-leader'
  /** Leadership was lost after the record was appended, so it may or may not be committed. */
  | 'unknown'
