import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import type { Way } from './way.ts'

/** What a link leads to. */
export interface LinkOptions {
  /** The address that users of this link connect to. */
  readonly port: number
  /** Where the node listens that they want. */
  readonly targetPort: number
  readonly there: Way
  readonly back: Way
}

/** A proxy for the connections from one node to another, whose directions can be cut. */
export class Link {
  readonly #options: LinkOptions
  readonly #sockets = new Set<Socket>()
  #server: Server | undefined

  constructor(options: LinkOptions) {
    this.#options = options
  }

  /** The node at the other end runs. */
  async open(): Promise<void> {
    if (this.#server !== undefined) return
    this.#server = createServer({ allowHalfOpen: true }, (near) => void this.#join(near))
    this.#server.listen(this.#options.port, '127.0.0.1')
    await once(this.#server, 'listening')
  }

  /** The node at the other end is gone: who connects is refused, as its machine would do. */
  refuse(): void {
    this.#server?.close()
    this.#server = undefined
  }

  /** Ends all that goes through here. */
  close(): void {
    this.refuse()
    for (const socket of this.#sockets) socket.destroy()
  }

  /** To connect takes a message in each direction. */
  async #join(near: Socket): Promise<void> {
    const { there, back, targetPort } = this.#options
    this.#keep(near)
    while (there.isCut || back.isCut) await Promise.all([there.whole(), back.whole()])
    if (near.destroyed) return
    const far = connect({ port: targetPort, host: '127.0.0.1', allowHalfOpen: true })
    this.#keep(far)
    void carry(near, far, there)
    void carry(far, near, back)
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket)
    socket.setNoDelay(true)
    // The reading side is notified too.
    socket.on('error', () => undefined)
    socket.once('close', () => this.#sockets.delete(socket))
  }
}

/** Hands over what `from` sends, and then how it ended. */
async function carry(from: Socket, to: Socket, way: Way): Promise<void> {
  try {
    for await (const chunk of from.iterator({ destroyOnReturn: false })) {
      await way.whole()
      if (to.destroyed) return void from.destroy()
      if (!to.write(chunk as Buffer)) await drained(to)
    }
    await way.whole()
    to.end()
  } catch {
    await way.whole()
    to.resetAndDestroy()
  }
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
