import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import {
  AcceptedConnections,
  AnsweringEnd,
  MessageLink,
  type MessageLinkLimits,
  RequestingEnd,
  type Transport,
  TransportError,
} from '@quorate/transport'
import { WebSocket, WebSocketServer } from 'ws'

const closeTimeoutMs = 1_000
/** Without the operating system's probes, an idle connection to a peer that has vanished would stay forever. */
const keepAliveDelayMs = 30_000
const socketBytes = 256 * 1024

/** The transport over WebSockets. Addresses are `host:port`, with IPv6 in brackets; port 0 listens on a free one. */
export function webSocketTransport({ maxFrameBytes = 16 * 1024 * 1024 } = {}): Transport {
  // Each frame is one message, with a five-byte header.
  const options = { maxPayload: maxFrameBytes + 5, perMessageDeflate: false }
  return {
    maxFrameBytes,
    async listen(address, handler, { maxStrangerFrameBytes } = {}) {
      const { hostname, port } = urlOf(address)
      // A URL keeps the brackets of an IPv6 address, and omits port 80.
      const host = hostname.replace(/^\[(.*)\]$/, '$1')
      const server = new WebSocketServer({ ...options, host, port: Number(port || 80) })
      const accepted = new AcceptedConnections()
      server.on('connection', (socket, request) => {
        const { remoteAddress, remotePort } = request.socket.setKeepAlive(true, keepAliveDelayMs)
        const link = linkOver(socket, `${remoteAddress}:${remotePort}`, {
          maxFrameBytes,
          maxStrangerFrameBytes,
        })
        const end = new AnsweringEnd(link, handler)
        link.connect(end)
        accepted.add(end)
      })
      await once(server, 'listening').catch((cause: Error & { code?: string }) => {
        const inUse = cause.code === 'EADDRINUSE'
        throw new TransportError(
          inUse ? 'TRANSPORT_ADDRESS_IN_USE' : 'TRANSPORT_ADDRESS_INVALID',
          `cannot listen at ${address}: ${cause.message}`,
          { cause },
        )
      })
      const stop = (): Promise<void> =>
        new Promise((resolve) => {
          server.close(() => resolve())
        })
      const close = async (): Promise<void> => void (await Promise.all([stop(), accepted.close()]))
      return {
        address: `${hostname}:${(server.address() as AddressInfo).port}`,
        async drain({ signal } = {}) {
          void stop()
          await accepted.drain(signal)
          await close()
        },
        close,
        [Symbol.asyncDispose]: close,
      }
    },

    async connect(address, { signal } = {}) {
      signal?.throwIfAborted()
      const socket = new WebSocket(urlOf(address), { ...options, handshakeTimeout: 5_000 })
      socket.once('upgrade', (response) => response.socket.setKeepAlive(true, keepAliveDelayMs))
      const abort = (): void => socket.terminate()
      signal?.addEventListener('abort', abort, { once: true })
      const link = linkOver(socket, address, { maxFrameBytes })
      const end = new RequestingEnd(link, 65_536)
      link.connect(end)
      try {
        await once(socket, 'open')
        return end
      } catch (cause) {
        signal?.throwIfAborted()
        const refused = (cause as { code?: string }).code === 'ECONNREFUSED'
        throw new TransportError(
          refused ? 'TRANSPORT_REFUSED' : 'TRANSPORT_UNREACHABLE',
          `cannot connect to ${address}`,
          { cause },
        )
      } finally {
        signal?.removeEventListener('abort', abort)
      }
    },
  }
}

function linkOver(socket: WebSocket, remoteAddress: string, limits: MessageLinkLimits): MessageLink {
  // Node.js writes a socket's whole queue as one batch, and `bufferedAmount` falls only at its end. A slow reader would look like
  // one that has stopped, so the socket gets only a little at a time.
  const waiting: Uint8Array[] = []
  let waitingBytes = 0
  function write(upToBytes: number): void {
    while (waiting.length > 0 && socket.bufferedAmount < upToBytes) {
      const message = waiting.shift()!
      waitingBytes -= message.length
      // A callback slows small calls, and only a message that may fill the socket needs one.
      socket.send(message, socket.bufferedAmount + message.length > socketBytes / 2 ? refill : undefined)
    }
  }
  const refill = (): void => write(socketBytes)
  const port = {
    remoteAddress,
    send(message: Uint8Array) {
      waiting.push(message)
      waitingBytes += message.length
      refill()
    },
    queuedBytes: () => waitingBytes + socket.bufferedAmount,
    end(reason?: Error) {
      if (reason !== undefined) return socket.terminate()
      write(Infinity)
      socket.close()
      // The peer may never complete the closing handshake.
      const timer = setTimeout(() => socket.terminate(), closeTimeoutMs)
      socket.once('close', () => clearTimeout(timer))
    },
  }
  const link = new MessageLink(port, limits)
  socket.on('message', (message: Buffer) => link.arrived(message))
  socket.on('error', (error) => link.fail(error))
  socket.on('close', () => link.closed())
  return link
}

function urlOf(address: string): URL {
  const url = URL.parse(`ws://${address}`)
  if (url === null || url.host === '')
    throw new TransportError('TRANSPORT_ADDRESS_INVALID', `"${address}" is not host:port`)
  return url
}
