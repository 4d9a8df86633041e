import type { Batch, Epoch, Offset } from './batch.ts'

/** The state that a node must persist beside its log. */
export interface HardState {
  /** The node's current epoch (Raft §5.1, KIP-853). */
  readonly epoch: Epoch
  /** The candidate voted for in `epoch`; absent if the node has not voted. */
  readonly vote?: Vote
  /** The quorum that the node permanently belongs to; absent until it is known. 1 to 64 characters. */
  readonly quorumId?: string
  /** Everything before it was known to be committed when this was written. @default 0 */
  readonly highWatermark?: Offset
}

/** A vote names a candidate and its directory, so that a replaced disk counts as a different voter. */
export interface Vote {
  readonly id: number
  readonly directoryId: string
}

/** An epoch and the offset of the first batch that carries it. */
export interface EpochStart {
  readonly epoch: Epoch
  readonly startOffset: Offset
}

/** One atomic change of a log: it truncates, then appends the batches, then replaces the hard state. */
export interface LogWrite {
  /** The end offset to truncate to. It must be a batch boundary between the log's start and its end. */
  readonly truncateTo?: Offset
  /** Contiguous batches; the first starts at the end of the log as it is after `truncateTo`. */
  readonly batches?: readonly Batch[]
  readonly hardState?: HardState
  /**
   * The caller will not change the payloads again, so an in-memory log need not copy them.
   * @default false
   */
  readonly givesPayloads?: boolean
}

/**
 * The storage interface that consensus requires. `openLog` and `openMemoryLog` implement it.
 *
 * The getters describe the *durable* state. They change only when a write resolves.
 */
export interface RaftLog {
  /** Offset of the first record that is still in the log; equals `endOffset` while the log is empty. */
  readonly startOffset: Offset
  /** Offset that the next durable record will get. */
  readonly endOffset: Offset
  /** Every epoch that has a batch in the log, ascending. */
  readonly epochs: readonly EpochStart[]
  /** `undefined` until the first write that carried one. */
  readonly hardState: HardState | undefined
  /**
   * Set it to `write` if that function accepts an abstention: a vote for node 2^31 − 1, and then another vote or none in the same epoch.
   * A voter that may have lost its disk stores one until it has caught up, so that it starts no election after a restart.
   * Raft only compares the two functions, so a wrapper or a bound copy of `write` does not inherit the declaration.
   * Built-in logs have a getter: override it, or use `Object.defineProperty`.
   */
  readonly abstentionWrite?: RaftLog['write']

  /**
   * Performs one change atomically.
   *
   * The caller may reuse its arguments when the call returns, unless it set `givesPayloads`. Writes take effect in call order,
   * and concurrent writes share a sync. If one fails, the log closes for writing and all later ones reject; their outcome is
   * unknown until the log is reopened.
   *
   * @returns when the change is durable
   * @throws LOG_CLOSED, LOG_FAILED (outcome unknown), LOG_BATCH_INVALID or LOG_BATCH_TOO_LARGE (nothing written),
   *   LOG_OFFSET_OUT_OF_RANGE (a gap, or a truncation outside the log; nothing written)
   */
  write(write: LogWrite): Promise<void>

  /**
   * Reads whole batches in order, beginning with the one that holds `from`.
   *
   * Stops before the batch that would take the sum of payload bytes over `maxBytes`, but returns at least one batch
   * if there is one. `from === endOffset` gives an empty array. Every batch's checksum is verified.
   *
   * @throws LOG_OFFSET_OUT_OF_RANGE, LOG_CORRUPT, LOG_CLOSED
   */
  read(from: Offset, options?: { readonly maxBytes?: number }): Promise<readonly Batch[]>

  /**
   * Deletes every segment that ends at or before `offset`; at the log's end offset, all of them. The change is atomic and
   * durable, and the space is reclaimed later. Segments are deleted whole, so the log may still start before `offset`.
   *
   * @returns the new start offset
   * @throws LOG_OFFSET_OUT_OF_RANGE (after the end of the log; nothing changed), LOG_CLOSED, LOG_FAILED
   */
  deleteBefore(offset: Offset): Promise<Offset>

  /**
   * Discards every batch and continues, empty, at `offset`, with `epoch` as the last epoch. A follower calls it when it
   * installs a snapshot. The hard state is unchanged. Atomic and durable.
   *
   * @throws LOG_OFFSET_OUT_OF_RANGE (before the end of the log: truncate first), LOG_BATCH_INVALID (an epoch below the log's
   *   last), LOG_CLOSED, LOG_FAILED
   */
  reset(offset: Offset, epoch: Epoch): Promise<void>

  /**
   * Resolves with the error once the log has closed for writing, also if its own background work has failed. Without this
   * method, an idle node finds that out at its next write. It never settles for a log that is closed in good order.
   */
  whenFailed?(): Promise<Error>

  /** Waits for the writes in flight, then releases the storage. Idempotent. */
  close(): Promise<void>
}
