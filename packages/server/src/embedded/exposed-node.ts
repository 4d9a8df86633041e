import type { Address, RequestHandler } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'

/** A socket on loopback for a node whose peers reach it in memory. */
export interface ExposedNode {
  readonly address: Address
  /** Requests wait for this call. */
  serve(handler: RequestHandler): void
  close(): Promise<void>
}

/** Binds a free port, because a node needs its address before it starts. */
export async function exposeNode(): Promise<ExposedNode> {
  const { promise: handler, resolve: serve } = Promise.withResolvers<RequestHandler>()
  const listener = await tcp().listen('127.0.0.1:0', async (frame, context) =>
    (await handler)(frame, context),
  )
  return { address: listener.address, serve, close: () => listener.close() }
}
