import type { NodeId } from '@quorate/raft'
import {
  AnsweringEnd,
  type FrameKind,
  type FrameLink,
  type FrameReceiver,
  type OutgoingFrame,
  RequestingEnd,
  type RequestHandler,
  type Transport,
  TransportError,
} from '@quorate/transport'
import { responseGate } from '@quorate/transport/internal'
import { bytesOf } from './frame.ts'
import type { NodeClock } from './node-clock.ts'
import { type QueueOptions, type ResponseQueue, responseQueues } from './response-queues.ts'
import type { VirtualTime } from './virtual-time.ts'

/** Options of {@link Streams}. */
export interface StreamOptions {
  readonly latencyMs: number
  /** The rate of each connection, from its listener and to it. */
  readonly downBytesPerMs: number
  readonly upBytesPerMs: number
  readonly queuesAt: (address: string) => QueueOptions
  /** A response of `bytes` has entered the queue of a connection from the process `clientId` to `address`. */
  readonly onQueued: (queue: ResponseQueue, bytes: number, address: string, clientId: NodeId) => void
}

interface Process {
  readonly id: NodeId
  readonly clock: NodeClock
}

interface Listening extends Process {
  readonly handler: RequestHandler
  readonly openQueue: ReturnType<typeof responseQueues>
}

/**
 * Connections that deliver their frames in order and at a limited rate, as TCP does. Unlike on the `SimulatedNetwork`, a frame is
 * lost only with its connection, and a process that stops reading fills the queues of its peers.
 */
export class Streams {
  readonly time: VirtualTime
  readonly options: StreamOptions
  /** The ends of the open connections. */
  readonly ends: Set<StreamEnd> = new Set()
  /** The processes that do not read. */
  readonly stopped: Set<NodeId> = new Set()
  readonly #longestStopMs = new Map<NodeId, number>()
  readonly #listeners = new Map<string, Listening>()

  constructor(time: VirtualTime, options: StreamOptions) {
    this.time = time
    this.options = options
  }

  /** The bytes of the responses that have been queued, and have not arrived. */
  get responseBytes(): number {
    return [...this.ends].reduce((sum, end) => sum + (end.queue === undefined ? 0 : end.undeliveredBytes), 0)
  }

  transport(id: NodeId, clock: NodeClock): Transport {
    return {
      // The lowest limit to which a store fits its messages.
      maxFrameBytes: 262_144,
      listen: async (address, handler) => {
        const openQueue = responseQueues(clock, this.options.queuesAt(address))
        this.#listeners.set(address, { id, clock, handler, openQueue })
        const close = async (): Promise<void> => clock.enter(() => this.#listeners.delete(address))
        return { address, close, drain: close, [Symbol.asyncDispose]: close }
      },
      connect: async (address) => {
        const listener = this.#listeners.get(address)
        if (listener === undefined)
          throw new TransportError('TRANSPORT_REFUSED', `${address} has no listener`)
        const near: StreamEnd = new StreamEnd(this, { id, clock }, address, () => far)
        const far: StreamEnd = new StreamEnd(this, listener, String(id), () => near)
        far.queue = listener.openQueue(far)
        far.receiver = new AnsweringEnd(
          Object.assign(far, { [responseGate]: far.queue.gate }),
          listener.handler,
        )
        return (near.receiver = new RequestingEnd(near, 10_000))
      },
    }
  }

  /** The process `id` reads nothing for `ms`. */
  stopReading(id: NodeId, ms: number): void {
    this.stopped.add(id)
    this.#longestStopMs.set(id, Math.max(ms, this.#longestStopMs.get(id) ?? 0))
    this.time.setTimer(ms, () => {
      this.stopped.delete(id)
      for (const end of this.ends) end.pump()
    })
  }

  /** Whether the process `id` has ever begun to read nothing for at least `ms`. */
  hasStopped(id: NodeId, ms: number): boolean {
    return (this.#longestStopMs.get(id) ?? 0) >= ms
  }

  /** Breaks the connections of the process `id`. With `isDead`, its listeners go too. */
  reset(id: NodeId, isDead = false): void {
    for (const [address, listener] of this.#listeners)
      if (isDead && listener.id === id) this.#listeners.delete(address)
    for (const end of this.ends) if (end.process.id === id) end.fail(disconnected())
  }
}

/** One end of a connection, with the frames that it has yet to send. */
class StreamEnd implements FrameLink {
  readonly process: Process
  readonly remoteAddress: string
  readonly gone: Promise<void>
  receiver: FrameReceiver | undefined
  /** Only at a listener. */
  queue: ResponseQueue | undefined
  ended = false
  undeliveredBytes = 0
  readonly #streams: Streams
  readonly #other: () => StreamEnd
  readonly #resolveGone: () => void
  readonly #unsent: { readonly kind: FrameKind; readonly id: number; readonly bytes: Uint8Array }[] = []
  #isSending = false

  constructor(streams: Streams, process: Process, remoteAddress: string, other: () => StreamEnd) {
    this.process = process
    this.remoteAddress = remoteAddress
    this.#streams = streams
    this.#other = other
    const { promise, resolve } = Promise.withResolvers<void>()
    this.gone = promise
    this.#resolveGone = resolve
    streams.ends.add(this)
  }

  send(kind: FrameKind, id: number, payload: OutgoingFrame): void {
    if (this.ended) return
    const bytes = bytesOf(payload)
    const other = this.#other()
    this.#unsent.push({ kind, id, bytes })
    this.undeliveredBytes += bytes.length
    this.queue?.change(bytes.length)
    if (this.queue)
      this.#streams.options.onQueued(this.queue, bytes.length, other.remoteAddress, other.process.id)
    this.pump()
  }

  /** Sends the next frame, if the peer reads. */
  pump(): void {
    const { time, options, stopped } = this.#streams
    const other = this.#other()
    if (this.#isSending || this.ended || stopped.has(other.process.id)) return
    const frame = this.#unsent.shift()
    if (frame === undefined) return
    const { length } = frame.bytes
    const arrive = (): void => {
      this.undeliveredBytes -= length
      if (!other.ended) other.receiver!.receive(frame.kind, frame.id, frame.bytes)
    }
    this.#isSending = true
    time.setTimer(length / (this.queue ? options.downBytesPerMs : options.upBytesPerMs), () => {
      if (this.ended) return
      this.#isSending = false
      time.setTimer(options.latencyMs, () => other.process.clock.enter(arrive))
      this.pump()
      this.queue?.change(-length)
    })
  }

  trust(): void {}

  async close(): Promise<void> {
    this.#end(undefined)
  }

  fail(reason: Error): void {
    this.#end(reason)
  }

  #end(reason: Error | undefined): void {
    if (this.ended) return
    const { time, options, ends } = this.#streams
    this.ended = true
    ends.delete(this)
    time.setTimer(options.latencyMs, () => this.#other().fail(disconnected()))
    this.process.clock.enter(() => {
      this.receiver!.lost(reason)
      this.queue?.change(-this.queue.queuedBytes)
      this.#resolveGone()
    })
  }
}

function disconnected(): TransportError {
  return new TransportError('TRANSPORT_DISCONNECTED', 'the connection was reset')
}
