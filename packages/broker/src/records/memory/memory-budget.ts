import { type MemoryPool, OrderedPool } from './memory-pool.ts'

/**
 * The memory that a broker spends on its clients. Each stage of a request has a fixed share, and a request takes them in the order
 * of these members. It therefore never waits for memory that is held by a request which waits for its own.
 *
 * @internal
 */
export interface MemoryBudget {
  readonly maxBytes: number
  readonly usedBytes: number
  /** Requests that wait for memory. */
  readonly waiting: number
  /** A quarter: requests as they arrived, until they are answered. */
  readonly requests: MemoryPool
  /** An eighth: the same for requests above a sixteenth of `requests`, which would otherwise hold up all others. */
  readonly largeRequests: MemoryPool
  /** A sixteenth: the objects that requests are decoded into. */
  readonly decoded: MemoryPool
  /** An eighth: the same for Fetch requests, which keep them during a long poll and would otherwise hold up all others. */
  readonly decodedFetches: MemoryPool
  /** Five sixteenths: records that are being read, and responses until they are sent. */
  readonly responses: MemoryPool
  /** An eighth: the records of large batches while they are decompressed. */
  readonly decompressed: MemoryPool
}

/**
 * Creates a budget of `maxBytes`. A broker creates its own; this is for a listener that opens before its broker.
 *
 * @internal
 */
export function memoryBudget(maxBytes: number): MemoryBudget {
  const sixteenths = (count: number): MemoryPool => new OrderedPool(Math.floor((maxBytes * count) / 16))
  const pools = {
    requests: sixteenths(4),
    largeRequests: sixteenths(2),
    decoded: sixteenths(1),
    decodedFetches: sixteenths(2),
    responses: sixteenths(5),
    decompressed: sixteenths(2),
  }
  const total = (name: 'usedBytes' | 'waiting'): number =>
    Object.values(pools).reduce((sum, pool) => sum + pool[name], 0)
  return {
    ...pools,
    maxBytes,
    get usedBytes() {
      return total('usedBytes')
    },
    get waiting() {
      return total('waiting')
    },
  }
}
