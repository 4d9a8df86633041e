/** Tells the virtual event loop of the real sockets, whose two ends are both in this process. */
import { Server, Socket } from 'node:net'
import type { EventLoop } from './event-loop.ts'

/** Node's TCP handle. Its counts include TLS records, and what the HTTP parser reads past the socket. */
interface Handle {
  readonly bytesRead: number
  readonly bytesWritten: number
  readonly reading?: boolean
}

function handleOf(socket: Socket | undefined): Handle | undefined {
  const handle = socket && Reflect.get(socket, '_handle')
  return handle?.['_parent'] ?? handle ?? undefined
}

export function watchSockets(loop: EventLoop): void {
  /** By their local and remote ports. */
  const connected = new Map<string, Socket>()
  /** Those whose peer may not have received everything. */
  const senders = new Set<Socket>()

  function add(socket: Socket): void {
    if (socket.remotePort === undefined) return
    const ports = `${socket.localPort} ${socket.remotePort}`
    connected.set(ports, socket)
    socket.once('close', () => {
      connected.delete(ports)
      senders.delete(socket)
    })
    // Nagle's algorithm waits in real time.
    socket.setNoDelay()
  }

  function observe(
    owner: object,
    name: string,
    observer?: (self: Socket, parameters: unknown[]) => void,
  ): void {
    const original = Reflect.get(owner, name)
    Reflect.set(owner, name, function (this: Socket, ...parameters: unknown[]): unknown {
      loop.noteSocketActivity()
      observer?.(this, parameters)
      return original.apply(this, parameters)
    })
  }

  observe(Server.prototype, 'emit', (_, [event, socket]) => event === 'connection' && add(socket as Socket))
  observe(Socket.prototype, 'emit', (socket, [event]) => event === 'connect' && add(socket))
  observe(Socket.prototype, '_writeGeneric', (socket) => senders.add(socket))
  for (const name of ['_read', '_final', '_destroy']) observe(Socket.prototype, name)

  loop.hasBytesInFlight = () => {
    for (const socket of senders) {
      const from = handleOf(socket)
      const to = handleOf(connected.get(`${socket.remotePort} ${socket.localPort}`))
      if (from === undefined || to === undefined || to.bytesRead >= from.bytesWritten) senders.delete(socket)
      else if (to.reading === true) return true
    }
    return false
  }
}
