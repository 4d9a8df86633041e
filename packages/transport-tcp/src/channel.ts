import type { Socket } from 'node:net'
import { type ResponseGate, responseGate } from '@quorate/transport/internal'
import { FrameKind, frameByteLength, TransportError } from '@quorate/transport'
import type { Address, FrameLink, OutgoingFrame, PeerIdentity } from '@quorate/transport'
import { disconnected } from './errors.ts'
import { type Allowance, FrameParser, type OnFrame } from './frame-parser.ts'
import { FrameWriter } from './frame-writer.ts'
import type { ResolvedTcpOptions } from './options.ts'
import { PREAMBLE, PreambleReader } from './preamble.ts'
import { ProgressWatch } from './progress-watch.ts'

/** The events of a channel, for client and server connections. */
export interface ChannelEvents {
  /** The peer's preamble was valid. */
  readonly onReady: () => void
  readonly onFrame: (kind: FrameKind, id: number, payload: Uint8Array) => void
  /** Queued bytes have been passed to the operating system. */
  readonly onSent?: () => void
  /** The channel has ended; `reason` is absent if this side closed it. Called once. */
  readonly onEnd: (reason: Error | undefined) => void
}

/** The settings of one channel. */
export interface ChannelSettings {
  readonly remoteAddress: Address
  /** The buffer passed to {@link Channel.receive} is reused after the call returns. */
  readonly chunksAreReused?: boolean
  /** Largest frame that arrives before {@link Channel.trust}. @default maxFrameBytes */
  readonly maxStrangerFrameBytes?: number | undefined
  /** Every byte of a frame counts as progress. A server does not allow this, because a peer could hold its memory for good. */
  readonly allowsSlowFrames?: boolean
  /** Set under flow control. It must pause the channel when it returns 0. */
  readonly allowance?: Allowance | undefined
}

/** Under flow control, a response is written in slices of this size. */
const sliceBytes = 256 * 1024

/** A socket that carries frames, with its preamble, parser, writer, deadlines and shutdown. */
export class Channel implements FrameLink {
  readonly remoteAddress: Address
  readonly gone: Promise<void>
  /** Set once the peer has presented a valid certificate. */
  identity: PeerIdentity | undefined
  /** See `SocketGate.roomFor`. */
  allowsBacklog = false;
  [responseGate]: ResponseGate | undefined
  readonly #socket: Socket
  readonly #options: ResolvedTcpOptions
  readonly #events: ChannelEvents
  readonly #chunksAreReused: boolean
  readonly #parser: FrameParser
  readonly #writer: FrameWriter
  readonly #reading: ProgressWatch
  readonly #writing: ProgressWatch
  readonly #isMultiplexed: boolean
  #preamble: PreambleReader | undefined
  #ended = false
  #paused = false
  /** The rest of the chunk that was being parsed when reading was paused. */
  #unread: Uint8Array[] = []
  #hasPeerEnded = false
  #resumes = 0
  #chunks = 0
  #trusted = false
  #flushes = 0

  constructor(
    socket: Socket,
    {
      remoteAddress,
      chunksAreReused = false,
      maxStrangerFrameBytes = Infinity,
      allowsSlowFrames,
      allowance,
    }: ChannelSettings,
    options: ResolvedTcpOptions,
    events: ChannelEvents,
  ) {
    this.#socket = socket
    this.#chunksAreReused = chunksAreReused
    this.remoteAddress = remoteAddress
    this.#options = options
    this.#events = events
    this.#isMultiplexed = options.framing === 'multiplexed'
    if (this.#isMultiplexed) this.#preamble = new PreambleReader()
    const onFrame: OnFrame = (kind, id, payload) => {
      if (!this.#ended) events.onFrame(kind, id, payload)
    }
    const maxFrameBytes = Math.min(options.maxFrameBytes, maxStrangerFrameBytes)
    this.#parser = new FrameParser(maxFrameBytes, onFrame, chunksAreReused, options.framing)
    this.#parser.allowance = allowance
    const onSent = (): void => {
      this.#flushes++
      events.onSent?.()
    }
    this.#writer = new FrameWriter(socket, onSent, allowance && sliceBytes)
    const { clock, frameTimeoutMs, writeTimeoutMs } = options
    this.#reading = new ProgressWatch(clock, {
      timeoutMs: frameTimeoutMs,
      pending: () => this.#parser.partial && !this.#paused,
      progress: () => (allowsSlowFrames === true ? this.#chunks : this.#parser.completed) + this.#resumes,
      onStall: () => this.#failProtocol(`a frame did not arrive in full within ${frameTimeoutMs} ms`),
    })
    this.#writing = new ProgressWatch(clock, {
      timeoutMs: writeTimeoutMs,
      pending: () => this.#writer.queuedBytes > 0,
      progress: () => this.#flushes,
      onStall: () => this.#failProtocol(`the peer did not read the sent data within ${writeTimeoutMs} ms`),
    })
    const { promise, resolve } = Promise.withResolvers<void>()
    this.gone = promise
    // A size-prefixed peer may disconnect without awaiting responses, so the frames that it has sent are delivered first.
    if (!this.#isMultiplexed) socket.allowHalfOpen = true
    socket
      .on('end', () => {
        this.#hasPeerEnded = true
        if (this.#isMultiplexed || this.#unread.length === 0) this.fail(disconnected(remoteAddress))
      })
      .on('error', (error) => this.fail(disconnected(remoteAddress, error)))
      .on('close', () => {
        this.fail(disconnected(remoteAddress))
        resolve()
      })
  }

  /** Bytes that wait to be sent. */
  get queuedBytes(): number {
    return this.#writer.queuedBytes
  }

  /** Queued bytes, plus received bytes that are not delivered yet. */
  get bufferedBytes(): number {
    let bytes = this.#writer.queuedBytes + this.#parser.bufferedBytes
    for (const chunk of this.#unread) bytes += chunk.byteLength
    return bytes
  }

  /** Frames that have arrived so far. */
  get receivedFrames(): number {
    return this.#parser.completed
  }

  get ended(): boolean {
    return this.#ended
  }

  /** Sends this side's preamble. Called once, before any frame. */
  sendPreamble(): void {
    const { keepAliveDelayMs } = this.#options
    this.#socket.setNoDelay(true)
    if (keepAliveDelayMs > 0) this.#socket.setKeepAlive(true, keepAliveDelayMs)
    if (this.#isMultiplexed) this.#socket.write(PREAMBLE)
    else this.#events.onReady()
  }

  send(kind: FrameKind, id: number, payload: OutgoingFrame): void {
    const { maxFrameBytes, maxWriteQueueBytes } = this.#options
    const bytes = frameByteLength(payload)
    if (bytes > maxFrameBytes) {
      throw new TransportError(
        'TRANSPORT_FRAME_TOO_LARGE',
        `a frame of ${bytes} bytes is over the limit of ${maxFrameBytes}`,
      )
    }
    const queuedBytes = this.#writer.queuedBytes
    if (queuedBytes > 0 && queuedBytes + bytes > maxWriteQueueBytes && !this.allowsBacklog) {
      throw new TransportError(
        'TRANSPORT_OVERLOADED',
        `the send queue to ${this.remoteAddress} is full (${queuedBytes} bytes); retry later`,
      )
    }
    if (this.#isMultiplexed) this.#writer.write(kind, id, payload, bytes)
    else if (kind === FrameKind.response) this.#writer.writeSizePrefixed(payload, bytes)
    // This framing cannot fail a single request, so the connection closes.
    else throw new TypeError('a response frame must be a Uint8Array or an array of Uint8Arrays')
    this.#writing.look()
  }

  /** Whether the layer above has authenticated the peer. */
  get trusted(): boolean {
    return this.#trusted
  }

  trust(): void {
    this.#trusted = true
    this.#parser.maxFrameBytes = this.#options.maxFrameBytes
  }

  /** Delivers no frame and reads nothing until {@link resume}, so that TCP slows the peer down. */
  pause(): void {
    this.#paused = true
    this.#parser.halt()
    this.#socket.pause()
  }

  resume(): void {
    this.#paused = false
    this.#resumes++
    const unread = this.#unread
    this.#unread = []
    for (const chunk of unread) this.receive(chunk)
    if (this.#hasPeerEnded && this.#unread.length === 0) this.fail(disconnected(this.remoteAddress))
    if (this.#paused) return
    this.#reading.look()
    this.#socket.resume()
  }

  get paused(): boolean {
    return this.#paused
  }

  fail(reason: Error): void {
    if (this.#ended) return
    this.#end(reason)
    this.#socket.destroy()
  }

  async close(): Promise<void> {
    if (!this.#ended) {
      this.#end(undefined)
      this.#writer.flush()
      const cancel = this.#options.clock.setTimer(this.#options.closeTimeoutMs, () => this.#socket.destroy())
      this.#socket.once('close', cancel)
      this.#socket.destroySoon()
    }
    await this.gone
  }

  /** The next bytes that the peer sent. */
  receive(chunk: Uint8Array): void {
    if (this.#ended) return
    if (this.#paused) return this.#keep(chunk)
    this.#chunks++
    try {
      const frames = this.#preamble === undefined ? chunk : this.#readPreamble(chunk)
      if (frames === undefined) return
      const rest = this.#parser.push(frames)
      if (rest.length > 0) this.#keep(rest)
    } catch (error) {
      return this.fail(error as Error)
    }
    if (!this.#ended) this.#reading.look()
  }

  /** Call it from the socket's `data` event. A socket whose buffer is full stops reading, so a paused one holds a chunk less. */
  giveBackUnread(): void {
    const last = this.#unread.at(-1)
    if (last !== undefined && last.byteLength >= this.#socket.readableHighWaterMark)
      this.#socket.unshift(this.#unread.pop())
  }

  #keep(unread: Uint8Array): void {
    this.#unread.push(this.#chunksAreReused ? unread.slice() : unread)
  }

  #readPreamble(chunk: Uint8Array): Uint8Array | undefined {
    const rest = this.#preamble?.push(chunk)
    if (rest !== undefined) {
      this.#preamble = undefined
      this.#events.onReady()
    }
    return rest
  }

  #failProtocol(message: string): void {
    this.fail(new TransportError('TRANSPORT_PROTOCOL', message))
  }

  #end(reason: Error | undefined): void {
    this.#ended = true
    this.#reading.cancel()
    this.#writing.cancel()
    this.#events.onEnd(reason)
  }
}
