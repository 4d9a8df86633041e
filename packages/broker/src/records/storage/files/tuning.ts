const kibibyte = 1024
const mebibyte = 1024 * kibibyte
const minute = 60_000

/** The sizes (bytes) and times (milliseconds) of the file storage. Tests shrink them to reach every boundary. */
export const defaultTuning = {
  chunkBytes: 32 * kibibyte,
  /** Also the distance between the marks of a segment, and so the granularity of `retention.bytes`. */
  minSegmentBytes: 2 * mebibyte,
  maxSegmentBytes: 64 * mebibyte,
  /** A side file is read whole, so it ends its segment at this size. */
  maxSideBytes: 512 * kibibyte,
  /** The most that is written to a segment at a time. A log that has this much pending does not wait for a tick. */
  flushBytes: mebibyte,
  /** Above it, the oldest pending batches are written at once. Appends wait at twice this much more. */
  maxPendingBytes: 16 * mebibyte,
  /** That limit rises by this much for each log with pending batches, up to nine times its size, which holds a file of the journal. */
  pendingBytesPerLog: 12 * kibibyte,
  maxReplacementBytes: 16 * mebibyte,
  journalStepBytes: mebibyte,
  /** A file of the journal ends here if few logs have changed. */
  maxJournalFileBytes: 64 * mebibyte,
  /** It continues by this much for each log of the running checkpoint or the next, up to twice its size. */
  journalBytesPerLog: 8 * kibibyte,
  /** The catalog is rewritten when it exceeds this and twice its contents. */
  minCatalogBytes: 256 * kibibyte,
  maxOpenFiles: 256,
  maxCachedSideBytes: 8 * mebibyte,
  tickMs: 1_000,
  /** The least time between two writes of the witness. */
  witnessMs: 10,
  /** How often a file of the journal is emptied and overwritten with zeros. */
  journalWipeMs: 5 * minute,
  /** How long a close checkpoints. The next start replays what is left. */
  closeMs: 10_000,
  /** How long deleted batches stay in a segment that is small and mostly deleted. */
  cheapTrimMs: minute,
  /** How long they stay in any other. */
  trimMs: 360 * minute,
}

export type Tuning = Readonly<typeof defaultTuning>

/**
 * How many of `count` logs are written or synced at once. A few logs can have much data each, and two of them leave threads for the
 * journal and for reads. Thousands have little each, and their calls cost a third of the CPU time if the threads do not sleep in between.
 */
export function logsAtOnce(count: number): number {
  return Math.max(2, Math.min(32, Math.floor(count / 64)))
}
