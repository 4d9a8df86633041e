/** A user's transport over message channels. Unlike the memory transport, it has a bandwidth and counts its queue, so results wait for room. */
import { systemClock } from '@quorate/base'
import {
  AcceptedConnections,
  AnsweringEnd,
  MessageLink,
  RequestingEnd,
  type RequestHandler,
  type Transport,
  TransportError,
} from '@quorate/transport'
import type { World } from '../world.ts'

export interface ChannelOptions {
  /** From the listener to its client. @default unlimited */
  readonly downBytesPerMs?: number
  /** @default `downBytesPerMs` */
  readonly upBytesPerMs?: number
  /** The queue counts a message until its acknowledgement is back. @default until it has left */
  readonly countsInFlight?: boolean
  readonly maxWriteQueueBytes?: number
}

const maxFrameBytes = 16 * 2 ** 20

/** @returns the transport of each host */
export function channels(world: World, options: ChannelOptions = {}): (host: string) => Transport {
  const { downBytesPerMs = Infinity, upBytesPerMs = downBytesPerMs, countsInFlight = false } = options
  const { maxWriteQueueBytes = 64 * 2 ** 20 } = options
  const latencyMs = world.setting.roundTripMs / 2
  const listeners = new Map<string, { handler: RequestHandler; accepted: AcceptedConnections }>()

  function linkOf(from: string, remoteAddress: string, bytesPerMs: number, other: () => MessageLink) {
    let queuedBytes = 0
    let idleMs = 0
    const inTransit: Uint8Array[] = []
    const send = (message: Uint8Array): void => {
      const bytes = message.length
      const nowMs = systemClock.now()
      world.sent(from, message[0]!, bytes)
      queuedBytes += bytes
      inTransit.push(message)
      idleMs = Math.max(idleMs, nowMs) + bytes / bytesPerMs
      systemClock.setTimer(
        idleMs - nowMs + (countsInFlight ? 2 * latencyMs : 0),
        () => (queuedBytes -= bytes),
      )
      systemClock.setTimer(idleMs - nowMs + latencyMs, () => other().arrived(inTransit.shift()!))
    }
    const end = (): void => queueMicrotask(() => [link, other()].forEach((each) => each.closed()))
    const link: MessageLink = new MessageLink(
      { remoteAddress, send, end, queuedBytes: () => queuedBytes },
      { maxFrameBytes, maxWriteQueueBytes },
    )
    return link
  }

  return (host) => ({
    maxFrameBytes,
    async listen(address, handler) {
      const accepted = new AcceptedConnections()
      listeners.set(address, { handler, accepted })
      const close = (): Promise<void> => (listeners.delete(address), accepted.close())
      return { address, close, drain: close, [Symbol.asyncDispose]: close }
    },
    async connect(address) {
      const listener = listeners.get(address)
      if (listener === undefined) throw new TransportError('TRANSPORT_REFUSED', `${address} has no listener`)
      const near: MessageLink = linkOf(host, address, upBytesPerMs, () => far)
      const far: MessageLink = linkOf(address, host, downBytesPerMs, () => near)
      const answering = new AnsweringEnd(far, listener.handler)
      far.connect(answering)
      listener.accepted.add(answering)
      const connection = new RequestingEnd(near, 10_000)
      near.connect(connection)
      return connection
    },
  })
}
