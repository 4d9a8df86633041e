import {
  type Batch,
  checkedOptions,
  type EpochStart,
  integer,
  nextOffset,
  type Offset,
  onlyFields,
  withDefault,
} from '@quorate/base'
import { batchIndex, payloadBytes, retainable, sliceBatches, unpooled } from './batch-list.ts'
import type { PartitionLog, PartitionStorage, PartitionWrite } from './partition-log.ts'

/** Options of {@link memoryPartitionStorage}. */
export interface MemoryPartitionStorageOptions {
  /** Bytes of batches in all logs together. Appends beyond it fail with KAFKA_STORAGE_ERROR. @default 2 GiB */
  readonly maxBytes?: number
}

/** What transaction markers may take beyond `maxBytes`. */
const reserveBytes = 1024 * 1024

const inMemory = new WeakSet<PartitionStorage>()

interface Usage {
  readonly maxBytes: number
  bytes: number
  /** The size of the last append if it was refused, otherwise 1. */
  wantedBytes: number
}

/**
 * Creates storage that keeps records in this process. It outlives a broker, so a restarted broker can be given the same one.
 * Closing it discards the records.
 *
 * @throws TypeError for invalid options
 */
export function memoryPartitionStorage(options: MemoryPartitionStorageOptions = {}): PartitionStorage {
  const check = onlyFields({ maxBytes: withDefault(integer(1), 2 ** 31) })
  const usage: Usage = {
    ...checkedOptions('memoryPartitionStorage', check, options),
    bytes: 0,
    wantedBytes: 1,
  }
  const logs = new Map<string, MemoryPartitionLog>()
  const close = async (): Promise<void> => {
    logs.clear()
    usage.bytes = 0
  }
  const storage: PartitionStorage = {
    names: async () => [...logs.keys()],
    open: async (name) => logs.getOrInsertComputed(name, () => new MemoryPartitionLog(usage)),
    async delete(name) {
      usage.bytes -= logs.get(name)?.sizeBytes ?? 0
      logs.delete(name)
    },
    async rename(from, to) {
      logs.set(to, logs.get(from)!)
      logs.delete(from)
    },
    async space() {
      const freeBytes = Math.max(0, usage.maxBytes - usage.bytes)
      return { totalBytes: usage.maxBytes, freeBytes, isFull: freeBytes < usage.wantedBytes }
    },
    close,
    [Symbol.asyncDispose]: close,
  }
  inMemory.add(storage)
  return storage
}

/** Whether {@link memoryPartitionStorage} has returned `storage`. */
export function isInMemory(storage: PartitionStorage): boolean {
  return inMemory.has(storage)
}

class MemoryPartitionLog implements PartitionLog {
  startOffset: Offset = 0
  endOffset: Offset = 0
  epochs: EpochStart[] = []
  sizeBytes = 0
  checkpoint: Uint8Array | undefined
  readonly #usage: Usage
  readonly #batches: Batch[] = []

  constructor(usage: Usage) {
    this.#usage = usage
  }

  async write({ truncateTo, batches = [], checkpoint, usesReserve = false }: PartitionWrite): Promise<void> {
    const added = payloadBytes(batches)
    const { bytes, maxBytes } = this.#usage
    const isRefused = added > 0 && bytes + added > maxBytes + (usesReserve ? reserveBytes : 0)
    if (added > 0 && !usesReserve) this.#usage.wantedBytes = isRefused ? Math.min(added, maxBytes) : 1
    if (isRefused) {
      const message = `the memory storage holds ${bytes} bytes and cannot take ${added} more; raise maxBytes (${maxBytes})`
      throw Object.assign(new Error(message), { code: 'LOG_DISK_FULL' })
    }
    if (truncateTo !== undefined) {
      this.#splice(batchIndex(this.#batches, truncateTo), Infinity)
      this.epochs = this.epochs.filter(({ startOffset }) => startOffset < truncateTo)
      this.endOffset = truncateTo
    }
    for (const batch of batches) {
      if (this.epochs.at(-1)?.epoch !== batch.epoch)
        this.epochs.push({ epoch: batch.epoch, startOffset: batch.baseOffset })
      this.#batches.push(retainable(batch))
      this.endOffset = nextOffset(batch)
    }
    this.#resize(added)
    this.checkpoint = checkpoint === undefined ? this.checkpoint : unpooled(checkpoint)
  }

  async setStartOffset(offset: Offset): Promise<void> {
    this.#splice(0, batchIndex(this.#batches, offset))
    this.epochs = this.epochs.slice(this.epochs.findLastIndex(({ startOffset }) => startOffset <= offset))
    this.startOffset = offset
  }

  async reset(offset: Offset, checkpoint: Uint8Array): Promise<void> {
    this.#splice(0, Infinity)
    this.epochs = []
    this.startOffset = this.endOffset = offset
    this.checkpoint = unpooled(checkpoint)
  }

  async replace(batches: readonly Batch[]): Promise<void> {
    const from = batchIndex(this.#batches, batches[0]!.baseOffset)
    this.#splice(from, batchIndex(this.#batches, nextOffset(batches.at(-1)!)) - from, batches.map(retainable))
  }

  async read(from: Offset, maxBytes: number): Promise<readonly Batch[]> {
    return sliceBatches(this.#batches, from, maxBytes)
  }

  async offsetForTimestamp(timestampMs: number): Promise<Offset | undefined> {
    const found = this.#batches.find((batch) => batch.timestampMs >= timestampMs)
    return found && Math.max(found.baseOffset, this.startOffset)
  }

  offsetForSize(bytes: number): Offset {
    let left = this.sizeBytes
    for (const { baseOffset, payload } of this.#batches) {
      left -= payload.length
      if (left < bytes) return baseOffset
    }
    return this.endOffset
  }

  async close(): Promise<void> {}

  #splice(from: number, count: number, added: readonly Batch[] = []): void {
    this.#resize(payloadBytes(added) - payloadBytes(this.#batches.splice(from, count, ...added)))
  }

  #resize(bytes: number): void {
    this.sizeBytes += bytes
    this.#usage.bytes += bytes
  }
}
