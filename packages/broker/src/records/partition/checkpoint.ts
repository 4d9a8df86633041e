import type { Offset } from '@quorate/base'
import { LogError } from '@quorate/log'
import { int16, int32, int64, struct, structs } from '@quorate/kafka-protocol/internal'
import type { ProducerSnapshot } from './producer-entry.ts'
import { noProducers } from './producer-states.ts'
import type { Abort } from './transactions.ts'

/** How far compaction has got. Times are wall-clock milliseconds, or -1 for none. */
export interface CleanerState {
  /** Below it, each key has at most one record. */
  readonly cleanOffset: Offset
  /** The size of that part. */
  readonly cleanBytes: number
  /** When records above `cleanOffset` were first seen. */
  readonly dirtySinceMs: number
  /** The tombstones below this offset were compacted at or before `tombstonesSinceMs`. */
  readonly tombstoneOffset: Offset
  readonly tombstonesSinceMs: number
  /** No replica has a transactional batch below this offset, so the markers there are dropped. */
  readonly markerOffset: Offset
}

/** The state of a log that was never compacted. */
export const neverCleaned: CleanerState = {
  cleanOffset: 0,
  cleanBytes: 0,
  dirtySinceMs: -1,
  tombstoneOffset: 0,
  tombstonesSinceMs: -1,
  markerOffset: 0,
}

/** What a replica stores beside its batches. */
export interface Checkpoint extends ProducerSnapshot {
  /** The producer state covers the batches before this offset. Later ones are replayed when the log is loaded. */
  readonly offset: Offset
  readonly highWatermark: Offset
  readonly cleaner: CleanerState
}

/** The format of producers, in checkpoints and on the wire. Transactions exist from `version` of the enclosing format. */
export function producerFields(version: number) {
  return {
    producers: structs({
      producerId: int64,
      updatedMs: int64,
      batches: structs({
        producerEpoch: int16,
        baseSequence: int32,
        baseOffset: int64,
        lastOffsetDelta: int32,
        maxTimestamp: int64,
      }),
      markers: structs({
        producerEpoch: int16,
        coordinatorEpoch: int32,
        offset: int64,
        timestamp: int64,
      }).since(version),
    }),
    transactions: structs({
      producerId: int64,
      producerEpoch: int16,
      firstOffset: int64,
      startedMs: int64,
      markerOffset: int64,
    }).since(version),
  }
}

const aborts = structs({ producerId: int64, firstOffset: int64, markerOffset: int64, stableOffset: int64 })

const format = struct({
  version: int16,
  offset: int64,
  highWatermark: int64,
  cleaner: struct({
    cleanOffset: int64,
    cleanBytes: int64,
    dirtySinceMs: int64,
    tombstoneOffset: int64,
    tombstonesSinceMs: int64,
    markerOffset: int64.since(2),
  }),
  ...producerFields(2),
  aborts: aborts.since(2),
  indexedOffset: int64.since(2),
  markerEndOffset: int64.since(2),
})

const page = struct({ version: int16, aborts })
const dialect = (version: number) => ({ version, isFlexible: false })

/** A partition that never had a transaction keeps version 1. */
export function encodeCheckpoint(checkpoint: Checkpoint): Uint8Array {
  const { producers, transactions, markerEndOffset } = checkpoint
  const isPlain =
    markerEndOffset + transactions.length === 0 && producers.every(({ markers }) => markers.length === 0)
  const version = isPlain ? 1 : 2
  return format.encode({ ...checkpoint, version }, dialect(version))
}

/** @throws Error if the checkpoint is malformed or of a newer version */
export function decodeCheckpoint(bytes: Uint8Array | undefined): Checkpoint {
  if (bytes === undefined) return { ...noProducers, offset: 0, highWatermark: 0, cleaner: neverCleaned }
  const version = int16.decode(bytes, dialect(1))
  if (version === 1 || version === 2) return format.decode(bytes, dialect(version))
  throw new Error(`the checkpoint has version ${version}, but this release reads up to version 2`)
}

/** The offset that a log had reached when it got its checkpoint. */
export function usedOffset({ offset, highWatermark }: Checkpoint): Offset {
  return Math.max(offset, highWatermark)
}

/** @throws LOG_DAMAGED if a log ends before its checkpoint. It would reuse offsets, below its own high watermark */
export function requireReach(
  name: string,
  { endOffset }: { readonly endOffset: Offset },
  checkpoint: Checkpoint,
): void {
  const used = usedOffset(checkpoint)
  if (used > endOffset)
    throw new LogError('LOG_DAMAGED', `log ${name} ends at offset ${endOffset}, but had reached ${used}`, {
      name,
    })
}

/** Encodes a page of the abort index. */
export function encodeAborts(listed: readonly Abort[]): Uint8Array {
  return page.encode({ version: 1, aborts: listed }, dialect(1))
}

/** @returns `undefined` for a page of another version */
export function decodeAborts(bytes: Uint8Array): readonly Abort[] | undefined {
  return int16.decode(bytes, dialect(1)) === 1 ? page.decode(bytes, dialect(1)).aborts : undefined
}
