import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { LogError } from '@quorate/log'
import { batchIndex, sliceBatches } from '../batch-list.ts'
import { type LogState, type Segment, segmentIndex } from './log-state.ts'
import type { SegmentFiles, Selection } from './segment-files.ts'

/** Reads a log from its replacements, its segments and its pending batches, while they change. */
export class LogReader {
  /** Incremented by each change after which an offset can have other contents. */
  rewinds = 0
  readonly #state: LogState
  readonly #files: SegmentFiles
  /** The time of the batch at the start offset, so that retention reads no file of an idle log. */
  #first:
    | { readonly segment: Segment; readonly startOffset: Offset; readonly timestampMs: number }
    | undefined

  constructor(state: LogState, files: SegmentFiles) {
    this.#state = state
    this.#files = files
  }

  /** Implements `PartitionLog.read`, for the batches before `to`. */
  async read(from: Offset, maxBytes: number, to = Infinity): Promise<Batch[]> {
    const { startOffset, endOffset, name } = this.#state
    if (!(from >= startOffset && from <= endOffset)) {
      const message = `offset ${from} is outside the range [${startOffset}, ${endOffset}] of log ${name}`
      throw new LogError('LOG_OFFSET_OUT_OF_RANGE', message, { offset: from, startOffset, endOffset })
    }
    const { rewinds } = this
    const batches: Batch[] = []
    for (
      let offset = from, room = maxBytes;
      offset < Math.min(to, endOffset) && (room > 0 || offset === from);
    ) {
      const part = await this.#readPart({ from: offset, to, maxBytes: room, wantsOne: offset === from })
      if (part === undefined || rewinds !== this.rewinds) return this.read(from, maxBytes, to)
      const before = offset
      for (const batch of part) {
        // Replacements need not be contiguous, and one that arrived during this read can overlap what was read.
        if (
          offset > from &&
          (batch.baseOffset !== offset || batch.baseOffset >= to || batch.payload.length > room)
        )
          break
        batches.push(batch)
        room -= batch.payload.length
        offset = nextOffset(batch)
      }
      if (offset === before) break
    }
    return batches
  }

  /** Implements `PartitionLog.offsetForTimestamp`. It reads only side files. Call it while the segments do not change. */
  async offsetForTimestamp(timestampMs: number): Promise<Offset | undefined> {
    const { segments, replacements, startOffset } = this.#state
    const first = replacements.length === 0 ? this.#first : undefined
    if (
      first?.startOffset === startOffset &&
      first.segment === segments[0] &&
      first.timestampMs >= timestampMs
    )
      return startOffset
    const isYoung = (batch: Omit<Batch, 'payload'>): boolean =>
      batch.timestampMs >= timestampMs && batch.baseOffset + batch.count > startOffset
    const isWanted = (batch: Omit<Batch, 'payload'>): boolean =>
      isYoung(batch) &&
      !(
        (replacements[batchIndex(replacements, batch.baseOffset)]?.baseOffset ?? Infinity) <= batch.baseOffset
      )
    const earliest = (batch: Omit<Batch, 'payload'> | undefined): Offset | undefined => {
      const offset = Math.min(
        batch?.baseOffset ?? Infinity,
        replacements.find(isYoung)?.baseOffset ?? Infinity,
      )
      return offset === Infinity ? undefined : Math.max(offset, startOffset)
    }
    for (const segment of segments) {
      if (segment.maxTimestampMs < timestampMs) continue
      const side = await this.#files.side(segment)
      for (let number = side.chunkAt(startOffset); number < side.chunkCount; number++) {
        const found =
          side.chunk(number).maxTimestampMs < timestampMs ? undefined : side.entries(number).find(isWanted)
        if (found === undefined || found.baseOffset >= segment.endOffset) continue
        if (found.baseOffset <= startOffset)
          this.#first = { segment, startOffset, timestampMs: found.timestampMs }
        return earliest(found)
      }
    }
    return earliest(this.#state.pending.find(isWanted))
  }

  /** Reads from one source. Returns `undefined` if a deletion or a rewrite has removed it meanwhile. */
  async #readPart(selection: Selection): Promise<readonly Batch[] | undefined> {
    const { segments, pending, replacements, startOffset } = this.#state
    const { from, maxBytes } = selection
    if (from < startOffset) return undefined
    const replacedFrom = replacements[batchIndex(replacements, from)]?.baseOffset ?? Infinity
    if (replacedFrom <= from) return sliceBatches(replacements, from, maxBytes)
    const segment = segments[segmentIndex(segments, from)]
    if (segment === undefined)
      return sliceBatches(pending, from, maxBytes).filter(({ baseOffset }) => baseOffset < replacedFrom)
    try {
      return await this.#files.read(segment, {
        ...selection,
        to: Math.min(selection.to, replacedFrom, segment.endOffset),
      })
    } catch (error) {
      if (this.#state.segments.includes(segment)) throw error
      return undefined
    }
  }
}
