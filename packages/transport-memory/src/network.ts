import {
  callable,
  type Checked,
  checkedOptions,
  type Clock,
  integer,
  matching,
  number,
  onlyFields,
  type Random,
  refined,
  systemClock,
  systemRandom,
  withDefault,
  withMethods,
} from '@quorate/base'
import { TransportError } from '@quorate/transport'
import type { Address, Connection, Transport } from '@quorate/transport'
import { Host } from './host.ts'
import type { MemoryListener, HostNetwork } from './host.ts'
import { type Inspection, type InspectionOptions, Inspector } from './inspector.ts'
import { Links } from './links.ts'
import type { Latency, LossMode } from './links.ts'

/** Options of {@link memoryNetwork}. */
export interface MemoryNetworkOptions {
  /** Used for latency and connect timeouts. @default systemClock */
  readonly clock?: Clock
  /** Used for latency and faults. @default systemRandom */
  readonly random?: Random
  /** One-way delay of a frame, in milliseconds. 0 uses microtasks and no timer. @default 0 */
  readonly latencyMs?: Latency
  /** Share of frames that are lost, 0 to 1. @default 0 */
  readonly lossRate?: number
  /** The effect of a lost frame. @default 'reset' */
  readonly lossMode?: LossMode
  /**
   * The share of requests that are delivered twice, from 0 to 1. The handler is called for each copy; only the first response
   * is sent. @default 0
   */
  readonly repeatRate?: number
  /** Share of frames that are delayed so that others overtake them, 0 to 1. @default 0 */
  readonly reorderRate?: number
  /** Their extra delay, in milliseconds. @default 10 */
  readonly reorderByMs?: number
  /** Bandwidth between two hosts in each direction. Frames queue behind earlier ones. @default unlimited */
  readonly bytesPerSecond?: number
  /** Milliseconds until a connect without a response fails with TRANSPORT_UNREACHABLE. @default 5_000 */
  readonly connectTimeoutMs?: number
  /** Maximum size of a request or response frame. @default 16_777_216 */
  readonly maxFrameBytes?: number
  /** Requests in flight on one connection; more get TRANSPORT_OVERLOADED. @default 65_536 */
  readonly maxPendingRequests?: number
}

/** An in-process network, created by {@link memoryNetwork}. */
export interface MemoryNetwork {
  /**
   * Creates the transport of a new process on the host `name`. Faults of a host affect all its processes.
   *
   * @param name @default 'localhost'
   */
  transport(name?: string): Transport
  /**
   * Partitions the network: hosts in different groups cannot reach each other, and hosts in no group are unaffected. Frames are
   * dropped silently, so connections stay open and requests hang.
   */
  partition(...groups: readonly (readonly string[])[]): void
  /** Drops all frames from `from` to `to`. The other direction is unaffected. */
  block(from: string, to: string): void
  /** Removes one {@link block}. */
  unblock(from: string, to: string): void
  /** Removes every partition and block. Dropped frames are not redelivered. */
  heal(): void
  /** Starts recording frames for a sequence diagram. */
  inspect(options?: InspectionOptions): Inspection
  /**
   * Kills every process on `name`: its connections are reset and new ones are refused. Its transports throw TRANSPORT_CLOSED;
   * one created afterwards is a new process.
   */
  kill(name: string): void
}

const latency = refined(
  onlyFields({ minMs: number({ min: 0 }), meanMs: number({ min: 0 }) }),
  ({ minMs, meanMs }) => minMs <= meanMs,
  'must not have minMs above meanMs',
)

const optionsCheck = onlyFields({
  clock: withDefault(withMethods<Clock>('now', 'setTimer'), systemClock),
  random: withDefault(callable<Random>(), systemRandom),
  latencyMs: (given: unknown, path: string, flaws: string[]): Latency =>
    typeof given === 'object'
      ? latency(given, path, flaws)
      : withDefault(number({ min: 0 }), 0)(given, path, flaws),
  lossRate: withDefault(number({ min: 0, max: 1 }), 0),
  lossMode: withDefault(
    matching<LossMode>("'silence' or 'reset'", (given) => given === 'silence' || given === 'reset'),
    'reset',
  ),
  repeatRate: withDefault(number({ min: 0, max: 1 }), 0),
  reorderRate: withDefault(number({ min: 0, max: 1 }), 0),
  reorderByMs: withDefault(number({ above: 0 }), 10),
  bytesPerSecond: withDefault(number({ above: 0 }), Infinity),
  connectTimeoutMs: withDefault(number({ above: 0 }), 5_000),
  maxFrameBytes: withDefault(integer(1), 16 * 1024 * 1024),
  maxPendingRequests: withDefault(integer(1), 65_536),
})

/**
 * Creates an in-memory network, which is deterministic given a `clock` and `random`. An address is any non-empty string; one
 * that ends in `:0` gets a unique number.
 *
 * @throws TypeError for invalid options
 * @example
 * ```ts
 * import { memoryNetwork } from '@quorate/transport-memory'
 *
 * const network = memoryNetwork()
 * await network.transport('berlin').listen('berlin', async (frame) => frame.toReversed())
 * const connection = await network.transport('paris').connect('berlin')
 * console.log(await connection.request(Uint8Array.of(1, 2, 3))) // the bytes 3, 2, 1
 * network.kill('berlin') // breaks the connection
 * ```
 */
export function memoryNetwork(options: MemoryNetworkOptions = {}): MemoryNetwork {
  return new Network(checkedOptions('memoryNetwork', optionsCheck, options))
}

class Network implements MemoryNetwork, HostNetwork {
  readonly links: Links
  readonly inspector = new Inspector()
  readonly maxFrameBytes: number
  readonly maxPendingRequests: number
  readonly #clock: Clock
  readonly #connectTimeoutMs: number
  readonly #hosts = new Set<Host>()
  readonly #listeners = new Map<Address, MemoryListener>()
  /** Whose an address is, also while no process listens there: a refusal has to find its way back. */
  readonly #owners = new Map<Address, string>()
  #lastPort = 0

  constructor(options: Checked<typeof optionsCheck>) {
    this.links = new Links(options)
    this.maxFrameBytes = options.maxFrameBytes
    this.maxPendingRequests = options.maxPendingRequests
    this.#clock = options.clock
    this.#connectTimeoutMs = options.connectTimeoutMs
  }

  transport(name = 'localhost'): Transport {
    const host = new Host(name, this)
    this.#hosts.add(host)
    return host
  }

  partition(...groups: readonly (readonly string[])[]): void {
    if (groups.flat().some(Array.isArray))
      process.emitWarning(
        'partition: an array of groups separates no hosts; call partition(...groups)',
        'QuorateWarning',
      )
    for (const [i, group] of groups.entries()) {
      const others = groups.filter((_, j) => j !== i).flat()
      for (const from of group) for (const to of others) this.block(from, to)
    }
  }

  block(from: string, to: string): void {
    this.links.block(from, to)
  }

  unblock(from: string, to: string): void {
    this.links.unblock(from, to)
  }

  heal(): void {
    this.links.unblockAll()
  }

  inspect(options: InspectionOptions = {}): Inspection {
    return this.inspector.inspect(options)
  }

  kill(name: string): void {
    for (const host of this.#hosts) {
      if (host.name !== name) continue
      this.#hosts.delete(host)
      host.kill()
    }
  }

  bind(address: Address, listener: MemoryListener): Address {
    if (address === '') throw new TransportError('TRANSPORT_ADDRESS_INVALID', 'an address must not be empty')
    const ephemeral = address.endsWith(':0')
    const bound = ephemeral ? `${address.slice(0, -1)}${++this.#lastPort}` : address
    if (this.#listeners.has(bound)) {
      throw new TransportError('TRANSPORT_ADDRESS_IN_USE', `${bound} is already in use`)
    }
    this.#listeners.set(bound, listener)
    this.#owners.set(bound, listener.host.name)
    return bound
  }

  unbind(listener: MemoryListener): void {
    if (this.#listeners.get(listener.address) === listener) this.#listeners.delete(listener.address)
  }

  async connectFrom(from: Host, address: Address, signal: AbortSignal | undefined): Promise<Connection> {
    const owner = this.#owners.get(address) ?? address
    const { promise, resolve, reject } = Promise.withResolvers<MemoryListener>()
    const timeoutMs = this.#connectTimeoutMs
    const cancelTimer = this.#clock.setTimer(timeoutMs, () =>
      reject(
        new TransportError('TRANSPORT_UNREACHABLE', `no response from ${address} within ${timeoutMs} ms`),
      ),
    )
    const abort = (): void => reject(signal?.reason as Error)
    const reset = (): void =>
      reject(new TransportError('TRANSPORT_UNREACHABLE', `the connection attempt to ${address} was lost`))
    signal?.addEventListener('abort', abort, { once: true })

    const answer = (): void => {
      const listener = this.#listeners.get(address)
      if (listener !== undefined) resolve(listener)
      else reject(new TransportError('TRANSPORT_REFUSED', `no process listens at ${address}`))
    }
    const arrive = (): void =>
      this.links.carry({ from: owner, to: from.name, bytes: 0, deliver: answer, reset })
    this.links.carry({ from: from.name, to: owner, bytes: 0, deliver: arrive, reset })
    try {
      const listener = await promise
      signal?.throwIfAborted()
      return from.join(listener)
    } finally {
      cancelTimer()
      signal?.removeEventListener('abort', abort)
    }
  }
}
