import type { Batch, EpochStart, Offset } from '@quorate/base'

/** One atomic change of a {@link PartitionLog}, applied in the order of these fields. */
export interface PartitionWrite {
  /** The new end offset: a batch boundary above the start offset. */
  readonly truncateTo?: Offset
  /** Contiguous batches that start at the end offset. The log may retain their payloads. */
  readonly batches?: readonly Batch[]
  readonly checkpoint?: Uint8Array
  /** The batches end transactions, which consumers wait for. A log that refuses other batches should take them if it can. */
  readonly usesReserve?: boolean
}

/**
 * The stored batches of one replica, or of its index of aborted transactions. Each payload is one Kafka record batch that ends where its `Batch` ends; `count` also
 * covers the offsets that compaction removed before it.
 *
 * A change is atomic and durable when its promise resolves, and the getters change only then. The broker makes one change at a
 * time. The code of a rejection says what has failed:
 *
 * - LOG_DISK_FULL: the change wrote nothing, and may succeed later.
 * - LOG_DAMAGED or LOG_CORRUPT: this log alone has lost data. The change wrote nothing. It can still be closed, renamed and deleted.
 * - Any other failure of a change stops the broker.
 */
export interface PartitionLog {
  readonly startOffset: Offset
  readonly endOffset: Offset
  /** The leader epochs that have a batch, ascending. */
  readonly epochs: readonly EpochStart[]
  readonly sizeBytes: number
  /** The checkpoint that was written last. Opaque to the log. */
  readonly checkpoint: Uint8Array | undefined

  write(change: PartitionWrite): Promise<void>
  /** Deletes the records before `offset`, which is below the end offset and may be inside a batch. */
  setStartOffset(offset: Offset): Promise<void>
  /** Deletes every batch and continues at any `offset`, with any epoch. */
  reset(offset: Offset, checkpoint: Uint8Array): Promise<void>
  /** Replaces a range of whole batches with others that cover the same offsets and epochs. */
  replace(batches: readonly Batch[]): Promise<void>

  /**
   * Reads verified batches, from the one that holds `from`, up to `maxBytes` of payload but at least one if there is any.
   *
   * @param isAnnounced - the caller announces its reads with `expectRead`, so the log need not guess the next one
   */
  read(from: Offset, maxBytes: number, isAnnounced?: boolean): Promise<readonly Batch[]>
  /** Announces a likely read, which the log may begin now. It never throws. @returns false if the storage has no room for more */
  expectRead?(from: Offset, maxBytes: number): boolean
  /** The offset of the first batch whose time is at or after `timestampMs`, or the start offset if that lies inside it. */
  offsetForTimestamp(timestampMs: number): Promise<Offset | undefined>
  /** A start offset that leaves at least `bytes` in the log, and not much more. */
  offsetForSize(bytes: number): Offset

  close(): Promise<void>
}

/** How much room a {@link PartitionStorage} has. */
export interface StorageSpace {
  /** The size of the disk, if it is known. */
  readonly totalBytes?: number
  readonly freeBytes: number
  /** What appends may take of `freeBytes`, if the storage keeps a reserve. @default freeBytes */
  readonly roomBytes?: number
  /** Whether appends are refused. */
  readonly isFull: boolean
}

/** The logs of one broker, by name. One broker uses it at a time. */
export interface PartitionStorage extends AsyncDisposable {
  names(): Promise<string[]>
  /** Opens a log, and creates it first if it does not exist. */
  open(name: string): Promise<PartitionLog>
  /** Deletes a log that exists and is closed. */
  delete(name: string): Promise<void>
  /** Renames a log that exists and is closed, atomically and durably. No log has the name `to`. */
  rename?(from: string, to: string): Promise<void>
  /** Measures the room for appends. */
  space?(): Promise<StorageSpace>
  /** Milliseconds since it was opened in which writes have waited for background work, such as a checkpoint. It never decreases. */
  readonly writeWaitMs?: number | undefined
  /** Whether a log that exists was only found, as a directory that an operator has copied there is. The broker does not delete it. */
  isForeign?(name: string): boolean
  /**
   * Present if the storage has discarded its last write, and cannot tell whether that was acknowledged. The broker calls `clear`
   * once it has recorded that. Until then, a restart must find the doubt again.
   */
  readonly doubt?:
    | {
        /**
         * The logs that the write may have changed, each with the end offset that it would have, if the write is known to have only
         * appended. Without it, the whole restart is unclean.
         */
        readonly logs?: ReadonlyMap<string, Offset | undefined> | undefined
        clear(): Promise<void>
      }
    | undefined
  /** Idempotent. */
  close(): Promise<void>
}
