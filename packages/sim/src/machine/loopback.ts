import { type Connection, type RequestHandler, type Transport, TransportError } from '@quorate/transport'
import { bytesOf } from './frame.ts'

/** A transport within one process, whose frames take no time. */
export function loopback(): Transport {
  const handlers = new Map<string, RequestHandler>()
  const nothing = (): Promise<void> => Promise.resolve()
  return {
    listen(address, handler) {
      handlers.set(address, handler)
      return Promise.resolve({ address, drain: nothing, close: nothing, [Symbol.asyncDispose]: nothing })
    },
    connect: (address) => Promise.resolve(connectionTo(address, handlers.get(address)!)),
  }
}

function connectionTo(remoteAddress: string, handler: RequestHandler): Connection {
  const ended = new AbortController()
  const closed = new Promise<undefined>((resolve) =>
    ended.signal.addEventListener('abort', () => resolve(undefined)),
  )
  const close = (): Promise<void> => Promise.resolve(ended.abort())
  const context = { peer: { remoteAddress: 'client', trust() {}, disconnect: close }, signal: ended.signal }
  return {
    remoteAddress,
    async request(frame) {
      if (ended.signal.aborted) throw new TransportError('TRANSPORT_CLOSED', 'the connection is closed')
      return bytesOf(await handler(bytesOf(frame), context))
    },
    closed,
    close,
    [Symbol.asyncDispose]: close,
  }
}
