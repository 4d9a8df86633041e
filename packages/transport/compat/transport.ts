import { copyFrame, frameByteLength } from '../src/exchange/outgoing-frame.ts'
import { type RpcServer, type RpcServerOptions, serveRpc as serve } from '../src/rpc/server.ts'
import type { Address, Listener, OutgoingFrame, RequestContext, RequestHandler } from '../src/transport.ts'

/** What a transport of release ef621f8 tells its handler. */
export interface LegacyRequestContext {
  readonly remoteAddress: Address
  readonly signal: AbortSignal
}

/** The handler that such a transport calls. */
export type LegacyRequestHandler = (frame: Uint8Array, context: LegacyRequestContext) => Promise<Uint8Array>

/** The listening half of such a transport: no `peer`, no `drain`, and frames in one piece. */
interface LegacyTransport {
  listen(address: Address, handler: LegacyRequestHandler): Promise<Omit<Listener, 'drain'>>
}

interface LegacyServeRpc {
  /** @deprecated Implement `Transport` with `peer`, `drain` and frames in pieces; `AnsweringEnd` does most of it. */
  (options: Omit<RpcServerOptions, 'transport'> & { readonly transport: LegacyTransport }): Promise<RpcServer>
}

/** Listens on an address and answers requests with handlers. */
export const serveRpc = ((options: RpcServerOptions): Promise<RpcServer> => {
  const transport = (options as Partial<RpcServerOptions> | undefined)?.transport
  // `serve` reports invalid options.
  if (typeof transport?.listen !== 'function') return serve(options)
  return serve({
    ...options,
    transport: {
      connect: (address, connectOptions) => transport.connect(address, connectOptions),
      listen: async (address, handler, listenOptions) =>
        withDrain(await transport.listen(address, acceptingOldContexts(handler), listenOptions)),
    },
  })
}) as typeof serve & LegacyServeRpc

function acceptingOldContexts(handler: RequestHandler): RequestHandler {
  return (frame, context) =>
    (context as Partial<RequestContext>).peer === undefined
      ? handler(frame, withPeer(context as LegacyRequestContext)).then(inOnePiece)
      : handler(frame, context)
}

/** An address may be shared by several connections, so each request gets its own peer: a login never carries over. */
function withPeer(context: LegacyRequestContext): RequestContext {
  const ignore = (): void => undefined
  return {
    peer: { remoteAddress: context.remoteAddress, trust: ignore, disconnect: ignore },
    get signal() {
      return context.signal
    },
  }
}

function inOnePiece(frame: OutgoingFrame): Uint8Array {
  if (frame instanceof Uint8Array) return frame
  const bytes = new Uint8Array(frameByteLength(frame))
  copyFrame(frame, bytes)
  return bytes
}

function withDrain(listener: Listener): Listener {
  if (typeof listener.drain === 'function') return listener
  const close = (): Promise<void> => listener.close()
  return { address: listener.address, drain: close, close, [Symbol.asyncDispose]: close }
}
