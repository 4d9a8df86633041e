import type { Asker } from '../protocol/asker.ts'
import type { Change, ChangesOptions } from '../node/watch/change.ts'
import type { Attempt, Execute } from '../state-machine/commands/execute.ts'
import type { Definition, Image, Uses } from '../schema/definition/parts.ts'
import type { Consuming } from '../features/consumers/client/consumer.ts'
import type { EventStreams } from '../client/events/event-streams.ts'
import type { Projection, RunningProjection } from '../features/projections/projection.ts'
import type { ChangeReader, Following } from '../node/watch/following.ts'
import type { HistoryOptions, PastRecord } from '../node/watch/history.ts'
import type { Members } from '../protocol/members.ts'
import type { StoreStatus } from '../protocol/status.ts'

/** One open node of a store. */
export interface Store<D extends Definition> extends EventStreams<D>, Consuming<D>, AsyncDisposable {
  /** The latest committed image on this node. It is immutable and consistent, and may be stale: see `barrier`. */
  readonly image: Image<D>
  /** The position of `image` in the log. It rises by one for each record, and equal images have equal offsets. */
  readonly offset: number
  /**
   * The offset at which the store resumed after its latest restore, recovery or `advanceStore`; 0 if there was none. A smaller
   * offset or revision that a client remembers may refer to writes that were lost.
   */
  readonly restoredAt: number
  /** The permanent history has every event after this offset; undefined while this node knows of no such history. */
  readonly historyStart: number | undefined

  /**
   * The commands, by name. A command runs once, on the leader, whichever node it is called on. The promise resolves with
   * its result when its writes are committed and in this node's image. If the image lags past the deadline, or the store
   * closes, the result of a committed command is returned without waiting for the image.
   *
   * The promise always settles within `commandTimeoutMs`.
   *
   * @throws the command's `Refusal`; STORE_INPUT_INVALID, STORE_COMMAND_UNKNOWN, STORE_COMMAND_FAILED, STORE_OVERLOADED,
   *   STORE_DISK_FULL, STORE_UPGRADE_PENDING, STORE_NO_LEADER, STORE_MOVED, STORE_CLOSED, STORE_FAILED: nothing was written;
   *   STORE_OUTCOME_UNKNOWN: it may have been executed. With `CallOptions` also STORE_CONDITION_FAILED,
   *   STORE_IDEMPOTENCY_MISMATCH, STORE_INDEX_PENDING and the errors of `events`: nothing was written
   */
  readonly execute: Execute<D>
  /** Like `execute`, but returns a refusal, with its type, instead of throwing it. */
  readonly attempt: Attempt<D>

  /**
   * The commands, authorized as if `asker` had called them. It is for servers that offer their own API on a store with
   * an `authorization`.
   *
   * @throws STORE_NOT_AUTHORIZED: the principal may not call the command, or this node may not forward for others; what
   *   `execute` throws
   */
  onBehalfOf(asker: Asker): Pick<Store<D>, 'execute' | 'attempt'>

  /**
   * The commands, as part of the caller's database transaction: their writes commit or roll back with it. For
   * PostgreSQL, `transaction` is the client that has begun it.
   *
   * They are executed on this node. Every other command waits until the transaction ends, so keep it short. Under
   * continuous load, a command may wait about a second for its turn.
   *
   * @throws STORE_TRANSACTION_UNSUPPORTED: the backend has no transactions
   */
  within(transaction: object): Pick<Store<D>, 'execute' | 'attempt'>

  /**
   * Iterates over committed changes at the reader's pace. The first has the whole image, unless it resumes from `after`.
   *
   * @throws the backend's error, if the reader is behind and the log cannot be read
   */
  changes(options?: ChangesOptions): AsyncIterable<Change<D>>

  /**
   * Delivers changes to `readers` in order: each gets a change after the previous reader has processed it or failed. A
   * slow reader gets what it missed merged into one change, or into several if it has to be read from the log.
   *
   * A reader that fails gets the change again later, and does not hold up the others. One that never settles blocks
   * those after it, which is logged after 10 seconds. Delivery ends when `signal` aborts, the result is closed, or the
   * store closes; the store does not wait for readers.
   *
   * @throws TypeError for a reader without a name or a `read` function, or for a duplicate name
   */
  follow(readers: readonly ChangeReader<D>[], options?: ChangesOptions): Following

  /**
   * Iterates over past records that are still in this node's log. `keepHistoryBytes` delays compaction. Records of types
   * that only a newer definition knows are skipped.
   *
   * @throws STORE_HISTORY_GONE: the records were compacted, and `details.offset` is the first `after` that works;
   *   STORE_CLOSED, STORE_FAILED; TypeError for an invalid offset
   */
  history(options?: HistoryOptions): AsyncIterable<PastRecord<D>>

  /**
   * Runs a projection on this node until it or the store is closed. It resumes from its checkpoint; a new or changed one is built
   * from the history in the background.
   *
   * @throws STORE_DEFINITION_INVALID, STORE_QUERY_INVALID, STORE_HISTORY_DISABLED, STORE_UPGRADE_PENDING, STORE_NO_LEADER,
   *   STORE_DIRECTORY_INVALID
   */
  project<Tables extends Uses>(projection: Projection<Tables>): Promise<RunningProjection<Tables>>

  /**
   * Makes the next read linearizable: afterwards `image` has every write that was acknowledged on any node before the
   * call. It writes nothing.
   *
   * @returns the offset of the image
   * @throws STORE_NO_LEADER after `commandTimeoutMs`; STORE_MOVED on the source of `moveStore`, whose image then has every write
   *   before the move; STORE_CLOSED, STORE_FAILED, or the signal's reason
   */
  barrier(options?: { readonly signal?: AbortSignal }): Promise<number>

  /**
   * Whether a majority of the voters may be running. False is certain: too many refuse connections. An unresponsive peer
   * is counted as alive. Commands wait for a leader either way; this is for callers that would rather fail at once.
   */
  hasQuorum(): Promise<boolean>

  /**
   * Lists and changes the members of the quorum.
   *
   * @throws STORE_MEMBERS_FIXED with a `log` backend, which has no members
   */
  readonly members: Members

  /**
   * Describes this node and lists its problems. It needs no leader, and also works after the node has failed. On a quorum it asks
   * the other members for their offsets, and waits up to a second for them.
   *
   * @throws STORE_CLOSED
   */
  status(): Promise<StoreStatus>

  /** Takes a snapshot and compacts the log, as the store also does automatically. @returns when it is durable */
  snapshot(): Promise<void>

  /**
   * Removes what was erased or deleted before the call from the files of every member, by copying the rest. It also drops the
   * results of all earlier commands: a retry is still not executed again, and gets its refusal without details, succeeds, or fails
   * with STORE_RESULT_PURGED if there was a result. `history()` starts
   * over. Commands go on meanwhile, and so does the purge if the call ends early.
   *
   * @returns when no member's files hold that data. On a log backend, other processes delete their old indexes on their own
   * @throws STORE_PURGE_INCOMPLETE: the nodes in `details.members` are away and all others are done, or the leader cannot copy the
   *   history; STORE_UPGRADE_PENDING, STORE_PURGE_UNSUPPORTED, STORE_NO_LEADER, STORE_MOVED, STORE_CLOSED, STORE_FAILED, or the signal's reason
   */
  purge(options?: { readonly signal?: AbortSignal }): Promise<void>

  /** Resolves with the cause if the store stops on a failure, such as a disk error. It never resolves after `close`. */
  readonly failed: Promise<Error>

  /** Releases the directory and connections. Pending calls reject with STORE_CLOSED or STORE_OUTCOME_UNKNOWN. Idempotent. */
  close(): Promise<void>
}
