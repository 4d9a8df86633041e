import { assertInvariant } from '@quorate/base/internal'
import type { GateLimits } from './limits.ts'
import type { ResponseGate } from './response-gate.ts'
import type { ResponseTurns, WaitingConnection } from './response-turns.ts'

/** The requests of one connection that wait for room for their responses. A subclass says when its queue has none. */
export abstract class ConnectionGate implements ResponseGate, WaitingConnection {
  #turns: ResponseTurns
  readonly #first = new Set<() => void>()
  readonly #others = new Set<() => void>()

  constructor(turns: ResponseTurns) {
    this.#turns = turns
  }

  abstract readonly isBlocked: boolean
  abstract roomFor(bytes: number): Promise<void> | undefined

  protected get limits(): GateLimits {
    return this.#turns.limits
  }

  get waiting(): number {
    return this.#first.size + this.#others.size
  }

  get waitingAtListener(): number {
    return this.#turns.waiting
  }

  /** Whether the connection must take no more requests. */
  get isFull(): boolean {
    const { maxWaiting, ownWaiting } = this.limits
    return this.#turns.waiting >= maxWaiting && this.waiting >= ownWaiting
  }

  get isOpen(): boolean {
    return this.#turns.hasRoom && this.waiting === 0 && this.hasRoom
  }

  /** Whether the queue takes the response to a request that has not waited. */
  protected get hasRoom(): boolean {
    return !this.isBlocked
  }

  get holdsResults(): boolean {
    return this.#first.size > 0
  }

  get roomBytes(): number {
    return Infinity
  }

  count(bytes: number): void {
    this.#turns.count(bytes)
  }

  /** Takes turns with the other connections of a listener. */
  join(turns: ResponseTurns): void {
    this.#turns.waiting -= this.waiting
    this.#turns = turns
    turns.waiting += this.waiting
    this.sent()
  }

  wait<Result>(
    build: () => Result | Promise<Result>,
    signal: AbortSignal,
    freesMemory = false,
  ): Promise<Result> {
    const queue = freesMemory ? this.#first : this.#others
    return new Promise((resolve, reject) => {
      signal.throwIfAborted()
      const leave = (): void => {
        assertInvariant(queue.delete(leave), 'a request leaves its gate once')
        this.#turns.waiting -= 1
        assertInvariant(
          this.waiting <= this.#turns.waiting,
          'a listener counts the requests at each of its gates',
        )
        signal.removeEventListener('abort', leave)
        try {
          signal.throwIfAborted()
          resolve(build())
        } catch (error) {
          reject(error)
        }
      }
      queue.add(leave)
      this.#turns.waiting += 1
      signal.addEventListener('abort', leave)
      this.#turns.offer(this)
    })
  }

  /** The queue has shrunk. */
  sent(): void {
    if (this.waiting > 0) this.#turns.offer(this)
  }

  buildNext(): boolean {
    const [next] = this.#first.size > 0 ? this.#first : this.#others
    if (next === undefined || this.isBlocked) return false
    next()
    return true
  }
}
