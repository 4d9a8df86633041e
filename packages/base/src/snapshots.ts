import type { Epoch, Offset } from './batch.ts'

/** Identifies a snapshot, which covers every record before `endOffset`. The last of them has `epoch`. */
export interface SnapshotId {
  readonly endOffset: Offset
  readonly epoch: Epoch
}

/** The header fields of a new snapshot. */
export interface NewSnapshot extends SnapshotId {
  /** The time of the last record that it covers, in milliseconds since 1970. */
  readonly timestampMs: number
}

/** A complete snapshot. */
export interface SnapshotInfo extends NewSnapshot {
  /** Bytes of its body. */
  readonly bytes: number
  /** CRC32C over header and body: equal wherever the same state was stored for the same id and time. */
  readonly checksum: number
}

/** A snapshot being written. It is not visible until `finish` resolves. */
export interface SnapshotWriter extends AsyncDisposable {
  /** Bytes of the body written so far, which is where a transfer resumes. */
  readonly bytes: number

  /**
   * Appends `bytes` to the body. The caller may reuse them when the call returns.
   *
   * @throws LOG_SNAPSHOT_TOO_LARGE or LOG_IO, which discard the snapshot; LOG_CLOSED; LOG_QUEUE_FULL if the previous call has
   *   not resolved
   */
  write(bytes: Uint8Array): Promise<void>

  /**
   * Completes the snapshot: writes the footer, syncs the file, renames it and syncs the directory. After a crash it is complete
   * or absent.
   *
   * @param expected the size and checksum to verify, for a snapshot copied from another node
   * @throws LOG_SNAPSHOT_CORRUPT (verification failed) or LOG_IO (it may still be complete after reopening), which discard the
   *   snapshot; LOG_CLOSED, LOG_QUEUE_FULL
   */
  finish(expected?: { readonly bytes: number; readonly checksum: number }): Promise<SnapshotInfo>

  /** Discards an unfinished snapshot. Idempotent. */
  close(): Promise<void>
}

/** Where to read the body of a snapshot, and how much. */
export interface SnapshotReadOptions {
  /** Position in the body. @default 0 */
  readonly position?: number
  /** @default 1 MiB */
  readonly maxBytes?: number
}

/**
 * The snapshots of one log. Several may be read and written concurrently.
 *
 * Reads verify each block, so corrupt bytes are never returned.
 */
export interface Snapshots extends AsyncDisposable {
  /** Every complete snapshot, in order of end offset and then epoch. */
  readonly all: readonly SnapshotInfo[]
  /** The last element of `all`. */
  readonly latest: SnapshotInfo | undefined
  /** Names of snapshot files that are torn or damaged. They are not deleted. */
  readonly damaged: readonly string[]

  /**
   * Begins a snapshot.
   *
   * @throws LOG_SNAPSHOT_EXISTS (complete or being written), LOG_IO, LOG_CLOSED, TypeError for fields out of range
   */
  create(snapshot: NewSnapshot): Promise<SnapshotWriter>

  /**
   * Reads at most `maxBytes` of the body; fewer at its end, and none after it.
   *
   * @throws LOG_SNAPSHOT_NOT_FOUND, LOG_SNAPSHOT_CORRUPT, LOG_POSITION_OUT_OF_RANGE, LOG_IO, LOG_CLOSED
   */
  read(id: SnapshotId, options?: SnapshotReadOptions): Promise<Uint8Array>

  /**
   * Yields the whole body in pieces. It throws after the last piece if the body fails its checksum.
   *
   * @throws what `read` throws, or the signal's reason
   */
  contents(id: SnapshotId, options?: { readonly signal?: AbortSignal }): AsyncIterable<Uint8Array>

  /**
   * Deletes a snapshot, or the damaged file that has its name; resolves when that is on disk. A read that began before
   * may still succeed.
   *
   * @throws LOG_SNAPSHOT_NOT_FOUND, LOG_IO (it may be back when the store is opened again), LOG_CLOSED
   */
  delete(id: SnapshotId): Promise<void>

  /** Waits for the calls in flight, and discards unfinished snapshots. Idempotent. */
  close(): Promise<void>
}
