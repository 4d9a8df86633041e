import {
  type Batch,
  type EpochStart,
  type HardState,
  type LogWrite,
  nextOffset,
  type Offset,
  type RaftLog,
} from '@quorate/base'

/**
 * Returns an empty in-memory log whose operations complete immediately.
 *
 * Closing it does nothing, so a node can be reopened on it.
 */
export function memoryLog(): RaftLog {
  return new MemoryLog()
}

class MemoryLog implements RaftLog {
  startOffset: Offset = 0
  endOffset: Offset = 0
  epochs: readonly EpochStart[] = []
  hardState: HardState | undefined
  #batches: Batch[] = []

  get abstentionWrite(): RaftLog['write'] {
    return unwrappedWrite
  }

  async write({
    truncateTo = this.endOffset,
    batches = [],
    hardState = this.hardState,
  }: LogWrite): Promise<void> {
    const cutAt = this.#indexOf(truncateTo)
    const end = this.#batches[cutAt]?.baseOffset ?? this.endOffset
    if (truncateTo !== end || truncateTo < this.startOffset) throw outOfRange(truncateTo)
    let next = truncateTo
    for (const batch of batches) {
      if (batch.baseOffset !== next) throw outOfRange(batch.baseOffset)
      next = nextOffset(batch)
    }
    this.#batches.splice(cutAt)
    this.endOffset = truncateTo
    this.epochs = this.epochs.filter(({ startOffset }) => startOffset < truncateTo)
    for (const batch of batches) this.#append(batch)
    this.hardState = hardState
  }

  async read(from: Offset, { maxBytes = Infinity } = {}): Promise<readonly Batch[]> {
    if (from < this.startOffset || from > this.endOffset) throw outOfRange(from)
    const batches: Batch[] = []
    let bytes = 0
    for (let index = this.#indexOf(from); index < this.#batches.length; index += 1) {
      const batch = this.#batches[index] as Batch
      bytes += batch.payload.byteLength
      if (bytes > maxBytes && batches.length > 0) break
      batches.push(batch)
    }
    return batches
  }

  async deleteBefore(offset: Offset): Promise<Offset> {
    if (offset > this.endOffset) throw outOfRange(offset)
    this.#batches.splice(0, this.#indexOf(offset))
    this.startOffset = this.#batches[0]?.baseOffset ?? this.endOffset
    this.epochs = []
    for (const batch of this.#batches) this.#noteEpoch(batch)
    return this.startOffset
  }

  async reset(offset: Offset): Promise<void> {
    if (offset < this.endOffset) throw outOfRange(offset)
    this.#batches = []
    this.epochs = []
    this.startOffset = offset
    this.endOffset = offset
  }

  async close(): Promise<void> {
    // The contents stay, for the next node that is opened on it.
  }

  #append(batch: Batch): void {
    this.#noteEpoch(batch)
    this.#batches.push(batch)
    this.endOffset = nextOffset(batch)
  }

  #noteEpoch({ epoch, baseOffset: startOffset }: Batch): void {
    if (epoch !== this.epochs.at(-1)?.epoch) this.epochs = [...this.epochs, { epoch, startOffset }]
  }

  /** Index of the batch that holds `offset`, or of the end. */
  #indexOf(offset: Offset): number {
    let low = 0
    let high = this.#batches.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (nextOffset(this.#batches[middle] as Batch) <= offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

function outOfRange(offset: Offset): Error {
  const message = `offset ${offset} is outside the log, or is not a batch boundary`
  return Object.assign(new RangeError(message), { code: 'LOG_OFFSET_OUT_OF_RANGE' })
}

// oxlint-disable-next-line typescript/unbound-method -- only compared
const unwrappedWrite: RaftLog['write'] = MemoryLog.prototype.write
