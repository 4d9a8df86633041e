import { type Clock, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import type { DeliveryError } from '@quorate/raft'
import {
  type Connection,
  type OutgoingFrame,
  type RequestContext,
  type Transport,
  TransportError,
} from '@quorate/transport'
import { largeResultBytes, responseGate } from '@quorate/transport/internal'
import { bytesOf } from './frame.ts'
import type { Channel } from './network.ts'
import { type ResponseQueue, responseQueues } from './response-queues.ts'

/** A frame on a connection. Without `frame`, it opens the connection. */
export interface Segment {
  readonly connection: symbol
  readonly frame?: Uint8Array
}

/** Milliseconds without a response after which a connection breaks, as TCP's does. */
const timeoutMs = 120_000

/** The rate at which large responses leave the queue of a connection. */
const bytesPerMs = 100_000

const nothing = (): Promise<void> => Promise.resolve()

/**
 * The transport of one process over the simulated network, for the real RPC clients and servers. An address is a node's id.
 * Its connections have the gate of `tcp()`, with the default limits.
 *
 * @param onSent - called after each request has left
 */
export function networkTransport(
  channel: Channel<Segment, Uint8Array | 'reset'>,
  clock: Clock,
  onSent: (frame: Uint8Array) => void,
): Transport {
  return {
    async listen(address, handler) {
      const contexts = new Map<symbol, RequestContext & { readonly queue: ResponseQueue }>()
      const openQueue = responseQueues(clock)
      const stop = channel.serve(async ({ connection, frame }) => {
        if (frame === undefined) {
          const disconnect = (): void => void contexts.delete(connection)
          const queue = openQueue({ ended: false, fail: disconnect })
          const peer = { remoteAddress: 'client', trust() {}, disconnect, [responseGate]: queue.gate }
          contexts.set(connection, { peer, queue, signal: new AbortController().signal })
          return new Uint8Array()
        }
        const context = contexts.get(connection)
        if (context === undefined) return 'reset'
        const response = bytesOf(await handler(frame, context))
        if (response.length < largeResultBytes) return response
        context.queue.change(response.length)
        await sleep(clock, context.queue.queuedBytes / bytesPerMs)
        context.queue.change(-response.length)
        return response
      })
      const close = async (): Promise<void> => stop()
      return { address, drain: nothing, close, [Symbol.asyncDispose]: close }
    },

    async connect(address, options): Promise<Connection> {
      const connection = Symbol(address)
      const send = (segment: Segment) => channel.request(Number(address), segment, { timeoutMs })
      const opened = send({ connection }).catch(({ reason }: DeliveryError) => {
        throw new TransportError(reason === 'refused' ? 'TRANSPORT_REFUSED' : 'TRANSPORT_UNREACHABLE', reason)
      })
      await raceSignal(opened, options?.signal)
      const closed = Promise.withResolvers<Error | undefined>()
      const pending = new Set<(error: Error) => void>()
      let isOpen = true
      const end = (error?: Error): void => {
        isOpen = false
        closed.resolve(error)
        for (const reject of pending) reject(error ?? disconnected())
      }
      const request = (frame: OutgoingFrame): Promise<Uint8Array> =>
        new Promise((resolve, reject) => {
          if (!isOpen) return reject(new TransportError('TRANSPORT_CLOSED', 'the connection is closed'))
          pending.add(reject)
          const bytes = bytesOf(frame)
          void send({ connection, frame: bytes })
            .catch(() => 'reset' as const)
            .then((response) => (response === 'reset' ? end(disconnected()) : resolve(response)))
            .then(() => pending.delete(reject))
          onSent(bytes)
        })
      const close = async (): Promise<void> => end()
      return {
        remoteAddress: address,
        request: (frame, given) => raceSignal(request(frame), given?.signal as AbortSignal | undefined),
        closed: closed.promise,
        close,
        [Symbol.asyncDispose]: close,
      }
    },
  }
}

function disconnected(): TransportError {
  return new TransportError('TRANSPORT_DISCONNECTED', 'the connection was reset')
}
