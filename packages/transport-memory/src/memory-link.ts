import { copyFrame, FrameKind, frameByteLength, TransportError } from '@quorate/transport'
import type { Address, FrameLink, FrameReceiver, OutgoingFrame } from '@quorate/transport'
import type { Inspector } from './inspector.ts'
import type { Links, Passage } from './links.ts'

/** Settings of a {@link MemoryLink}. */
export interface LinkSettings {
  readonly links: Links
  readonly inspector: Inspector
  /** The host of this end. */
  readonly from: string
  /** The host of the other end. */
  readonly to: string
  readonly remoteAddress: Address
  readonly maxFrameBytes: number
  /** Largest frame that arrives before `trust`. */
  readonly maxStrangerFrameBytes?: number | undefined
}

/** One end of a connection in memory. */
export class MemoryLink implements FrameLink {
  readonly gone: Promise<void>
  readonly #settings: LinkSettings
  readonly #resolveGone: () => void
  #maxReceivedBytes: number
  #other: MemoryLink | undefined
  #receiver: FrameReceiver | undefined
  #ended = false
  /** Ids for duplicated frames, whose responses are discarded. */
  #repeatedId = 0xffff_ffff
  readonly #reset = (): void => {
    this.end(brokenBy(this.#settings.to))
    this.#other?.end(brokenBy(this.#settings.from))
  }

  constructor(settings: LinkSettings) {
    this.#settings = settings
    const { maxFrameBytes, maxStrangerFrameBytes = maxFrameBytes } = settings
    this.#maxReceivedBytes = Math.min(maxFrameBytes, maxStrangerFrameBytes)
    const { promise, resolve } = Promise.withResolvers<void>()
    this.gone = promise
    this.#resolveGone = resolve
  }

  get remoteAddress(): Address {
    return this.#settings.remoteAddress
  }

  get ended(): boolean {
    return this.#ended
  }

  /** Connects it to the other end and sets the receiver. Called once, first. */
  join(other: MemoryLink, receiver: FrameReceiver): void {
    this.#other = other
    this.#receiver = receiver
  }

  send(kind: FrameKind, id: number, payload: OutgoingFrame): void {
    const { maxFrameBytes, from, to, inspector } = this.#settings
    const bytes = frameByteLength(payload)
    if (bytes > maxFrameBytes) throw tooLarge(bytes, maxFrameBytes)
    const frame = copyOf(payload, bytes)
    const lost = inspector.sent({ from, to, kind, id, frame })
    this.#carry({
      bytes,
      deliver: () => this.#other?.arrive(kind, id, frame),
      ...(lost && { lost }),
      ...(kind === FrameKind.request && {
        repeat: () => {
          // The first copy belongs to its handler by the time this one arrives.
          const again = new Uint8Array(frame)
          return () => this.#other?.arrive(kind, this.#repeatedId--, again)
        },
      }),
    })
  }

  trust(): void {
    this.#maxReceivedBytes = this.#settings.maxFrameBytes
  }

  async close(): Promise<void> {
    this.#disconnect(undefined)
  }

  fail(reason: Error): void {
    this.#disconnect(reason)
  }

  /** A frame from the other end. */
  arrive(kind: FrameKind, id: number, frame: Uint8Array): void {
    // The other end does not know yet that this one is closed.
    if (this.#ended) return this.#tellOther()
    if (frame.byteLength > this.#maxReceivedBytes)
      return this.fail(tooLarge(frame.byteLength, this.#maxReceivedBytes))
    this.#receiver?.receive(kind, id, frame)
  }

  /** Closes this end. The other one does not know yet. */
  end(reason: Error | undefined): void {
    if (this.#ended) return
    this.#ended = true
    this.#receiver?.lost(reason)
    this.#resolveGone()
  }

  #disconnect(reason: Error | undefined): void {
    if (this.#ended) return
    this.end(reason)
    this.#tellOther()
  }

  #tellOther(): void {
    this.#carry({ bytes: 0, deliver: () => this.#other?.end(brokenBy(this.#settings.from)) })
  }

  #carry(passage: Omit<Passage, 'from' | 'to' | 'reset'>): void {
    const { links, from, to } = this.#settings
    links.carry({ from, to, reset: this.#reset, ...passage })
  }
}

function copyOf(payload: OutgoingFrame, bytes: number): Uint8Array {
  const copy = new Uint8Array(bytes)
  copyFrame(payload, copy)
  return copy
}

function tooLarge(bytes: number, maxBytes: number): TransportError {
  return new TransportError(
    'TRANSPORT_FRAME_TOO_LARGE',
    `a frame of ${bytes} bytes is over the limit of ${maxBytes}`,
  )
}

function brokenBy(host: string): TransportError {
  return new TransportError('TRANSPORT_DISCONNECTED', `${host} broke the connection`)
}
