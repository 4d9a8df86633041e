import { FrameKind, TransportError } from '@quorate/transport'
import { isFrameKind } from '@quorate/transport/internal'
import { COVERED_HEADER_BYTES, type Framing, HEADER_BYTES, LENGTH_BYTES } from './frame.ts'

const NOTHING = new Uint8Array(0)

/** Called for every complete frame. The payload belongs to the callee. */
export type OnFrame = (kind: FrameKind, id: number, payload: Uint8Array) => void

/** See `FlowControl.allowance`. */
export type Allowance = (frameBytes: number, arrivedBytes: number) => number

// The payload buffer is at most this many times the size of what has arrived.
const GROWTH = 4

/**
 * Splits a byte stream into frames.
 *
 * The length is checked as soon as its four bytes arrive, and is not trusted for allocation: at most four times the received
 * bytes are allocated. A payload within one chunk is a view of it, unless chunks are reused; one that spans several is copied.
 */
export class FrameParser {
  /** Largest payload from now on. */
  maxFrameBytes: number
  /** If set, it decides how much is allocated. It must halt the parser when it returns 0. */
  allowance: Allowance | undefined
  readonly #onFrame: OnFrame
  readonly #chunksAreReused: boolean
  readonly #framing: Framing
  readonly #header = new Uint8Array(HEADER_BYTES)
  #headerBytes = 0
  #kind: FrameKind = FrameKind.request
  #id = 0
  #payloadBytes = 0
  /** The payload buffer; the received part is at its start. */
  #payload = NOTHING
  #arrivedBytes = 0
  #completed = 0
  #halted = false

  /** @param chunksAreReused whether a chunk may change after {@link push} returns */
  constructor(
    maxFrameBytes: number,
    onFrame: OnFrame,
    chunksAreReused = false,
    framing: Framing = 'multiplexed',
  ) {
    this.#framing = framing
    this.maxFrameBytes = maxFrameBytes
    this.#onFrame = onFrame
    this.#chunksAreReused = chunksAreReused
  }

  /** Frames so far. */
  get completed(): number {
    return this.#completed
  }

  /** A frame has begun and is not complete. */
  get partial(): boolean {
    return this.#headerBytes > 0
  }

  /** Memory held for an incomplete frame. */
  get bufferedBytes(): number {
    return this.#payload.byteLength
  }

  /** Called from within `onFrame` or `allowance`: no further frame from this {@link push}. */
  halt(): void {
    this.#halted = true
  }

  /**
   * Takes the next bytes of the stream.
   *
   * @returns what is left of `chunk` after {@link halt}, to be pushed again; empty otherwise
   * @throws TRANSPORT_FRAME_TOO_LARGE, TRANSPORT_PROTOCOL; the stream is useless then
   */
  push(chunk: Uint8Array): Uint8Array {
    this.#halted = false
    let position = 0
    while (position < chunk.length && !this.#halted) {
      if (this.#headerBytes < HEADER_BYTES) position = this.#readHeader(chunk, position)
      else position = this.#readPayload(chunk, position)
    }
    return position === chunk.length ? NOTHING : chunk.subarray(position)
  }

  #readHeader(chunk: Uint8Array, from: number): number {
    if (this.#framing === 'size-prefixed') return this.#readSizePrefix(chunk, from)
    // Almost every header lies within one chunk, and needs no assembly.
    if (this.#headerBytes === 0 && chunk.length - from >= HEADER_BYTES) {
      this.#checkLength(readUint32(chunk, from))
      this.#endHeader(chunk[from + 4]!, readUint32(chunk, from + 5))
      return from + HEADER_BYTES
    }
    let position = from
    while (position < chunk.length && this.#headerBytes < HEADER_BYTES) {
      this.#header[this.#headerBytes++] = chunk[position++]!
      if (this.#headerBytes === 4) this.#checkLength(readUint32(this.#header, 0))
    }
    if (this.#headerBytes === HEADER_BYTES) this.#endHeader(this.#header[4]!, readUint32(this.#header, 5))
    return position
  }

  /** A size prefix stands for the header of a request whose id is its sequence number. */
  #readSizePrefix(chunk: Uint8Array, position: number): number {
    this.#header[this.#headerBytes++] = chunk[position]!
    if (this.#headerBytes === LENGTH_BYTES) {
      this.#checkLength(COVERED_HEADER_BYTES + readUint32(this.#header, 0))
      this.#endHeader(FrameKind.request, this.#completed)
    }
    return position + 1
  }

  #checkLength(length: number): void {
    if (length < COVERED_HEADER_BYTES)
      throw protocolError(`a frame of ${length} bytes is too short for its header`)
    this.#payloadBytes = length - COVERED_HEADER_BYTES
    if (this.#payloadBytes > this.maxFrameBytes) {
      throw new TransportError(
        'TRANSPORT_FRAME_TOO_LARGE',
        `the peer announced a frame of ${this.#payloadBytes} bytes, over the limit of ${this.maxFrameBytes}`,
      )
    }
  }

  #endHeader(kind: number, id: number): void {
    this.#headerBytes = HEADER_BYTES
    this.#kind = frameKind(kind)
    this.#id = id
    if (this.#payloadBytes === 0) this.#complete(NOTHING)
    else if (kind === FrameKind.cancel || kind === FrameKind.drain)
      throw protocolError(`a frame of kind ${kind} has a payload`)
  }

  #readPayload(chunk: Uint8Array, position: number): number {
    const bytes = Math.min(this.#payloadBytes - this.#arrivedBytes, chunk.length - position)
    const arrived = this.#arrivedBytes + bytes
    const capacity = this.allowance?.(this.#payloadBytes, arrived) ?? GROWTH * arrived
    if (capacity === 0) return position
    // A plain Uint8Array also when the chunk is a Buffer, so that all transports hand out the same type.
    const part = new Uint8Array(chunk.buffer, chunk.byteOffset + position, bytes)
    if (bytes === this.#payloadBytes) this.#complete(this.#chunksAreReused ? part.slice() : part)
    else this.#assemble(part, capacity)
    return position + bytes
  }

  /** Appends a part of the payload. */
  #assemble(part: Uint8Array, capacity: number): void {
    const arrived = this.#arrivedBytes + part.length
    if (this.#payload.length < arrived) {
      const grown = new Uint8Array(Math.min(this.#payloadBytes, capacity))
      grown.set(this.#payload.subarray(0, this.#arrivedBytes))
      this.#payload = grown
    }
    this.#payload.set(part, this.#arrivedBytes)
    this.#arrivedBytes = arrived
    if (arrived === this.#payloadBytes) this.#complete(this.#payload)
  }

  #complete(payload: Uint8Array): void {
    this.#headerBytes = 0
    this.#payload = NOTHING
    this.#arrivedBytes = 0
    this.#completed++
    this.#onFrame(this.#kind, this.#id, payload)
  }
}

function frameKind(byte: number): FrameKind {
  if (isFrameKind(byte)) return byte
  throw protocolError(`unknown frame kind ${byte}`)
}

function readUint32(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0
}

function protocolError(message: string): TransportError {
  return new TransportError('TRANSPORT_PROTOCOL', message)
}
