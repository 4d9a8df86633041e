import { nextOffset } from '@quorate/base'
import type { Chunk } from '../format/chunk-codec.ts'
import { newEpochs } from '../format/epochs.ts'
import type { Address } from '../format/keys.ts'
import { clip, extend, overlay } from '../storage/extent.ts'
import type { Extent } from '../storage/extent.ts'
import { emptyTail } from '../storage/tail.ts'
import type { Tail } from '../storage/tail.ts'
import type { LogEntry } from './summary-codec.ts'

/** A log while its volume is being loaded. Segments are applied oldest first. */
export class RecoveredLog {
  /** Unknown until an entry was applied. */
  name: string | undefined
  tail: Tail = emptyTail
  run = 1
  /** May reach beyond the start and end of the log. */
  extents: Extent[] = []
  isDeleted = false
  home = -1
  checkpointHome = -1

  /** Applies an entry stored in `segment`. */
  applyEntry({ name, tail, run, extents }: LogEntry, segment: number): void {
    if (tail.checkpoint !== undefined) this.checkpointHome = segment
    this.name = name
    this.tail = { ...tail, checkpoint: tail.checkpoint ?? this.tail.checkpoint }
    this.run = run
    this.home = segment
    for (const extent of extents) overlay(this.extents, extent)
  }

  /**
   * Applies a chunk that was appended after the last entry.
   *
   * @returns whether it continues the log. If not, records were lost, and the log now ends with the chunk anyway.
   */
  applyChunk(chunk: Chunk, { segment, run }: Address): boolean {
    const { baseOffset, endOffset, batches, bytes, checksum } = chunk
    const { tail } = this
    if ((this.extents.at(-1)?.to ?? 0) > baseOffset) this.extents = clip(this.extents, 0, baseOffset)
    const last = this.extents.at(-1)
    const isInExtent = last?.segment === segment && last.run === run && last.storedTo === baseOffset
    const previous = chunk.bytesBefore > 0 && isInExtent ? this.extents.pop() : undefined
    const continues =
      baseOffset === tail.endOffset &&
      run === this.run &&
      chunk.previousChecksum === (previous?.checksum ?? 0)
    const group = chunk.beginsSegment ? baseOffset : (last?.group ?? baseOffset)
    const facts = {
      baseOffset,
      endOffset,
      bytes,
      checksum,
      firstTimestampMs: batches[0]!.timestampMs,
      maxTimestampMs: batches.reduce((max, { timestampMs }) => Math.max(max, timestampMs), 0),
      lastSequence: chunk.sequence + batches.length - 1,
    }
    this.extents.push(extend(previous, { segment, run, origin: segment, group }, facts))
    const begun = newEpochs(batches, tail.epochs.at(-1)?.epoch)
    const epochs = begun.length === 0 ? tail.epochs : [...tail.epochs, ...begun]
    const isFirstKnown = this.name === undefined && last === undefined
    const startOffset = isFirstKnown ? baseOffset : Math.min(tail.startOffset, baseOffset)
    this.tail = { ...tail, startOffset, endOffset: nextOffset(batches.at(-1)!), epochs }
    this.run = run
    return continues
  }
}

/** The logs of a volume that is being loaded, by id. */
export class RecoveredLogs extends Map<number, RecoveredLog> {
  /** The log with `id`, which is added if it is new. */
  of(id: number): RecoveredLog {
    return this.getOrInsertComputed(id, () => new RecoveredLog())
  }
}
