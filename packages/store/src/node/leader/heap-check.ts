import type { Clock } from '@quorate/base'

/** The heap of a process, as a port. */
export interface Heap {
  /** Its old space. The process dies when its live objects exceed that. */
  readonly sizeBytes: number
  /** How much of it live objects may take. */
  readonly usableBytes: number
  /** Garbage included. */
  usedBytes(): number
  /** Collects garbage, synchronously. */
  collect(what: 'young' | 'all'): void
}

/** `heap`, with caches that are released before it can be measured as full. Otherwise deleting rows would not make room. */
export function withCaches(heap: Heap, release: () => void): Heap {
  const collect: Heap['collect'] = (what) => {
    if (what === 'all' && heap.usedBytes() >= heap.usableBytes) release()
    heap.collect(what)
  }
  return { ...heap, collect }
}

/** Up to this size, a collection is short enough to be made only for an early warning. */
const smallHeapBytes = 512 * 2 ** 20
/** Collections that may lift a refusal take at most one part in this many of the time. */
const restFactor = 20

/**
 * Measures the live objects of the heap, which catches what the estimate of the image misses. Only a collection tells them from
 * garbage, and it pauses the process, so one is forced only when the heap is nearly full.
 */
export class HeapCheck {
  readonly heap: Heap
  readonly #clock: Clock
  /** The last measurement, and the estimate of the image at that time. */
  #last:
    | { readonly liveBytes: number; readonly imageBytes: number; readonly restsUntilMs: number }
    | undefined

  constructor(heap: Heap, clock: Clock) {
    this.heap = heap
    this.#clock = clock
  }

  /** What can be allocated before the next measurement is due. */
  get roomBytes(): number {
    return this.#triggerBytes - this.heap.usedBytes()
  }

  /** The live bytes, or 0 if the heap has never been nearly full. @param imageBytes - the estimate of the image now */
  liveBytes(imageBytes: number): number {
    const { heap } = this
    if (this.roomBytes <= 0) {
      heap.collect('young')
      // Without a margin, young collections would follow each other ever faster.
      if (this.roomBytes <= 0.02 * heap.sizeBytes) return this.#measure(imageBytes)
    }
    const last = this.#last
    if (last === undefined) return 0
    const projected = Math.min(heap.usedBytes(), last.liveBytes + Math.max(0, imageBytes - last.imageBytes))
    if (projected < heap.usableBytes) return projected
    const mayHaveRoom = imageBytes < 0.98 * last.imageBytes || this.#clock.now() >= last.restsUntilMs
    return mayHaveRoom ? this.#measure(imageBytes) : projected
  }

  /** V8 collects a large heap by itself before it is this full, unless its live objects are near the limit. */
  get #triggerBytes(): number {
    const { sizeBytes } = this.heap
    const first = (sizeBytes <= smallHeapBytes ? 0.66 : 0.88) * sizeBytes
    return Math.max(first, (this.#last?.liveBytes ?? 0) + 0.07 * sizeBytes)
  }

  #measure(imageBytes: number): number {
    const startMs = this.#clock.now()
    this.heap.collect('all')
    const liveBytes = this.heap.usedBytes()
    const endMs = this.#clock.now()
    this.#last = { liveBytes, imageBytes, restsUntilMs: endMs + restFactor * (endMs - startMs) }
    return liveBytes
  }
}
