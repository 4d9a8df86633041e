import { type Batch, type EpochStart, nextOffset, type Offset } from '@quorate/base'
import { none, pushed } from '../../lists.ts'
import { batchIndex, payloadBytes } from '../batch-list.ts'
import { type ByteString, toByteString } from './byte-string.ts'
import type { SegmentId } from './layout.ts'

/** A range of a log in a pair of files. Files only grow; anything beyond their recorded lengths is not trusted. */
export interface Segment extends SegmentId {
  endOffset: Offset
  logBytes: number
  sideBytes: number
  maxTimestampMs: number
  /** Batch boundaries at regular distances, each with the bytes of both files before it. */
  marks: readonly (readonly [offset: Offset, bytes: number])[]
  /** The files hold more than the batches before `endOffset`. Nothing is appended to them, and they are rewritten soon. */
  isTruncated: boolean
}

/** What the catalog stores of a log, apart from its checkpoint. */
export interface LogRecord {
  readonly id: number
  name: string
  /** The previous name, while the directory may still have it. */
  previousName: string | null
  /** The journal's sequence number of the last change. */
  sequence: number
  startOffset: Offset
  endOffset: Offset
  epochs: readonly EpochStart[]
  segments: Segment[]
  /** Wall-clock time since which the first segment holds deleted batches, or -1. */
  deletedSinceMs: number
  /** Acknowledged changes may be missing. Only a salvage clears it. */
  isDamaged: boolean
}

/** A log: its files, and the batches that are durable only in the journal. */
export interface LogState extends LogRecord {
  checkpoint: ByteString | undefined
  /** The batches after the last segment. */
  pending: readonly Batch[]
  pendingBytes: number
  /** Ascending. They take the place of the batches with the same offsets, until those segments are rewritten. */
  replacements: readonly Batch[]
}

/** The kinds of change, with their numbers in the journal. */
export const Kind = {
  create: 1,
  write: 2,
  start: 3,
  reset: 4,
  replace: 5,
  rename: 6,
  renamed: 7,
  delete: 8,
} as const

/** One atomic change of a log. */
export interface Change {
  readonly kind: (typeof Kind)[keyof typeof Kind]
  readonly id: number
  /** For `create` and `rename`. */
  readonly name?: string | undefined
  /** For `start` and `reset`, and for a `write` that truncates. */
  readonly offset?: Offset | undefined
  readonly batches: readonly Batch[]
  readonly checkpoint?: Uint8Array | undefined
  /** Not stored: see `PartitionWrite`. */
  readonly usesReserve?: boolean | undefined
}

/** When a change became durable. */
export interface Stamp {
  readonly sequence: number
  readonly wallTimeMs: number
}

export function emptyRecord(id: number, name: string): LogRecord {
  const contents = { startOffset: 0, endOffset: 0, epochs: [], segments: [], deletedSinceMs: -1 }
  return { id, name, previousName: null, sequence: 0, ...contents, isDamaged: false }
}

/** A log for a directory that was copied here, or whose record was lost. A new log of that name must not overwrite it. */
export function foundLog(id: number, name: string): LogState {
  return stateOf({ ...emptyRecord(id, name), isDamaged: true })
}

/** Whether a log was found, and no change has been made to it since. */
export function isForeign({ sequence }: LogRecord): boolean {
  return sequence === 0
}

export function stateOf(record: LogRecord, checkpoint?: ByteString): LogState {
  // A spread with further fields would give each log a hidden class of its own, which is larger than the log.
  const {
    id,
    name,
    previousName,
    sequence,
    startOffset,
    endOffset,
    epochs,
    segments,
    deletedSinceMs,
    isDamaged,
  } = record
  return {
    id,
    name,
    previousName,
    sequence,
    startOffset,
    endOffset,
    epochs,
    segments,
    deletedSinceMs,
    isDamaged,
    checkpoint,
    pending: none,
    pendingBytes: 0,
    replacements: none,
  }
}

/**
 * Applies a change. It reads no file, so the journal can be replayed after the files that it deletes are gone.
 *
 * @returns the segments that the log no longer needs
 */
export function applyChange(state: LogState, change: Change, { sequence, wallTimeMs }: Stamp): Segment[] {
  const { kind, offset, batches } = change
  state.sequence = sequence
  state.checkpoint = toByteString(change.checkpoint) ?? state.checkpoint
  switch (kind) {
    case Kind.write: {
      const dropped = offset === undefined ? [] : truncate(state, offset)
      append(state, batches)
      return dropped
    }
    case Kind.start:
      return advanceStart(state, offset!, wallTimeMs)
    case Kind.reset:
    case Kind.delete:
      return reset(state, offset ?? 0)
    case Kind.replace: {
      const from = batchIndex(state.replacements, batches[0]!.baseOffset)
      const to = batchIndex(state.replacements, nextOffset(batches.at(-1)!))
      state.replacements = [...state.replacements.slice(0, from), ...batches, ...state.replacements.slice(to)]
      return []
    }
    case Kind.rename:
      Object.assign(state, { name: change.name, previousName: state.name })
      return []
    default:
      state.previousName = null
      return []
  }
}

function append(state: LogState, batches: readonly Batch[]): void {
  for (const batch of batches) {
    if (state.epochs.at(-1)?.epoch !== batch.epoch)
      state.epochs = state.epochs.concat({ epoch: batch.epoch, startOffset: batch.baseOffset })
    state.pending = pushed(state.pending, batch)
    state.pendingBytes += batch.payload.length
    state.endOffset = nextOffset(batch)
  }
}

function truncate(state: LogState, offset: Offset): Segment[] {
  if (offset <= state.startOffset) return reset(state, offset)
  state.endOffset = offset
  state.epochs = state.epochs.filter(({ startOffset }) => startOffset < offset)
  state.pending = state.pending.slice(0, batchIndex(state.pending, offset))
  state.pendingBytes = payloadBytes(state.pending)
  state.replacements = state.replacements.slice(0, batchIndex(state.replacements, offset))
  const dropped = state.segments.splice(
    state.segments.findLastIndex(({ baseOffset }) => baseOffset < offset) + 1,
  )
  const last = state.segments.at(-1)
  if (last !== undefined && last.endOffset > offset)
    Object.assign(last, { endOffset: offset, isTruncated: true })
  return dropped
}

function advanceStart(state: LogState, offset: Offset, wallTimeMs: number): Segment[] {
  state.startOffset = offset
  const first = state.epochs.findLastIndex(({ startOffset }) => startOffset <= offset)
  state.epochs = state.epochs.slice(Math.max(0, first))
  const deleted = state.pending.slice(0, batchIndex(state.pending, offset))
  if (deleted.length > 0) state.pending = state.pending.slice(deleted.length)
  state.pendingBytes -= payloadBytes(deleted)
  state.replacements = state.replacements.slice(batchIndex(state.replacements, offset))
  const dropped = state.segments.splice(0, segmentIndex(state.segments, offset))
  if ((state.segments[0]?.baseOffset ?? offset) >= offset) state.deletedSinceMs = -1
  else if (dropped.length > 0 || state.deletedSinceMs < 0) state.deletedSinceMs = wallTimeMs
  return dropped
}

function reset(state: LogState, offset: Offset): Segment[] {
  const batches = { pending: none, pendingBytes: 0, replacements: none }
  Object.assign(state, { startOffset: offset, endOffset: offset, epochs: [], deletedSinceMs: -1, ...batches })
  return state.segments.splice(0)
}

/** The index of the segment that holds `offset`, or of the first one after it. */
export function segmentIndex(segments: readonly Segment[], offset: Offset): number {
  let [low, high] = [0, segments.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (segments[middle]!.endOffset <= offset) low = middle + 1
    else high = middle
  }
  return low
}

export function segmentBytes({ logBytes, sideBytes }: Segment): number {
  return logBytes + sideBytes
}

/** The bytes of the first segment that are known to lie before the start offset. */
export function deletedBytes({ segments, startOffset }: LogState): number {
  return segments[0]?.marks.findLast(([offset]) => offset <= startOffset)?.[1] ?? 0
}

/** Implements `PartitionLog.offsetForSize` for a log of `sizeBytes`. */
export function offsetForSize(state: LogState, sizeBytes: number, wantedBytes: number): Offset {
  if (wantedBytes <= 0) return state.endOffset
  const { segments, startOffset, pending } = state
  // What a truncated segment still holds is unknown, so it does not count.
  const unknownBytes = segments.reduce((sum, one) => sum + (one.isTruncated ? segmentBytes(one) : 0), 0)
  let surplus = sizeBytes + deletedBytes(state) - unknownBytes - wantedBytes
  for (const segment of segments) {
    if (segment.isTruncated || segmentBytes(segment) > surplus) {
      const mark = segment.isTruncated ? undefined : segment.marks.findLast(([, bytes]) => bytes <= surplus)
      return Math.max(startOffset, mark?.[0] ?? segment.baseOffset)
    }
    surplus -= segmentBytes(segment)
  }
  return Math.max(startOffset, pending[0]?.baseOffset ?? startOffset)
}
