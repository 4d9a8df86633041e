import { encodedBytes, nextOffset } from '@quorate/base'
import type { Batch, Offset } from '@quorate/base'
import { LogError } from '../errors.ts'
import { decodeBatches } from '../format/wire.ts'
import type { Segment, TimestampOffset } from '../log.ts'
import { BatchSelection } from '../reading/selection.ts'
import { damagedError } from '../recovery/damage.ts'
import { emptyTail } from '../storage/tail.ts'
import type { Tail } from '../storage/tail.ts'
import { insideBatch } from '../writing/trim.ts'

/**
 * The disk of an in-memory log, which holds what survives a crash. Pass it to `openMemoryLog` again to reopen the log.
 *
 * Created by {@link createMemoryStorage}. Its members are for the log's own use.
 */
export class MemoryStorage {
  /** Everything but the batches. */
  tail: Tail = emptyTail
  readonly #batches: Batch[] = []
  readonly #corrupt = new Set<Offset>()
  #misdirected: Offset | undefined
  #torn: Uint8Array | undefined
  #open = false

  /** Locks the storage and verifies its end, as opening a directory does. @throws LOG_LOCKED, LOG_DAMAGED */
  open(): void {
    if (this.#open) throw new LogError('LOG_LOCKED', 'the storage is already open')
    this.#discardTorn()
    const last = this.#batches.at(-1)
    if (last !== undefined && this.#corrupt.has(last.baseOffset)) throw damagedEnd(last.baseOffset)
    this.#open = true
  }

  /** Unlocks the storage. */
  release(): void {
    this.#open = false
  }

  /** Checks that `offset` is the start of the log or a batch boundary. @throws LOG_OFFSET_OUT_OF_RANGE */
  checkBoundary(offset: Offset, action: string): void {
    const following = this.#batches[this.#indexOf(offset)]
    if (offset !== this.tail.startOffset && following !== undefined && following.baseOffset !== offset)
      throw insideBatch(action, offset)
  }

  /** Replaces the batches between two batch boundaries with `batches`. */
  replace(from: Offset, to: Offset, batches: readonly Batch[]): void {
    const rest = this.#batches.splice(this.#indexOf(to))
    this.apply(from, batches, this.tail)
    for (const batch of rest) this.#batches.push(batch)
  }

  /** Truncates the log at `truncateTo`, if given, and appends `batches`. `after` is the resulting state. */
  apply(truncateTo: Offset | undefined, batches: readonly Batch[], after: Tail): void {
    if (truncateTo !== undefined) {
      for (const removed of this.#batches.splice(this.#indexOf(truncateTo)))
        this.#corrupt.delete(removed.baseOffset)
    }
    for (const batch of batches) this.#batches.push(batch)
    if (after.startOffset > this.tail.startOffset)
      for (const dropped of this.#batches.splice(0, this.#indexOf(after.startOffset)))
        this.#corrupt.delete(dropped.baseOffset)
    this.tail = after
  }

  /** The base offset of the batch that holds `offset`. An offset after the end is returned unchanged. */
  boundaryBefore(offset: Offset): Offset {
    return this.#batches[this.#indexOf(offset)]?.baseOffset ?? offset
  }

  /** The first batch with a time at or after `timestampMs`. */
  findTimestamp(timestampMs: number): TimestampOffset | undefined {
    const found = this.#batches.find((batch) => batch.timestampMs >= timestampMs)
    if (found === undefined) return undefined
    return { offset: Math.max(found.baseOffset, this.tail.startOffset), timestampMs: found.timestampMs }
  }

  /** The one segment that a log in memory has, unless it is empty. */
  segments(): readonly Segment[] {
    const [first] = this.#batches
    const last = this.#batches.at(-1)
    if (first === undefined || last === undefined) return []
    return [
      {
        baseOffset: this.tail.startOffset,
        endOffset: nextOffset(last),
        bytes: encodedBytes(this.#batches),
        firstTimestampMs: first.timestampMs,
        maxTimestampMs: this.#batches.reduce((max, { timestampMs }) => Math.max(max, timestampMs), 0),
        firstEpoch: first.epoch,
        lastEpoch: last.epoch,
      },
    ]
  }

  /** Simulates a torn write, which opening must detect and discard. */
  tear(bytes: Uint8Array): void {
    this.#torn = bytes
  }

  /** Damages the batch that holds `offset`. */
  corrupt(offset: Offset): void {
    const batch = this.#batches[this.#indexOf(offset)]
    if (batch !== undefined) this.#corrupt.add(batch.baseOffset)
  }

  /** Simulates a misdirected read: the next read of the batch that holds `offset` finds another batch. */
  misdirect(offset: Offset): void {
    this.#misdirected = this.#batches[this.#indexOf(offset)]?.baseOffset
  }

  /** Batches from the one that holds `from`; `from` is inside the log. @throws LOG_CORRUPT */
  read(from: Offset, maxBytes: number): readonly Batch[] {
    const selection = new BatchSelection(from, this.tail.endOffset, maxBytes)
    for (
      let index = this.#indexOf(from);
      selection.take(this.#batches.slice(index, index + 64));
      index += 64
    );
    if (this.#corrupt.size > 0) for (const batch of selection.batches) this.#verify(batch)
    if (this.#misdirected !== undefined) this.#verifyPlace(selection.batches)
    return selection.batches
  }

  /** Index of the batch that holds `offset`, or of the end. */
  #indexOf(offset: Offset): number {
    let low = 0
    let high = this.#batches.length
    while (low < high) {
      const middle = (low + high) >>> 1
      const batch = this.#batches[middle]
      if (batch !== undefined && nextOffset(batch) <= offset) low = middle + 1
      else high = middle
    }
    return low
  }

  #verify({ baseOffset }: Batch): void {
    if (this.#corrupt.has(baseOffset))
      throw new LogError('LOG_CORRUPT', `the batch at offset ${baseOffset} is damaged`, {
        offset: baseOffset,
      })
  }

  /** A batch carries its offset under its checksum, so a misplaced one is detected. */
  #verifyPlace(batches: readonly Batch[]): void {
    const offset = this.#misdirected
    if (!batches.some(({ baseOffset }) => baseOffset === offset)) return
    this.#misdirected = undefined
    throw new LogError('LOG_CORRUPT', `another batch was read in place of the one at offset ${offset}`, {
      offset,
    })
  }

  #discardTorn(): void {
    if (this.#torn === undefined) return
    const torn = this.#torn
    this.#torn = undefined
    try {
      decodeBatches(torn)
    } catch {
      return
    }
    throw new LogError('LOG_CORRUPT', 'a torn write was accepted as complete')
  }
}

/** A new, empty disk with an empty log on it. */
export function createMemoryStorage(): MemoryStorage {
  return new MemoryStorage()
}

function damagedEnd(offset: Offset): LogError {
  return damagedError('memory', [{ kind: 'log', offset, detail: `the batch at offset ${offset} is damaged` }])
}
