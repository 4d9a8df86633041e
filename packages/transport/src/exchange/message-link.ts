import { systemClock } from '@quorate/base'
import { ChannelGate } from '../backpressure/channel-gate.ts'
import { responseGate } from '../backpressure/response-gate.ts'
import { TransportError } from '../errors.ts'
import type { Address, OutgoingFrame, PeerIdentity } from '../transport.ts'
import { FrameKind, isFrameKind } from './frame-kind.ts'
import type { FrameLink, FrameReceiver } from './frame-link.ts'
import { copyFrame, frameByteLength } from './outgoing-frame.ts'

/** Bytes before the payload of a message: u8 kind, u32 id, big-endian. */
const HEADER_BYTES = 5
const defaultQueueBytes = 64 * 1024 * 1024

/** A message channel, such as a WebSocket, a MessagePort or a data channel. */
export interface MessageChannelPort {
  readonly remoteAddress: Address
  /** The peer's authenticated identity, if any. */
  readonly identity?: PeerIdentity | undefined
  /** Sends one message, in order. The channel takes ownership of `message`. */
  send(message: Uint8Array): void
  /**
   * Bytes of this channel that are queued for sending. With it, a store's large results wait for room instead of filling the queue.
   * It is polled while they wait. If it does not fall, they wait at most 3 s in all, and then only `maxWriteQueueBytes` applies.
   * Apart from that, each result of over half of that limit may wait 50 ms.
   */
  readonly queuedBytes?: () => number
  /**
   * Closes the channel after the queued messages, or immediately if `reason` is given. It must then call {@link
   * MessageLink.closed}.
   */
  end(reason?: Error): void
}

/** Limits of a {@link MessageLink}. */
export interface MessageLinkLimits {
  /** Maximum size of a request or response frame. */
  readonly maxFrameBytes: number
  /** Maximum frame size of a peer that is not trusted yet. @default maxFrameBytes */
  readonly maxStrangerFrameBytes?: number | undefined
  /** Bytes that may be queued for sending; a request beyond it gets TRANSPORT_OVERLOADED, and a response closes the link. @default 67_108_864 */
  readonly maxWriteQueueBytes?: number
}

/** A {@link FrameLink} over an ordered message channel, with one message per frame. */
export class MessageLink implements FrameLink {
  readonly gone: Promise<void>
  readonly #port: MessageChannelPort
  readonly #limits: MessageLinkLimits
  readonly #resolveGone: () => void
  readonly #gate: ChannelGate | undefined
  #receiver: FrameReceiver | undefined
  #maxReceivedBytes: number
  #sentBytes = 0
  #ended = false

  constructor(port: MessageChannelPort, limits: MessageLinkLimits) {
    this.#port = port
    this.#limits = limits
    this.#maxReceivedBytes = Math.min(
      limits.maxFrameBytes,
      limits.maxStrangerFrameBytes ?? limits.maxFrameBytes,
    )
    const { promise, resolve } = Promise.withResolvers<void>()
    this.gone = promise
    this.#resolveGone = resolve
    if (typeof port.queuedBytes !== 'function') return
    this.#gate = new ChannelGate({
      queuedBytes: () => port.queuedBytes!(),
      sentBytes: () => this.#sentBytes,
      maxWriteQueueBytes: limits.maxWriteQueueBytes ?? defaultQueueBytes,
      link: this,
      clock: systemClock,
    })
    Object.defineProperty(this, responseGate, { value: this.#gate })
  }

  get remoteAddress(): Address {
    return this.#port.remoteAddress
  }

  get identity(): PeerIdentity | undefined {
    return this.#port.identity
  }

  get ended(): boolean {
    return this.#ended
  }

  /** Sets the receiver. Called once, before the first message. */
  connect(receiver: FrameReceiver): void {
    this.#receiver = receiver
  }

  /** Call it with each incoming message. The receiver takes ownership of the bytes. */
  arrived(message: Uint8Array): void {
    if (this.#ended) return
    const kind = message[0]
    if (message.byteLength < HEADER_BYTES || !isFrameKind(kind)) {
      return this.fail(new TransportError('TRANSPORT_PROTOCOL', 'a message is not a frame'))
    }
    const bytes = message.byteLength - HEADER_BYTES
    if (bytes > this.#maxReceivedBytes) return this.fail(tooLarge(bytes, this.#maxReceivedBytes))
    const view = new DataView(message.buffer, message.byteOffset)
    // The port requires a plain Uint8Array, even if the message is a Buffer.
    const payload = new Uint8Array(message.buffer, message.byteOffset + HEADER_BYTES, bytes)
    this.#receiver?.receive(kind, view.getUint32(1), payload)
  }

  /** Call it when the channel has closed. */
  closed(reason = new TransportError('TRANSPORT_DISCONNECTED', `${this.remoteAddress} disconnected`)): void {
    this.#end(reason)
    this.#resolveGone()
  }

  send(kind: FrameKind, id: number, payload: OutgoingFrame): void {
    const { maxFrameBytes, maxWriteQueueBytes = defaultQueueBytes } = this.#limits
    const bytes = frameByteLength(payload)
    if (bytes > maxFrameBytes) throw tooLarge(bytes, maxFrameBytes)
    const queuedBytes = this.#port.queuedBytes?.() ?? 0
    if (queuedBytes > 0 && queuedBytes + bytes > maxWriteQueueBytes) {
      if (kind === FrameKind.response) throw this.#overflow(queuedBytes, maxWriteQueueBytes)
      throw new TransportError(
        'TRANSPORT_OVERLOADED',
        `the send queue to ${this.remoteAddress} is full (${queuedBytes} bytes); retry later`,
      )
    }
    const message = new Uint8Array(HEADER_BYTES + bytes)
    message[0] = kind
    new DataView(message.buffer).setUint32(1, id)
    copyFrame(payload, message, HEADER_BYTES)
    this.#sentBytes += message.length
    this.#port.send(message)
  }

  trust(): void {
    this.#maxReceivedBytes = this.#limits.maxFrameBytes
  }

  fail(reason: Error): void {
    if (this.#ended) return
    this.#end(reason)
    this.#port.end(reason)
  }

  close(): Promise<void> {
    if (!this.#ended) {
      this.#end(undefined)
      this.#port.end()
    }
    return this.gone
  }

  /** The caller of `send` closes the link with this error. The peer sees only a disconnect. */
  #overflow(queuedBytes: number, maxWriteQueueBytes: number): TransportError {
    const { remoteAddress } = this
    const why = `the send queue to ${remoteAddress} is full (${queuedBytes} of ${maxWriteQueueBytes} bytes); the peer reads too slowly`
    const err = new TransportError('TRANSPORT_OVERLOADED', why)
    this.#gate?.logger?.warn({ err, remoteAddress }, 'a connection was closed because its send queue is full')
    return err
  }

  #end(reason: Error | undefined): void {
    if (this.#ended) return
    this.#ended = true
    this.#receiver?.lost(reason)
  }
}

function tooLarge(bytes: number, maxBytes: number): TransportError {
  return new TransportError(
    'TRANSPORT_FRAME_TOO_LARGE',
    `a frame of ${bytes} bytes is over the limit of ${maxBytes}`,
  )
}
