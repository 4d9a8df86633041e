import type { Offset } from '@quorate/base'

/** Where the chunks of an extent are stored, and what they belong to. */
export interface ExtentPlace {
  /** The storage segment and run in the keys of its chunks. */
  readonly segment: number
  readonly run: number
  /** The storage segment that its batches were first written to. Moving the extent does not change it. */
  readonly origin: number
  /** Neighbouring extents with the same group form one entry of `Log.segments`. */
  readonly group: Offset
}

/** Consecutive chunks of one log in one storage segment: the unit of the in-memory index. */
export interface Extent extends ExtentPlace {
  /** The offsets that are still part of the log. */
  readonly from: Offset
  readonly to: Offset
  /** The offsets of the stored chunks, and the base offset of the last chunk. */
  readonly storedFrom: Offset
  readonly storedTo: Offset
  readonly lastBase: Offset
  /** `bytes` and `maxTimestampMs` describe the batches from `storedFrom` to here. Below `storedTo` after a truncation. */
  readonly measuredTo: Offset
  readonly bytes: number
  readonly chunks: number
  readonly firstTimestampMs: number
  readonly maxTimestampMs: number
  /** Checksum and sequence number of the last stored batch. */
  readonly checksum: number
  readonly lastSequence: number
  /** A truncation changed the measurements after the extent's own summary may have been written. */
  readonly isTruncated: boolean
}

/** What a chunk adds to its extent. */
export interface ChunkFacts {
  readonly baseOffset: Offset
  readonly endOffset: Offset
  readonly bytes: number
  readonly firstTimestampMs: number
  readonly maxTimestampMs: number
  readonly checksum: number
  readonly lastSequence: number
}

/** `previous` with one more chunk, or a new extent at `place`. */
export function extend(previous: Extent | undefined, place: ExtentPlace, chunk: ChunkFacts): Extent {
  return {
    segment: place.segment,
    run: place.run,
    origin: place.origin,
    group: place.group,
    from: previous?.from ?? chunk.baseOffset,
    to: chunk.endOffset,
    storedFrom: previous?.storedFrom ?? chunk.baseOffset,
    storedTo: chunk.endOffset,
    lastBase: chunk.baseOffset,
    measuredTo: chunk.endOffset,
    bytes: (previous?.bytes ?? 0) + chunk.bytes,
    chunks: (previous?.chunks ?? 0) + 1,
    firstTimestampMs: previous?.firstTimestampMs ?? chunk.firstTimestampMs,
    maxTimestampMs: Math.max(previous?.maxTimestampMs ?? 0, chunk.maxTimestampMs),
    checksum: chunk.checksum,
    lastSequence: chunk.lastSequence,
    isTruncated: false,
  }
}

/** The share of an extent's measured offsets that is still part of the log. */
export function liveShare({ from, to, storedFrom, measuredTo }: Extent): number {
  return (to - from) / (measuredTo - storedFrom)
}

/** Whether every batch that was stored in the extent is still part of the log. */
export function isWhole({ from, to, storedFrom, storedTo, isTruncated }: Extent): boolean {
  return from === storedFrom && to === storedTo && !isTruncated
}

/** Exact for a whole or truncated extent; otherwise estimated from the offsets. */
export function liveBytes(extent: Extent): number {
  return Math.ceil(extent.bytes * liveShare(extent))
}

/** The parts of `extents` between two offsets. */
export function clip(extents: readonly Extent[], from: Offset, to: Offset): Extent[] {
  const clipped: Extent[] = []
  for (const extent of extents) {
    const [low, high] = [Math.max(extent.from, from), Math.min(extent.to, to)]
    if (low >= high) continue
    clipped.push(low === extent.from && high === extent.to ? extent : { ...extent, from: low, to: high })
  }
  return clipped
}

/** Index of the first of the ascending `extents` that ends after `offset`. */
export function indexAfter(extents: readonly Extent[], offset: Offset): number {
  let [low, high] = [0, extents.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (extents[middle]!.to <= offset) low = middle + 1
    else high = middle
  }
  return low
}

/** Inserts `added` into the ascending `extents`, in place. It hides whatever held its offsets before. */
export function overlay(extents: Extent[], added: Extent): void {
  const first = indexAfter(extents, added.from)
  let end = first
  while (end < extents.length && extents[end]!.from < added.to) end += 1
  const hidden = extents.slice(first, end)
  extents.splice(
    first,
    end - first,
    ...clip(hidden, 0, added.from),
    added,
    ...clip(hidden, added.to, Infinity),
  )
}
