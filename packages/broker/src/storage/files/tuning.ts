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
  /** Above it, the oldest pending batches are written at once. Appends wait at three times as much. */
  maxPendingBytes: 16 * mebibyte,
  maxReplacementBytes: 16 * mebibyte,
  journalStepBytes: mebibyte,
  maxJournalFileBytes: 64 * mebibyte,
  /** The catalog is rewritten when it exceeds this and twice its contents. */
  minCatalogBytes: 256 * kibibyte,
  maxOpenFiles: 256,
  maxCachedSideBytes: 8 * mebibyte,
  tickMs: 1_000,
  /** The least time between two writes of the witness. */
  witnessMs: 10,
  /** How often a file of the journal is emptied and overwritten with zeros. */
  journalWipeMs: 5 * minute,
  /** How long deleted batches stay in a segment that is small and mostly deleted. */
  cheapTrimMs: minute,
  /** How long they stay in any other. */
  trimMs: 360 * minute,
}

export type Tuning = Readonly<typeof defaultTuning>
