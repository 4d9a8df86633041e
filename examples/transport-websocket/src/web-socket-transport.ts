import { hash, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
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

/** Options of {@link webSocketTransport}. QUORATE_SECRET protects only `tcp()`, so beyond loopback set both `tls` and `token`. */
export interface WebSocketOptions {
  /** Encrypts with HTTPS. A listener presents `cert`, and a client trusts `ca`. All are PEM text. @default no encryption */
  readonly tls?: { readonly cert?: string; readonly key?: string; readonly ca?: string }
  /** Random letters and digits that every peer must send. It travels as the subprotocol, the one header that a page can set. @default every peer is admitted */
  readonly token?: string
  /** @default 16 MiB */
  readonly maxFrameBytes?: number
}

/** The transport over WebSockets. Addresses are `host:port`, with IPv6 in brackets; port 0 listens on a free one. */
export function webSocketTransport({
  tls,
  token,
  maxFrameBytes = 16 * 1024 * 1024,
}: WebSocketOptions = {}): Transport {
  // Each frame is one message, with a five-byte header.
  const options = { maxPayload: maxFrameBytes + 5, perMessageDeflate: false }
  return {
    maxFrameBytes,
    async listen(address, handler, { maxStrangerFrameBytes } = {}) {
      const { hostname, port } = urlOf(address)
      // A URL keeps the brackets of an IPv6 address, and omits port 80.
      const host = hostname.replace(/^\[(.*)\]$/, '$1')
      const server =
        tls === undefined ? createServer(upgradeRequired) : createSecureServer(tls, upgradeRequired)
      const verifyClient = ({ req }: { req: IncomingMessage }): boolean =>
        token === undefined || isSame(req.headers['sec-websocket-protocol'] ?? '', token)
      const sockets = new WebSocketServer({ ...options, server, verifyClient })
      const accepted = new AcceptedConnections()
      sockets.on('connection', (socket, request) => {
        const { remoteAddress, remotePort } = request.socket.setKeepAlive(true, keepAliveDelayMs)
        const link = linkOver(socket, `${remoteAddress}:${remotePort}`, {
          maxFrameBytes,
          maxStrangerFrameBytes,
        })
        const end = new AnsweringEnd(link, handler)
        link.connect(end)
        accepted.add(end)
      })
      server.listen(Number(port || 80), host)
      await once(sockets, 'listening').catch((cause: Error & { code?: string }) => {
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
      const { hostname, port } = urlOf(address)
      let status: number | undefined
      const socket = new WebSocket(
        `${tls === undefined ? 'ws' : 'wss'}://${hostname}:${port || 80}`,
        token ?? [],
        {
          ...options,
          ...tls,
          handshakeTimeout: 5_000,
        },
      )
      socket.once('upgrade', (response) => response.socket.setKeepAlive(true, keepAliveDelayMs))
      const abort = (): void => socket.terminate()
      socket.once('unexpected-response', (_, { statusCode }) => {
        status = statusCode
        abort()
      })
      signal?.addEventListener('abort', abort, { once: true })
      const link = linkOver(socket, address, { maxFrameBytes })
      const end = new RequestingEnd(link, 65_536)
      link.connect(end)
      try {
        await once(socket, 'open')
        return end
      } catch (cause) {
        signal?.throwIfAborted()
        if (status === 401) throw new TransportError('TRANSPORT_UNTRUSTED', `${address} refuses the token`)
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

function upgradeRequired(_: IncomingMessage, response: ServerResponse): void {
  response.writeHead(426).end()
}

/** Its time does not depend on how much of a guess is right. */
function isSame(given: string, token: string): boolean {
  return timingSafeEqual(hash('sha256', given, 'buffer'), hash('sha256', token, 'buffer'))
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
