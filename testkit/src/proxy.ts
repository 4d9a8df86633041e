import { once } from 'node:events'
import {
  type AddressInfo,
  connect,
  createServer,
  type NetConnectOpts,
  type Server,
  type Socket,
} from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { Direction } from './direction.ts'
import type { SharedLink } from './shared-link.ts'

/** A TCP proxy on 127.0.0.1 that can hold, drop, throttle and reset its connections. */
export class FaultProxy implements AsyncDisposable {
  /** Where new connections go. */
  target: NetConnectOpts
  /** Limits each connection from the server to the client. */
  bytesPerSecond = Infinity
  /** Limits all connections together, from the server to the client. */
  link: SharedLink | undefined
  /** The next connection whose client sends this text is silenced, and the field is cleared. */
  silenceAt: string | undefined
  readonly toServer: Direction
  readonly toClient: Direction
  readonly #sockets = new Set<Socket>()
  readonly #silenced = new WeakSet<Socket>()
  #port: number
  #server: Server | undefined

  constructor(target: NetConnectOpts, port = 0, toServer = new Direction(), toClient = new Direction()) {
    this.target = target
    this.#port = port
    this.toServer = toServer
    this.toClient = toClient
  }

  get port(): number {
    return this.#port
  }

  /** Starts accepting connections, on the same port as before. */
  async listen(): Promise<void> {
    if (this.#server !== undefined) return
    const server = createServer({ allowHalfOpen: true }, (client) => void this.#join(client))
    this.#server = server
    await once(server.listen(this.#port, '127.0.0.1'), 'listening')
    this.#port = (server.address() as AddressInfo).port
  }

  /** Refuses new connections, as a machine does whose server has exited. */
  refuse(): void {
    this.#server?.close()
    this.#server = undefined
  }

  /** The open connections stay open, but drop everything from now on, including their end. */
  silence(): void {
    for (const socket of this.#sockets) this.#silenced.add(socket)
  }

  /** Closes the open connections. */
  reset(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  close(): void {
    this.refuse()
    this.reset()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close()
  }

  async #join(client: Socket): Promise<void> {
    const { toServer, toClient } = this
    this.#track(client)
    // A TCP handshake needs both directions.
    while (toServer.isCut || toClient.isCut) await Promise.all([toServer.whole(), toClient.whole()])
    if (client.destroyed) return
    const server = connect({ ...this.target, allowHalfOpen: true })
    this.#track(server)
    void this.#carry(client, server, toServer)
    void this.#carry(server, client, toClient)
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket)
    socket.setNoDelay(true)
    // #carry sees the error too.
    socket.on('error', () => undefined)
    socket.once('close', () => this.#sockets.delete(socket))
  }

  /** Forwards the bytes of `from`, and then its end or its failure. */
  async #carry(from: Socket, to: Socket, direction: Direction): Promise<void> {
    let hasFailed = false
    try {
      for await (const chunk of from.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
        if (direction === this.toServer && this.silenceAt !== undefined && chunk.includes(this.silenceAt)) {
          this.silenceAt = undefined
          this.#silenced.add(from).add(to)
        }
        await direction.whole()
        if (this.#silenced.has(from)) continue
        const link = direction === this.toClient ? this.link : undefined
        for await (const slice of link?.carry(chunk) ?? [chunk]) {
          if (to.destroyed) return void from.destroy()
          if (!to.write(slice)) await drained(to)
        }
        const delayMs = (1_000 * chunk.length) / this.bytesPerSecond
        if (direction === this.toClient && delayMs >= 1) await sleep(delayMs)
      }
    } catch {
      hasFailed = true
    }
    await direction.whole()
    if (this.#silenced.has(from)) return
    if (!hasFailed) to.end()
    // Only an established TCP connection can send a reset.
    else if (to.remoteFamily === undefined) to.destroy()
    else to.resetAndDestroy()
  }
}

/** Starts a proxy to `target` on a free port. */
export async function startProxy(target: NetConnectOpts): Promise<FaultProxy> {
  const proxy = new FaultProxy(target)
  await proxy.listen()
  return proxy
}

function drained(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      socket.off('drain', done)
      socket.off('close', done)
      resolve()
    }
    socket.on('drain', done)
    socket.on('close', done)
  })
}
