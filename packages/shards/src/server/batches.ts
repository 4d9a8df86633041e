/** The leader's end of the batches of calls. See rules 7 to 9 of decision 107. */
import type { Cancel } from '@quorate/base'
import { afterOthers, assertInvariant } from '@quorate/base/internal'
import { type Peer, type RpcContext, RpcError } from '@quorate/transport'
import { responseGateOf } from '@quorate/transport/internal'
import { ShardError } from '../errors.ts'
import type { LeaderPorts } from '../leader/leader-ports.ts'
import { backlogMs, type Caller, type Response } from '../leader/request-queue.ts'
import type {
  BatchedCall,
  BatchedResult,
  BatchName,
  BatchRequest,
  BatchResponse,
} from '../protocol/batch-apis.ts'

type Ports = Pick<LeaderPorts, 'clock' | 'limits' | 'logger' | 'metrics' | 'waiting'>

/** A client collects as soon as a response has arrived, which a slow link delays. After this long it counts as gone, and repeats its calls if it is not. */
const collectMs = 60_000

/** The batches that have calls left. */
export class Batches {
  readonly #ports: Ports
  readonly #uncollected: Uncollected
  readonly #open = new Map<string, Batch>()
  #onCollected: (() => void) | undefined

  constructor(ports: Ports) {
    this.#ports = ports
    this.#uncollected = new Uncollected(ports)
  }

  /**
   * @param add - passes one call to its shard, or throws its refusal
   * @throws SHARD_INPUT_INVALID if the batch is running already
   */
  run(
    request: BatchRequest,
    context: RpcContext,
    add: (call: BatchedCall, caller: Caller) => void,
  ): Promise<BatchResponse> {
    const id = idOf(request, context)
    if (this.#open.has(id)) throw new ShardError('SHARD_INPUT_INVALID', 'the batch has arrived twice')
    const batch = new Batch(context, this.#uncollected, this.#ports, () => {
      this.#open.delete(id)
      if (this.#open.size === 0) this.#onCollected?.()
    })
    this.#open.set(id, batch)
    request.calls.forEach((call, index) => {
      if (call === null) return
      const caller = batch.add(index)
      try {
        add(call, caller)
      } catch (error) {
        caller.reject(error)
      }
    })
    return batch.next(context)
  }

  collect(name: BatchName, context: RpcContext): Promise<BatchResponse> | BatchResponse {
    return this.#open.get(idOf(name, context))?.next(context) ?? [[], 0]
  }

  drop(name: BatchName, indexes: readonly number[], context: RpcContext): void {
    this.#open.get(idOf(name, context))?.drop(indexes)
  }

  /** Resolves when no batch has calls left. Call it once. */
  async collected(): Promise<void> {
    if (this.#open.size > 0) await new Promise<void>((resolve) => void (this.#onCollected = resolve))
  }

  close(): void {
    for (const batch of this.#open.values()) batch.discard()
  }
}

/** A client's id is random, and no other principal reaches its results. */
function idOf({ clientId, batch }: BatchName, { principal }: RpcContext): string {
  return `${clientId} ${batch} ${principal}`
}

/** The results that wait for a collection. Together they count as one more shard, so that slow clients cannot make the server refuse all others. */
class Uncollected {
  readonly #ports: Ports
  readonly #byPeer = new WeakMap<Peer, { bytes: number }>()
  readonly #maxBytes: number
  #bytes = 0

  constructor(ports: Ports) {
    this.#ports = ports
    this.#maxBytes = ports.limits.waitingBytes / 4
  }

  of(peer: Peer): { bytes: number } {
    return this.#byPeer.getOrInsertComputed(peer, () => ({ bytes: 0 }))
  }

  count(own: { bytes: number }, bytes: number): void {
    const before = Math.min(this.#bytes, this.#maxBytes)
    own.bytes += bytes
    this.#bytes += bytes
    this.#ports.waiting.bytes += Math.min(this.#bytes, this.#maxBytes) - before
  }

  isTooMuch({ bytes }: { bytes: number }): boolean {
    const { groupBytes, resultBytes } = this.#ports.limits
    return bytes > (this.#bytes > this.#maxBytes ? groupBytes : resultBytes)
  }
}

/** A request that waits for results. */
interface Collection {
  readonly context: RpcContext
  readonly sinceMs: number
  readonly respond: (response: BatchResponse) => void
}

class Batch {
  readonly ports: Ports
  readonly #uncollected: Uncollected
  readonly #own: { bytes: number }
  readonly #onEnd: () => void
  /** By index, the calls that have not ended. */
  readonly #running = new Set<number>()
  readonly #ended: BatchedResult[] = []
  /** Oldest first. */
  readonly #requests: Collection[] = []
  readonly #peer: Peer
  #cancelExpiry: Cancel | undefined
  #isResponding = false

  constructor({ peer }: RpcContext, uncollected: Uncollected, ports: Ports, onEnd: () => void) {
    this.ports = ports
    this.#peer = peer
    this.#uncollected = uncollected
    this.#own = uncollected.of(peer)
    this.#onEnd = onEnd
  }

  get isBlocked(): boolean {
    return this.#uncollected.isTooMuch(this.#own) || responseGateOf(this.#peer)?.isBlocked === true
  }

  add(index: number): Caller {
    this.#running.add(index)
    return new Place(this, index)
  }

  /** A client gives up the whole batch when one of its requests fails. */
  hasLeft(index: number): boolean {
    return !this.#running.has(index) || this.#requests.some(({ context }) => context.signal.aborted)
  }

  end(result: BatchedResult): void {
    if (!this.#running.delete(result[0])) return
    this.#uncollected.count(this.#own, bytesOf(result))
    this.#ended.push(result)
    this.#review()
  }

  next(context: RpcContext): Promise<BatchResponse> {
    this.#cancelExpiry?.()
    return new Promise((respond) => {
      this.#requests.push({ context, sinceMs: this.ports.clock.now(), respond })
      this.#review()
    })
  }

  drop(indexes: readonly number[]): void {
    const dropped = new Set(indexes)
    for (const index of dropped) this.#running.delete(index)
    for (const result of this.#ended.splice(0))
      if (dropped.has(result[0])) this.#uncollected.count(this.#own, -bytesOf(result))
      else this.#ended.push(result)
    this.#review()
  }

  discard(): void {
    this.drop([...this.#running, ...this.#ended.map(([index]) => index)])
  }

  #review(): void {
    if (this.#running.size === 0) return this.#respond()
    if (this.#isResponding || this.#ended.length === 0 || this.#requests.length === 0) return
    this.#isResponding = true
    // The other calls that end in this turn share the response.
    void afterOthers().then(() => {
      this.#isResponding = false
      this.#respond()
    })
  }

  #respond(): void {
    const { clock, limits } = this.ports
    const hadRequests = this.#requests.length > 0
    while (this.#requests.length > 0 && (this.#ended.length > 0 || this.#running.size === 0)) {
      let room = limits.resultBytes
      const beyond = this.#ended.findIndex((result, at) => (room -= bytesOf(result)) < 0 && at > 0)
      const results = this.#ended.splice(0, beyond < 0 ? Infinity : beyond)
      for (const result of results) this.#uncollected.count(this.#own, -bytesOf(result))
      const { context, sinceMs, respond } = this.#requests.shift()!
      const servedMs = clock.now() - sinceMs
      respond([results, servedMs])
      // Nothing else would remember that the client has left.
      if (servedMs >= backlogMs && context.signal.aborted) return this.discard()
    }
    assertInvariant(this.#own.bytes >= 0, 'each result is collected once')
    if (this.#running.size + this.#ended.length === 0) {
      this.#cancelExpiry?.()
      this.#onEnd()
    } else if (hadRequests && this.#requests.length === 0)
      this.#cancelExpiry = clock.setTimer(collectMs, () => this.discard())
  }
}

/** At least what it takes in a response. */
function bytesOf([, body, message = '']: BatchedResult): number {
  return 16 + body.length + 3 * message.length
}

/** One call of a batch. */
class Place implements Caller {
  readonly inputBytes = 0
  readonly #batch: Batch
  readonly #index: number

  constructor(batch: Batch, index: number) {
    this.#batch = batch
    this.#index = index
  }

  hasLeft(): boolean {
    return this.#batch.hasLeft(this.#index)
  }

  isBlocked(): boolean {
    return this.#batch.isBlocked
  }

  resolve({ bytes }: Response): void {
    this.#batch.end([this.#index, bytes])
  }

  reject(err: unknown): void {
    const { metrics, logger } = this.#batch.ports
    if (err instanceof ShardError || err instanceof RpcError) {
      if (err.code === 'SHARD_BUSY') metrics.add('shard_busy_refusals', 1)
      return this.#batch.end([this.#index, err.code, err.message])
    }
    logger.error({ err }, 'an RPC handler failed')
    this.#batch.end([this.#index, 'RPC_INTERNAL', 'the request failed for an internal reason'])
  }
}
