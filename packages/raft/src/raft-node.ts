import type { Offset, SnapshotInfo } from '@quorate/base'
import type { Attachments } from './attachments.ts'
import type { NamedVoter, NodeId } from './messages.ts'
import type { Leadership } from './ports.ts'
import type { Outcome, Proposal } from './proposal.ts'
import type { SessionId, SessionSequence } from './proposal.ts'
import type { RaftStatus, RoleChange } from './status.ts'

/** Options of `propose`. */
export interface ProposeOptions {
  /** How many records, and so offsets, the batch takes. @default 1 */
  readonly count?: number
  /** Wall-clock milliseconds the batch is stamped with. @default the clock's wall time */
  readonly timestampMs?: number
  /**
   * Makes the proposal idempotent: a repeated session id and sequence is appended once, and gets the first proposal's
   * position. Sequences start at 1 and are consecutive; at most 16 may be in flight.
   */
  readonly session?: SessionSequence
  /**
   * The proposal belongs to the same change as the previous one. A change that began while nothing was uncommitted may exceed
   * `maxUncommittedBytes`, as a single proposal may. Each proposal still commits on its own. @default false
   */
  readonly continues?: boolean
}

/** Options of `addVoter`. */
export interface ChangeVotersOptions {
  /**
   * Milliseconds within which the change must be appended, including the time for a new voter to catch up. @default
   * voterChangeTimeoutMs
   */
  readonly timeoutMs?: number
  /** Stops waiting. The change is dropped unless its record is already in the log. */
  readonly signal?: AbortSignal
}

/** Options of `removeVoter`. */
export interface RemoveVoterOptions extends ChangeVotersOptions {
  /** Removes the voter even if no majority of the others responds. Nothing is committed until one does. @default false */
  readonly force?: boolean
}

/** Options of `submit`. */
export interface SubmitOptions extends ProposeOptions {
  /** Stops waiting. The outcome is then unknown, and the proposal may still be committed. */
  readonly signal?: AbortSignal
}

/** A running Raft node. */
export interface RaftNode extends AsyncDisposable {
  readonly id: NodeId
  /** Messages between an observer and its leader, carried by fetches. */
  readonly attachments: Attachments
  /**
   * Appends `payload` as one batch of `count` records. Leader only. Returns immediately with the offsets that the batch
   * will have and a promise of its outcome. It is committed once the state machine receives a batch of this epoch at this
   * offset, and rejected once it receives a different one.
   *
   * @throws RAFT_NOT_LEADER (`details.leaderId` says who may be), RAFT_BATCH_TOO_LARGE, RAFT_OVERLOADED, RAFT_CLOSED,
   *   RAFT_FAILED; in a session also RAFT_SESSION_EXPIRED, RAFT_SEQUENCE_OUT_OF_ORDER; nothing is appended then
   */
  propose(payload: Uint8Array, options?: ProposeOptions): Proposal
  /**
   * Opens a session for idempotent proposals. Call it on the leader; the session is valid on later leaders too. It costs one
   * batch, and expires once `maxSessions` other sessions have been used after it.
   *
   * @returns its id
   * @throws if the batch is not known to be committed. A retry is safe, because an unused session is harmless
   */
  openSession(options?: { readonly signal?: AbortSignal }): Promise<SessionId>
  /**
   * Proposes `payload` and waits for the outcome. An error that `propose` would throw, or a signal that has already
   * aborted, is a rejection: this call appended nothing. A later abort makes the outcome unknown.
   */
  submit(payload: Uint8Array, options?: SubmitOptions): Promise<Outcome>
  /**
   * Prepares a linearizable read (Raft §6.4). Resolves once this node's state machine has applied everything that was
   * committed before the call. Concurrent reads share one round of messages, and nothing is written.
   *
   * @returns the offset that other nodes can wait for with `applied` to be as new
   * @throws RAFT_NOT_LEADER (no leader is known, or it changed: ask again), RAFT_LEADER_UNREACHABLE, RAFT_CLOSED,
   *   RAFT_FAILED, or the signal's reason
   */
  read(options?: { readonly signal?: AbortSignal }): Promise<Offset>
  /**
   * Resolves once the state machine has applied everything before `offset`.
   *
   * @throws RAFT_CLOSED, RAFT_FAILED, or the signal's reason
   */
  applied(offset: Offset, options?: { readonly signal?: AbortSignal }): Promise<void>
  /**
   * Transfers leadership to the voter `to`, or to the one with the longest log. Proposals are refused from the call on. This
   * node resigns once the target holds the whole committed log. If the target does not catch up within `electionTimeoutMs`,
   * this node stays leader and the call rejects. After the resignation, the other voters leave the target half of that time to
   * ask for their votes.
   *
   * @returns the new leader, which may differ from `to` if the target is down or takes longer
   * @throws RAFT_NOT_LEADER, RAFT_TRANSFER_FAILED (this node may still lead: see `leadership`), RAFT_CLOSED, RAFT_FAILED
   */
  transferLeadership(to?: NodeId): Promise<NodeId>
  /**
   * Takes a snapshot of the applied state and compacts the log up to the oldest retained snapshot. Works on any node and
   * affects only that node.
   *
   * @returns when that is durable: the snapshot, or the last one if nothing was applied since; `undefined` if nothing ever was
   * @throws RAFT_SNAPSHOTS_DISABLED, RAFT_CLOSED, RAFT_FAILED, LOG_SNAPSHOT_TOO_LARGE, LOG_IO, or what the state machine's
   *   iteration throws; there is no new snapshot then
   */
  snapshot(): Promise<SnapshotInfo | undefined>
  /**
   * Describes the applied position, with the voters and the sessions there, for `StateMachine.resume`. Call it in the same
   * synchronous step that captures the state. Inside `apply`, it includes all batches of that call, and with
   * `awaitsApply` it does so until that call resolves. It has about 100 bytes for each voter, and 25 to 400 for each session.
   *
   * @returns opaque text; `undefined` before the first batch, and while a snapshot is loaded
   */
  resumePoint(): string | undefined
  /**
   * Takes a snapshot, and deletes every snapshot that does not cover the applied batch at `offset`, even if it is being fetched. The
   * log is compacted up to the first one that does. It affects only this node.
   *
   * @returns the end offset of that snapshot; `undefined` if it is after `retainFrom`, and nothing was deleted: see `boundaries`
   * @throws what `snapshot` throws
   */
  compactThrough(offset: Offset): Promise<Offset | undefined>
  /**
   * Promotes an observer to voter (Raft §6, KIP-853). Leader only. The node must be running: the leader waits for it to
   * catch up, because the new voter counts as soon as the record is appended. Resolves when the record is committed. For
   * an existing voter only the endpoints are replaced, which fails with RAFT_DUPLICATE_VOTER until its first fetch has
   * made its directory known. To replace a disk, remove the voter with the old directory first.
   *
   * @throws RAFT_NOT_LEADER, RAFT_CHANGE_IN_PROGRESS, RAFT_DUPLICATE_VOTER, RAFT_TOO_MANY_VOTERS, RAFT_VOTER_BEHIND,
   *   RAFT_VOTER_UNLISTED, RAFT_CHANGE_TIMEOUT, RAFT_OPTIONS_INVALID: nothing was changed; RAFT_CHANGE_UNKNOWN, RAFT_CLOSED,
   *   RAFT_FAILED, or the signal's reason: look at `status().voters` of the leader
   */
  addVoter(voter: NamedVoter, options?: ChangeVotersOptions): Promise<void>
  /**
   * Demotes a voter to observer. Leader only. Resolves when the remaining voters have committed the record. A leader that
   * removes itself leads until then without counting itself, and then resigns. A removed node keeps following as an
   * observer.
   *
   * @throws RAFT_NOT_LEADER, RAFT_CHANGE_IN_PROGRESS, RAFT_VOTER_NOT_FOUND, RAFT_LAST_VOTER, RAFT_CHANGE_TIMEOUT,
   *   RAFT_QUORUM_AT_RISK (no majority of the remaining voters has fetched within `fetchTimeoutMs` of the call),
   *   RAFT_OPTIONS_INVALID: nothing was changed; RAFT_CHANGE_UNKNOWN, RAFT_CLOSED, RAFT_FAILED, or the signal's reason: look
   *   at `status().voters` of the leader
   */
  removeVoter(voter: NamedVoter, options?: RemoveVoterOptions): Promise<void>
  /** Resigns if this node is the leader. The followers elect another without waiting for a timeout. */
  resign(): void
  /**
   * Yields the current role, epoch and leader, then each change. A slow reader sees only the latest. Ends when the node
   * stops or the signal aborts. The role changes before the state machine has caught up: use `StateMachine.leadership` to
   * know that the state is complete.
   */
  roles(options?: { readonly signal?: AbortSignal }): AsyncIterable<RoleChange>
  status(): RaftStatus
  /** The leader, as far as this node knows. */
  readonly leadership: Leadership
  /** The offset the next proposal gets, while this node leads. */
  readonly nextOffset: Offset
  /** Resolves with the cause when the node stops after a failure. Never settles after `close`. */
  readonly failed: Promise<Error>
  /**
   * Stops the node. A leader resigns first and notifies the voters. It waits for no promise of the state machine. Close the log
   * afterwards. Idempotent.
   */
  close(): Promise<void>
}
