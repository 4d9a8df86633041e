import { MessageChannel, type MessagePort } from 'node:worker_threads'
import {
  AcceptedConnections,
  AnsweringEnd,
  MessageLink,
  type MessageLinkLimits,
  RequestingEnd,
  type Transport,
  TransportError,
} from '@quorate/transport'
import type { Call, Reply } from './switchboard.ts'

/** The transport between threads. `line` comes from a `Switchboard`, and an address is any non-empty string. */
export function workerTransport(line: MessagePort, { maxFrameBytes = 16 * 1024 * 1024 } = {}): Transport {
  const listeners = new Map<string, (port: MessagePort) => void>()
  line.on('message', ({ address, port }: Call & { type: 'connect' }) => {
    const accept = listeners.get(address)
    if (accept !== undefined) return accept(port)
    port.postMessage('refused' satisfies Reply)
    port.close()
  })
  line.unref()

  return {
    maxFrameBytes,
    async listen(address, handler, { maxStrangerFrameBytes } = {}) {
      if (address === '')
        throw new TransportError('TRANSPORT_ADDRESS_INVALID', 'an address must not be empty')
      const { port1: port, port2: far } = new MessageChannel()
      line.postMessage({ type: 'listen', address, port: far } satisfies Call, [far])
      if ((await firstReply(port)) !== 'ready')
        throw new TransportError('TRANSPORT_ADDRESS_IN_USE', `${address} is already in use`)
      const accepted = new AcceptedConnections()
      listeners.set(address, (port) => {
        port.postMessage('ready' satisfies Reply)
        const link = linkOver(port, 'a thread', { maxFrameBytes, maxStrangerFrameBytes })
        const end = new AnsweringEnd(link, handler)
        link.connect(end)
        accepted.add(end)
      })
      const stop = (): void => {
        if (listeners.delete(address)) line.postMessage({ type: 'leave', address } satisfies Call, [])
      }
      const close = async (): Promise<void> => {
        stop()
        await accepted.close()
      }
      return {
        address,
        async drain({ signal } = {}) {
          stop()
          await accepted.drain(signal)
          await close()
        },
        close,
        [Symbol.asyncDispose]: close,
      }
    },

    async connect(address, { signal } = {}) {
      signal?.throwIfAborted()
      const { port1: port, port2: far } = new MessageChannel()
      const link = linkOver(port, address, { maxFrameBytes })
      const end = new RequestingEnd(link, 65_536)
      link.connect(end)
      line.postMessage({ type: 'connect', address, port: far } satisfies Call, [far])
      const abort = (): void => port.close()
      signal?.addEventListener('abort', abort, { once: true })
      const reply = await firstReply(port)
      signal?.removeEventListener('abort', abort)
      if (reply === 'ready') return end
      port.close()
      signal?.throwIfAborted()
      throw new TransportError('TRANSPORT_REFUSED', `no thread listens at ${address}`)
    },
  }
}

/** The peer's first message, which is text; all later frames are binary. A closed port means that the connection was refused. */
function firstReply(port: MessagePort): Promise<Reply> {
  return new Promise((resolve) => {
    port.on('message', (message: Reply | Uint8Array) => {
      if (typeof message === 'string') resolve(message)
    })
    port.once('close', () => resolve('refused'))
  })
}

function linkOver(port: MessagePort, remoteAddress: string, limits: MessageLinkLimits): MessageLink {
  const link = new MessageLink(
    {
      remoteAddress,
      send: (message) => port.postMessage(message, [message.buffer as ArrayBuffer]),
      end: () => port.close(),
    },
    limits,
  )
  port.on('message', (message: Reply | Uint8Array) => {
    if (typeof message !== 'string') link.arrived(message)
  })
  port.on('close', () => link.closed())
  return link
}
