import type { Batch, Offset } from '@quorate/base'

/** Reads the batches from an offset, with up to `maxBytes` of payload. */
export type ReadBatches = (from: Offset, maxBytes: number) => Promise<readonly Batch[]>

type Waiter = PromiseWithResolvers<readonly Batch[]>

interface ReadInFlight {
  readonly maxBytes: number
  readonly waiters: Waiter[]
}

/** One write wakes all tails at the same offset. The first of them reads, and the others get copies of its result. */
export class SharedReads {
  readonly #read: ReadBatches
  /** By offset. */
  readonly #joinable = new Map<Offset, ReadInFlight[]>()

  constructor(read: ReadBatches) {
    this.#read = read
  }

  readonly read: ReadBatches = (from, maxBytes) => {
    const waiters = this.#joinable.get(from)?.find((read) => read.maxBytes === maxBytes)?.waiters
    if (waiters === undefined) return this.#start(from, maxBytes)
    const waiter: Waiter = Promise.withResolvers()
    waiters.push(waiter)
    return waiter.promise
  }

  /** Call it with every write. A tail that has seen a truncation must not join a read from before it. */
  invalidate(): void {
    if (this.#joinable.size > 0) this.#joinable.clear()
  }

  async #start(from: Offset, maxBytes: number): Promise<readonly Batch[]> {
    const waiters: Waiter[] = []
    const own = { maxBytes, waiters }
    const reads = this.#joinable.getOrInsert(from, [])
    reads.push(own)
    try {
      const batches = await this.#read(from, maxBytes)
      for (const { resolve } of waiters) resolve(copyOf(batches))
      return batches
    } catch (error) {
      for (const { reject } of waiters) reject(error)
      throw error
    } finally {
      reads.splice(reads.indexOf(own), 1)
      if (this.#joinable.get(from)?.length === 0) this.#joinable.delete(from)
    }
  }
}

/** The payloads get one buffer that is not pooled, because a reader may overwrite it or transfer it to a worker. */
function copyOf(batches: readonly Batch[]): Batch[] {
  if (batches.length === 1) return [withPayload(batches[0]!, new Uint8Array(batches[0]!.payload))]
  const buffer = new ArrayBuffer(batches.reduce((sum, { payload }) => sum + payload.byteLength, 0))
  let position = 0
  return batches.map((batch) => {
    const payload = new Uint8Array(buffer, position, batch.payload.byteLength)
    payload.set(batch.payload)
    position += payload.byteLength
    return withPayload(batch, payload)
  })
}

function withPayload(
  { baseOffset, count, epoch, timestampMs, attributes }: Batch,
  payload: Uint8Array,
): Batch {
  return { baseOffset, count, epoch, timestampMs, attributes, payload }
}
