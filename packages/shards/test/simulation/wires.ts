import { type CancelSignal, sleep } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import {
  type Connection,
  FrameKind,
  type OutgoingFrame,
  requestNames,
  type Transport,
  TransportError,
} from '@quorate/transport'
import type { TestCluster } from '../../../broker/test/support/cluster.ts'
import type { Observer } from '../../../broker/test/shards/simulation/observer.ts'
import { decodeRequest } from '../../../transport/src/rpc/envelope.ts'
import { collectApi, dropApi, executeBatchApi, queryBatchApi } from '../../src/protocol/batch-apis.ts'
import { appendShardsApi, confirmApi } from '../../src/protocol/frame-apis.ts'

const sharedNameOf = requestNames([
  executeBatchApi,
  queryBatchApi,
  collectApi,
  dropApi,
  appendShardsApi,
  confirmApi,
])

/** A machine, or the name of a client. */
export type End = number | string

/** Loses, delays and duplicates the messages of servers and clients. Those of the stores do not pass through here. */
export class Wires {
  /** The share of messages that are late, and of those that are lost. */
  share = 0
  /** The share of requests between servers that arrive twice. No transport repeats a client's request. */
  duplicates = 0
  /** So many of the clients' next commands are reset at once, and arrive seconds later. */
  stragglers = 0
  /** The longest extra time of an ordinary request. */
  jitterMs = 0
  /** Decides for a request before chance does: it waits for a promise, `'lost'` resets it, and `'refused'` fails it as never sent. */
  intercept: (
    from: End,
    to: number,
    shared: string | undefined,
  ) => Promise<unknown> | 'lost' | 'refused' | undefined = () => undefined
  /** A response waits for the promise. */
  holdResponse: (from: End, shared: string | undefined) => Promise<unknown> | undefined = () => undefined
  /** The messages that are being delayed. */
  delayed = 0
  readonly #cluster: TestCluster
  readonly #random: SeededRandom
  readonly #isolated: ReadonlySet<End>
  readonly #observer: Observer

  constructor(cluster: TestCluster, random: SeededRandom, isolated: ReadonlySet<End>, observer: Observer) {
    this.#cluster = cluster
    this.#random = random
    this.#isolated = isolated
    this.#observer = observer
  }

  /** @param isCutFrom - the machines that reset every request of this end */
  transport(from: End, isCutFrom: (machine: number) => boolean = () => false): Transport {
    const { network, frozen } = this.#cluster
    const inner = network.transport(`wire-${from}`)
    return {
      listen: (address, handler, options) =>
        inner.listen(
          address,
          async (frame, context) => {
            await frozen.get(from as number)
            return handler(frame, context)
          },
          options,
        ),
      connect: async (address, options) => {
        const to = Number(/\d+/.exec(address)![0])
        const connection = await inner.connect(address, options)
        const { remoteAddress, closed } = connection
        const waiting = new Set<(reason: unknown) => void>()
        void closed.then(() => waiting.forEach((reject) => reject(disconnected())))
        const request: Connection['request'] = (frame, { signal } = {}) => {
          if (isCutFrom(to)) return Promise.reject(disconnected())
          const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>()
          const abort = (): void => reject(signal!.reason)
          signal?.addEventListener('abort', abort, { once: true })
          waiting.add(reject)
          // A request that has left arrives, although its sender has stopped waiting.
          this.#exchange(connection, from, to, frame, signal).then(resolve, reject)
          return promise.finally(() => {
            signal?.removeEventListener('abort', abort)
            waiting.delete(reject)
          })
        }
        const close = (): Promise<void> => connection.close()
        return { remoteAddress, closed, request, close, [Symbol.asyncDispose]: close }
      },
    }
  }

  kill(machine: number): void {
    this.#cluster.network.kill(`wire-${machine}`)
  }

  async #exchange(
    connection: Connection,
    from: End,
    to: number,
    parts: OutgoingFrame,
    signal: CancelSignal | undefined,
  ): Promise<Uint8Array> {
    const frame = Buffer.concat([parts].flat())
    const random = this.#random
    const shared = sharedNameOf({ kind: FrameKind.request, frame })
    this.#count(shared, frame)
    const intercepted = this.intercept(from, to, shared)
    if (intercepted === 'refused') throw new TransportError('TRANSPORT_OVERLOADED', 'the message is refused')
    if (intercepted === 'lost') throw disconnected()
    if (intercepted !== undefined) await intercepted
    if (typeof from === 'number' && random.chance(this.duplicates)) {
      this.#observer.count('duplicated messages')
      this.#delay(random() ** 4 * 500)
        .then(() => connection.request(frame))
        .catch(() => undefined)
    }
    if (typeof from === 'string' && this.stragglers > 0 && frame.includes('append')) {
      this.stragglers -= 1
      this.#observer.count('attempts that arrive after their reset')
      this.#delay(random.between(0, 2_500))
        .then(() => connection.request(frame))
        .catch(() => undefined)
      throw disconnected()
    }
    await this.#carry(from, to, random.between(0, this.jitterMs))
    // A cancellation that overtakes its request has no effect.
    const response = await connection.request(frame, signal?.aborted === false ? { signal } : {})
    await this.holdResponse(from, shared)
    await this.#carry(from, to, 0)
    await this.#cluster.frozen.get(from as number)
    return response
  }

  #count(shared: string | undefined, frame: Uint8Array): void {
    if (shared !== undefined) this.#observer.count(`requests ${shared}`)
    if (shared === appendShardsApi.name && (decodeRequest(frame).body as unknown[]).length > 1)
      this.#observer.count('frames with several groups')
  }

  async #carry(from: End, to: number, usualMs: number): Promise<void> {
    const random = this.#random
    const isLate = random.chance(this.share)
    if (isLate) this.#observer.count('late messages')
    if (isLate || usualMs > 0) await this.#delay(isLate ? random() ** 2 * 2_500 : usualMs)
    const isCut = typeof from === 'number' && (this.#isolated.has(from) || this.#isolated.has(to))
    if (!isCut && !random.chance(this.share)) return
    this.#observer.count('lost messages')
    // The sender learns of a loss at once, or only after a silence.
    if (random.chance(0.5)) await this.#delay(random.between(0, 2_500))
    throw disconnected()
  }

  async #delay(ms: number): Promise<void> {
    this.delayed += 1
    await sleep(this.#cluster.clock, ms)
    this.delayed -= 1
  }
}

function disconnected(): TransportError {
  return new TransportError('TRANSPORT_DISCONNECTED', 'the message is lost')
}
