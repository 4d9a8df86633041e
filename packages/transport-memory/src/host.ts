import { AcceptedConnections, AnsweringEnd, RequestingEnd, TransportError } from '@quorate/transport'
import type {
  Address,
  Connection,
  Listener,
  ListenOptions,
  RequestHandler,
  Transport,
} from '@quorate/transport'
import type { Inspector } from './inspector.ts'
import type { Links } from './links.ts'
import { MemoryLink } from './memory-link.ts'

/** The network operations that a host needs. */
export interface HostNetwork {
  readonly links: Links
  readonly inspector: Inspector
  readonly maxFrameBytes: number
  readonly maxPendingRequests: number
  /** Connects to the listener at `address`. @throws see `Transport.connect` */
  connectFrom(from: Host, address: Address, signal: AbortSignal | undefined): Promise<Connection>
  /** Binds `listener` to its address. @throws TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID */
  bind(address: Address, listener: MemoryListener): Address
  unbind(listener: MemoryListener): void
}

/** One process on the network: everything that ends when it is killed. */
export class Host implements Transport {
  readonly name: string
  readonly #network: HostNetwork
  readonly #listeners = new Set<MemoryListener>()
  readonly #connections = new Set<MemoryLink>()
  #killed = false

  constructor(name: string, network: HostNetwork) {
    this.name = name
    this.#network = network
  }

  get maxFrameBytes(): number {
    return this.#network.maxFrameBytes
  }

  async listen(address: Address, handler: RequestHandler, options: ListenOptions = {}): Promise<Listener> {
    this.throwIfKilled()
    const onClose = (): void => void this.#listeners.delete(listener)
    const listener = new MemoryListener({
      host: this,
      network: this.#network,
      address,
      handler,
      options,
      onClose,
    })
    this.#listeners.add(listener)
    return listener
  }

  async connect(address: Address, options: { readonly signal?: AbortSignal } = {}): Promise<Connection> {
    options.signal?.throwIfAborted()
    this.throwIfKilled()
    return this.#network.connectFrom(this, address, options.signal)
  }

  /** Joins this host to `listener`, once the other side has accepted. */
  join(listener: MemoryListener): Connection {
    this.throwIfKilled()
    const { links, inspector, maxFrameBytes, maxPendingRequests } = this.#network
    const link = new MemoryLink({
      links,
      inspector,
      from: this.name,
      to: listener.host.name,
      remoteAddress: listener.address,
      maxFrameBytes,
    })
    const end = new RequestingEnd(link, maxPendingRequests)
    link.join(listener.accept(link, this.name), end)
    this.#connections.add(link)
    void link.gone.then(() => this.#connections.delete(link))
    return end
  }

  kill(): void {
    this.#killed = true
    for (const listener of this.#listeners) void listener.close()
    for (const connection of this.#connections) connection.fail(killed(this.name))
  }

  throwIfKilled(): void {
    if (this.#killed) throw killed(this.name)
  }
}

/** Dependencies of a {@link MemoryListener}. */
interface ListenerSettings {
  readonly host: Host
  readonly network: HostNetwork
  readonly address: Address
  readonly handler: RequestHandler
  readonly options: ListenOptions
  readonly onClose: () => void
}

/** Accepts connections at one address. */
export class MemoryListener implements Listener {
  readonly address: Address
  readonly host: Host
  readonly #settings: ListenerSettings
  readonly #connections = new AcceptedConnections()
  #stopped = false

  constructor(settings: ListenerSettings) {
    this.host = settings.host
    this.#settings = settings
    this.address = settings.network.bind(settings.address, this)
  }

  /**
   * Accepts the connection whose other end is `other`, on the host `clientHost`.
   *
   * @throws TRANSPORT_REFUSED if it was closed in the meantime
   */
  accept(other: MemoryLink, clientHost: string): MemoryLink {
    if (this.#stopped) throw new TransportError('TRANSPORT_REFUSED', `no process listens at ${this.address}`)
    const { network, handler, options } = this.#settings
    const link = new MemoryLink({
      links: network.links,
      inspector: network.inspector,
      from: this.host.name,
      to: clientHost,
      remoteAddress: clientHost,
      maxFrameBytes: network.maxFrameBytes,
      ...options,
    })
    const end = new AnsweringEnd(link, handler)
    link.join(other, end)
    this.#connections.add(end)
    return link
  }

  async drain({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    this.#stop()
    await this.#connections.drain(signal)
    await this.close()
  }

  async close(): Promise<void> {
    this.#stop()
    this.#settings.onClose()
    await this.#connections.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #stop(): void {
    if (this.#stopped) return
    this.#stopped = true
    this.#settings.network.unbind(this)
  }
}

function killed(name: string): TransportError {
  return new TransportError('TRANSPORT_CLOSED', `${name} was killed`)
}
