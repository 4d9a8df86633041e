import type { ResponseGate } from '@quorate/base/internal'
import type { BufferedBytes } from './buffered-bytes.ts'
import type { Channel } from './channel.ts'
import type { ResponseTurns, WaitingConnection } from './response-turns.ts'

/** Dependencies of a {@link ConnectionGate}. */
export interface ConnectionGateOptions {
  readonly channel: Pick<Channel, 'queuedBytes' | 'allowsBacklog'>
  readonly turns: ResponseTurns
  readonly buffered: Pick<BufferedBytes, 'isScarce' | 'spareBytes'>
  readonly maxWriteQueueBytes: number
}

/** The share of `maxWriteQueueBytes` at which responses wait. Reading stops only at a half, so Raft's requests still arrive. */
const queueShare = 1 / 32
/** What a connection may queue however much the others hold. A peer that does not read therefore delays no other. */
const ownBytes = 65_536
/** Beyond this many waiting requests on a listener, a connection stops reading once it has {@link ownWaiting}. */
const maxWaiting = 8_192
const ownWaiting = 64

/** The requests of one connection that wait for room for their responses. */
export class ConnectionGate implements ResponseGate, WaitingConnection {
  readonly #options: ConnectionGateOptions
  readonly #first = new Set<() => void>()
  readonly #others = new Set<() => void>()

  constructor(options: ConnectionGateOptions) {
    this.#options = options
  }

  get waiting(): number {
    return this.#first.size + this.#others.size
  }

  get waitingAtListener(): number {
    return this.#options.turns.waiting
  }

  /** Whether the connection must stop reading. */
  get isFull(): boolean {
    return this.waitingAtListener >= maxWaiting && this.waiting >= ownWaiting
  }

  get isOpen(): boolean {
    return this.#options.turns.hasRoom && this.waiting === 0 && !this.isBlocked
  }

  get isBlocked(): boolean {
    const { channel, buffered, maxWriteQueueBytes } = this.#options
    const { queuedBytes } = channel
    return queuedBytes > maxWriteQueueBytes * queueShare || (queuedBytes > ownBytes && buffered.isScarce)
  }

  get holdsResults(): boolean {
    return this.#first.size > 0
  }

  get roomBytes(): number {
    const { buffered } = this.#options
    return buffered.isScarce ? Math.max(4 * ownBytes, buffered.spareBytes) : Infinity
  }

  count(bytes: number): void {
    this.#options.turns.count(bytes)
  }

  allowBacklog(): void {
    this.#options.channel.allowsBacklog = true
  }

  wait<Result>(
    build: () => Result | Promise<Result>,
    signal: AbortSignal,
    freesMemory = false,
  ): Promise<Result> {
    const { turns } = this.#options
    const queue = freesMemory ? this.#first : this.#others
    return new Promise((resolve, reject) => {
      signal.throwIfAborted()
      const leave = (): void => {
        queue.delete(leave)
        turns.waiting -= 1
        signal.removeEventListener('abort', leave)
        try {
          signal.throwIfAborted()
          resolve(build())
        } catch (error) {
          reject(error)
        }
      }
      queue.add(leave)
      turns.waiting += 1
      signal.addEventListener('abort', leave)
      turns.offer(this)
    })
  }

  /** Queued bytes have been passed to the operating system. */
  sent(): void {
    if (this.waiting > 0) this.#options.turns.offer(this)
  }

  buildNext(): boolean {
    const [next] = this.#first.size > 0 ? this.#first : this.#others
    if (next === undefined || this.isBlocked) return false
    next()
    return true
  }
}
