import { ShardError } from '../errors.ts'
import type { Limits } from '../limits.ts'

/** A request that waits for its group. */
export interface Waiting {
  /** Present for a write. */
  readonly change?: Uint8Array
  /** Present for a read. It runs under the replica's lock, and returns its response with the bytes that this holds. */
  readonly read?: () => Promise<{ readonly bytes: Uint8Array }>
  /** Whether the client has yet to read earlier responses. */
  readonly isBlocked?: (() => boolean) | undefined
  readonly outcome: PromiseWithResolvers<{ readonly bytes: Uint8Array }>
  /** What it counts towards the limit. */
  bytes: number
  /** A group with it has failed, and this change may have been the cause. */
  isAlone: boolean
}

/** The objects of a waiting request, in the RPC layer and here. */
const overheadBytes = 2_048
/** What a change adds to its group, beside its own bytes. */
const framingBytes = 5

/** The waiting requests of one shard. They share one limit of memory with those of all other shards. */
export class RequestQueue {
  readonly #limits: Limits
  readonly #all: { bytes: number }
  #waiting: Waiting[] = []
  #bytes = 0

  constructor(limits: Limits, all: { bytes: number }) {
    this.#limits = limits
    this.#all = all
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0
  }

  /** A shard that is stuck must leave room for the others. */
  get isFull(): boolean {
    const { waitingBytes } = this.#limits
    return this.#all.bytes >= waitingBytes || this.#bytes >= waitingBytes / 4
  }

  /** @throws SHARD_BUSY */
  add(
    request: Pick<Waiting, 'change' | 'isBlocked' | 'read'>,
    inputBytes: number,
  ): Waiting['outcome']['promise'] {
    if (this.isFull) throw new ShardError('SHARD_BUSY', 'too many requests are waiting')
    const waiting: Waiting = { ...request, outcome: Promise.withResolvers(), bytes: 0, isAlone: false }
    this.#waiting.push(waiting)
    this.count(waiting, overheadBytes + inputBytes)
    return waiting.outcome.promise.finally(() => this.count(waiting, -waiting.bytes))
  }

  count(waiting: Waiting, bytes: number): void {
    waiting.bytes += bytes
    this.#bytes += bytes
    this.#all.bytes += bytes
  }

  /** Removes the requests of the next group. */
  nextGroup(): Waiting[] {
    let room = this.#limits.groupBytes
    let count = 0
    for (const { change, isAlone } of this.#waiting) {
      room -= change === undefined ? 0 : change.length + framingBytes
      if (count > 0 && (isAlone || room < 0)) break
      count += 1
      if (isAlone) break
    }
    return this.#waiting.splice(0, count)
  }

  /** Returns requests to the front. */
  putBack(requests: readonly Waiting[]): void {
    if (requests.length > 0) this.#waiting = [...requests, ...this.#waiting]
  }

  rejectAll(error: ShardError): void {
    for (const { outcome } of this.#waiting.splice(0)) outcome.reject(error)
  }
}
