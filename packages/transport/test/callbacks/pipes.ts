import { manualClock } from '@quorate/base/testing'
import type { Test } from 'tap'
import { z } from 'zod'
import { type Any, recordPort } from '../../../base/test/support/recorder.ts'
import {
  AnsweringEnd,
  defineApi,
  handle,
  MessageLink,
  RequestingEnd,
  type RequestHandler,
  rpcClient,
  serveRpc,
  type Transport,
} from '../../src/index.ts'

export const identity = { subject: 'CN=alice', alternativeNames: [] }

export const echo = defineApi({
  key: 1,
  name: 'Echo',
  versions: [{ request: z.string(), response: z.string() }],
})

/** One connection in this process, whose client has a certificate. `channel` records the client's port. */
export function pipe(handler: RequestHandler, onSettled?: () => void) {
  const portTo = (other: () => MessageLink, remoteAddress: string) => ({
    remoteAddress,
    identity,
    send: (message: Uint8Array) => queueMicrotask(() => other().arrived(message)),
    queuedBytes: () => 0,
    end: () => queueMicrotask(() => [near, far].forEach((link) => link.closed())),
  })
  const limits = { maxFrameBytes: 65_536 }
  const channel = recordPort(portTo(() => far, 'server'))
  const near: MessageLink = new MessageLink(channel.port, limits)
  const far: MessageLink = new MessageLink(
    portTo(() => near, 'client'),
    limits,
  )
  const link = recordPort(near)
  const connection = new RequestingEnd(link.port, 100)
  const receiver = recordPort(connection)
  near.connect(receiver.port)
  far.connect(new AnsweringEnd(far, handler, onSettled))
  return { connection, channel, link, receiver }
}

/** A server of {@link echo} on a manual clock, and its clients. */
export async function served(t: Test, options: object = {}) {
  const clock = manualClock()
  let listening: RequestHandler
  const close = () => Promise.resolve()
  const transport = recordPort<Transport>({
    async listen(address, handler) {
      listening = handler
      return { address, drain: close, close, [Symbol.asyncDispose]: close }
    },
    connect: async () => pipe(listening).connection,
  })
  const place = { transport: transport.port, address: 'server', clock }
  const server = await serveRpc({ ...place, handlers: [handle(echo, (text) => text)], ...options })
  t.teardown(() => server.close())

  /** Returns a function that sends requests over a new connection. */
  function connect(more: object = {}, api: Any = echo) {
    const client = rpcClient({ ...place, random: () => 0.5, ...more })
    t.teardown(() => client.close())
    return (body: unknown) => clock.settle(client.request(api, body))
  }
  return { clock, transport, connect }
}
