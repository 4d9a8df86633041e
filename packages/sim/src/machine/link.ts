import type { Cancel } from '@quorate/base'
import type { VirtualTime } from './virtual-time.ts'

/** How a link divides its capacity: equally among its connections, or as one queue for all. */
export type Sharing = 'fair' | 'fifo'

interface Transit {
  /** The bytes that have not crossed yet. */
  bytes: number
  readonly onCrossed: () => void
}

/** Less than either of these is a rounding error. A shorter timer might not advance the time at all. */
const negligible = { bytes: 1e-3, ms: 1e-6 } as const

/** One direction of a node's link. A message uses it until its last byte has crossed, even if its receiver has stopped waiting. */
export class Link {
  readonly #time: VirtualTime
  readonly #sharing: Sharing
  /** The messages of each busy connection, in order. */
  readonly #queues = new Map<number, Transit[]>()
  #bytesPerMs: number
  #advancedMs = 0
  #cancel: Cancel | undefined

  constructor(time: VirtualTime, sharing: Sharing, bytesPerMs: number) {
    this.#time = time
    this.#sharing = sharing
    this.#bytesPerMs = bytesPerMs
  }

  get isIdle(): boolean {
    return this.#queues.size === 0
  }

  /** Also affects the messages in transit. */
  setCapacity(bytesPerMs: number): void {
    this.#advance()
    this.#bytesPerMs = bytesPerMs
    this.#arm()
  }

  send(connection: number, bytes: number, onCrossed: () => void): void {
    this.#advance()
    const key = this.#sharing === 'fair' ? connection : 0
    this.#queues.getOrInsert(key, []).push({ bytes, onCrossed })
    this.#arm()
  }

  #advance(): void {
    const { nowMs } = this.#time
    const share = ((nowMs - this.#advancedMs) * this.#bytesPerMs) / this.#queues.size
    for (const [first] of this.#queues.values()) first!.bytes -= share
    this.#advancedMs = nowMs
  }

  #arm(): void {
    this.#cancel?.()
    if (this.isIdle) return
    let fewestBytes = Infinity
    for (const [first] of this.#queues.values()) fewestBytes = Math.min(fewestBytes, first!.bytes)
    const delayMs = (fewestBytes * this.#queues.size) / this.#bytesPerMs
    this.#cancel = this.#time.setTimer(delayMs, () => this.#deliver())
  }

  #deliver(): void {
    this.#advance()
    const negligibleBytes = Math.max(negligible.bytes, negligible.ms * this.#bytesPerMs)
    const crossed: Transit[] = []
    for (const [key, queue] of this.#queues) {
      if (queue[0]!.bytes > negligibleBytes) continue
      crossed.push(queue.shift()!)
      if (queue.length === 0) this.#queues.delete(key)
    }
    this.#arm()
    for (const { onCrossed } of crossed) onCrossed()
  }
}
