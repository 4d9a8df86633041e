import type { Offset, SnapshotId } from '@quorate/base'
import type { FetchResponse, NamedVoter, NodeId, RaftRequest, RaftResponse } from '../messages.ts'
import type { DeliveryFailure } from '../ports.ts'
import type { WriteId } from './effects.ts'
import type { NamedQuorum, VoterHistoryStart } from './voters/voter-history.ts'

/** A payload to append, before it has an offset. */
export interface NewPayload {
  readonly payload: Uint8Array
  readonly count: number
  readonly attributes: number
  readonly timestampMs: number
}

/** An input of the core. */
export type Event =
  /** The voters found in the log, and the offset of a checkpoint that the state machine has resumed. This is the first event, and is sent once. */
  | { readonly type: 'begin'; readonly voters: VoterHistoryStart; readonly resumedAt?: Offset | undefined }
  /** Time passed; sent at the latest at `nextDeadlineMs`. */
  | { readonly type: 'tick' }
  /** A request from another node; the response is a `reply` effect with the same id. */
  | { readonly type: 'request'; readonly requestId: number; readonly request: RaftRequest }
  | { readonly type: 'response'; readonly correlationId: number; readonly response: RaftResponse }
  | { readonly type: 'failure'; readonly correlationId: number; readonly reason: DeliveryFailure }
  /** This write, and all before it, are durable. */
  | { readonly type: 'written'; readonly id: WriteId }
  /**
   * The effects so far were performed and caused no proposal, so waiting followers can be sent the high watermark without a
   * batch. Sent while `hasUntoldCommits`.
   */
  | { readonly type: 'settled' }
  /** Write the high watermark now, if no write has carried it yet. Optional: it narrows what a restart forgets. */
  | { readonly type: 'checkpoint' }
  /** The incoming snapshot is stored up to `position`. */
  | { readonly type: 'snapshot-stored'; readonly snapshotId: SnapshotId; readonly position: number }
  /** The incoming snapshot is complete and durable. `named` is the last voters record before its end. */
  | {
      readonly type: 'snapshot-complete'
      readonly snapshotId: SnapshotId
      readonly named: NamedQuorum | undefined
    }
  /** The incoming snapshot was corrupt or could not be stored, and is discarded. */
  | { readonly type: 'snapshot-refused'; readonly snapshotId: SnapshotId }
  /** This node took a snapshot, which is durable. */
  | {
      readonly type: 'snapshot-made'
      readonly snapshotId: SnapshotId
      /** The oldest retained snapshot, at which the log starts from now on. @default the start does not move */
      readonly oldest?: SnapshotId | undefined
      /** Followers must receive the whole retained log, and so the oldest snapshot. @default false */
      readonly retainsLog?: boolean
    }
  /** To the leader only. */
  | { readonly type: 'propose'; readonly payload: NewPayload }
  /** A linearizable read on this node, which leads: a `read-index` or `read-failed` effect with the same id follows. */
  | { readonly type: 'read'; readonly readId: number }
  /** To the leader only: transfer leadership to another voter. */
  | { readonly type: 'transfer'; readonly to: NodeId }
  /** To the leader only: add or remove a voter. A `voter-change` effect with the same id eventually follows. */
  | ({ readonly type: 'change-voters' } & VoterChangeRequest)
  /** The caller cancelled this change. It is dropped unless its record is already appended. */
  | { readonly type: 'cancel-voter-change'; readonly changeId: number }
  /** Whether this node could serve if it led. One that could not starts its election after the others. */
  | { readonly type: 'fitness'; readonly isFit: boolean }
  /** Resign, if this node is the leader. */
  | { readonly type: 'resign' }

/** A requested change of the voter set. */
export interface VoterChangeRequest {
  readonly changeId: number
  readonly kind: 'add' | 'remove'
  readonly voter: NamedVoter
  /** Milliseconds within which the change must be appended; otherwise nothing changes. */
  readonly timeoutMs: number
  /** Refuses a removal unless a majority of the remaining voters fetches within the fetch timeout. @default false */
  readonly needsMajority?: boolean
}

/**
 * The driver has answered a `reply-batches` effect whose response has a `stream`, and `response` is what it sent. Only a driver that
 * sets `pipelinesFetches` has this event. It is not an {@link Event}, so that a switch over those stays exhaustive.
 */
export interface BatchesSent {
  readonly type: 'batches-sent'
  readonly requestId: number
  readonly response: FetchResponse
}
