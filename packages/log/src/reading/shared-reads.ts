import type { Batch, Offset } from '@quorate/base'

/** Reads the batches from an offset, with up to `maxBytes` of payload. */
export type ReadBatches = (from: Offset, maxBytes: number) => Promise<readonly Batch[]>

type Waiter = PromiseWithResolvers<readonly Batch[]>

/** One write wakes all tails at the same offset. The first of them reads, and the others get copies of its result. */
export class SharedReads {
  readonly #read: ReadBatches
  /** The callers that have joined each read in flight, by its arguments. */
  readonly #joinable = new Map<string, Waiter[]>()

  constructor(read: ReadBatches) {
    this.#read = read
  }

  readonly read: ReadBatches = (from, maxBytes) => {
    const key = `${from} ${maxBytes}`
    const waiters = this.#joinable.get(key)
    if (waiters === undefined) return this.#start(key, from, maxBytes)
    const waiter: Waiter = Promise.withResolvers()
    waiters.push(waiter)
    return waiter.promise
  }

  /** Call it with every write. A tail that has seen a truncation must not join a read from before it. */
  invalidate(): void {
    if (this.#joinable.size > 0) this.#joinable.clear()
  }

  async #start(key: string, from: Offset, maxBytes: number): Promise<readonly Batch[]> {
    const waiters: Waiter[] = []
    this.#joinable.set(key, waiters)
    try {
      const batches = await this.#read(from, maxBytes)
      for (const { resolve } of waiters) resolve(copyOf(batches))
      return batches
    } catch (error) {
      for (const { reject } of waiters) reject(error)
      throw error
    } finally {
      if (this.#joinable.get(key) === waiters) this.#joinable.delete(key)
    }
  }
}

/** The payloads get one buffer that is not pooled, because a reader may overwrite it or transfer it to a worker. */
function copyOf(batches: readonly Batch[]): Batch[] {
  if (batches.length === 1) return [{ ...batches[0]!, payload: new Uint8Array(batches[0]!.payload) }]
  const buffer = new ArrayBuffer(batches.reduce((sum, { payload }) => sum + payload.byteLength, 0))
  let position = 0
  return batches.map((batch) => {
    const payload = new Uint8Array(buffer, position, batch.payload.byteLength)
    payload.set(batch.payload)
    position += payload.byteLength
    return { ...batch, payload }
  })
}
