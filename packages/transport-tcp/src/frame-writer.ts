import type { Writable } from 'node:stream'
import { defer } from '@quorate/base/internal'
import type { FrameKind, OutgoingFrame } from '@quorate/transport'
import { COVERED_HEADER_BYTES, HEADER_BYTES, LENGTH_BYTES } from './frame.ts'

const BLOCK_BYTES = 16 * 1024
/** Larger payloads are passed to the socket without a copy. */
const MAX_COPIED_BYTES = 4 * 1024

/**
 * Writes frames to a socket. Everything written in one event-loop tick is sent in one system call.
 *
 * Small payloads are copied; a large one must not change until the peer has responded.
 */
export class FrameWriter {
  readonly #socket: Writable
  readonly #onSent: () => void
  readonly #sliceBytes: number
  /** Only ever written forward; once full it is left to the socket and the collector, never reused. */
  #block = Buffer.alloc(0)
  #flushedTo = 0
  #writtenTo = 0
  #pieces: Uint8Array[] = []
  #unflushedBytes = 0
  #scheduled = false
  /** The socket is writing a slice, and the next one waits for that. */
  #isWritingSlice = false

  /**
   * @param onSent called when what was written has been handed to the operating system
   * @param sliceBytes the most that the socket is given at a time, so that progress is visible within a large frame
   */
  constructor(socket: Writable, onSent: () => void, sliceBytes = Infinity) {
    this.#sliceBytes = sliceBytes
    this.#socket = socket
    this.#onSent = onSent
  }

  /** Bytes that have not reached the operating system. */
  get queuedBytes(): number {
    return this.#unflushedBytes + this.#socket.writableLength
  }

  /** Queues one frame, whose payload has `payloadBytes`. */
  write(kind: FrameKind, id: number, payload: OutgoingFrame, payloadBytes: number): void {
    const isSmall = payload instanceof Uint8Array && payloadBytes <= MAX_COPIED_BYTES
    this.#reserve(isSmall ? HEADER_BYTES + payloadBytes : HEADER_BYTES)
    let position = this.#block.writeUInt32BE(COVERED_HEADER_BYTES + payloadBytes, this.#writtenTo)
    position = this.#block.writeUInt8(kind, position)
    this.#writtenTo = this.#block.writeUInt32BE(id, position)
    this.#endFrame(payload, HEADER_BYTES + payloadBytes)
  }

  /** Queues one frame in size-prefixed framing. An empty list of pieces is not sent. */
  writeSizePrefixed(payload: OutgoingFrame, payloadBytes: number): void {
    if (payload.length === 0 && !(payload instanceof Uint8Array)) return
    this.#reserve(LENGTH_BYTES)
    this.#writtenTo = this.#block.writeUInt32BE(payloadBytes, this.#writtenTo)
    this.#endFrame(payload, LENGTH_BYTES + payloadBytes)
  }

  #endFrame(payload: OutgoingFrame, frameBytes: number): void {
    if (payload instanceof Uint8Array) this.#append(payload)
    else for (const piece of payload) this.#append(piece)
    this.#unflushedBytes += frameBytes
    this.#schedule()
  }

  /** Hands everything to the socket now. */
  flush(): void {
    this.#send(Infinity)
  }

  #send(maxBytes: number): void {
    this.#endPiece()
    if (this.#pieces.length === 0 || this.#socket.destroyed) return
    this.#isWritingSlice = this.#unflushedBytes > maxBytes
    const pieces = this.#isWritingSlice ? this.#takeSlice(maxBytes) : this.#pieces
    if (!this.#isWritingSlice) this.#pieces = []
    this.#unflushedBytes = this.#isWritingSlice ? this.#unflushedBytes - maxBytes : 0
    const last = pieces.length - 1
    if (last > 0) this.#socket.cork()
    for (let index = 0; index < last; index += 1) this.#socket.write(pieces[index])
    this.#socket.write(pieces[last], this.#isWritingSlice ? this.#onSliceSent : this.#onSent)
    if (last > 0) this.#socket.uncork()
  }

  readonly #onSliceSent = (): void => {
    this.#isWritingSlice = false
    this.#onSent()
    this.#send(this.#sliceBytes)
  }

  /** Removes exactly `bytes` from the front of the pieces, which hold more than that. */
  #takeSlice(bytes: number): Uint8Array[] {
    let [count, left] = [0, bytes]
    while (this.#pieces[count]!.byteLength <= left) left -= this.#pieces[count++]!.byteLength
    const divided = this.#pieces[count]!
    const slice = this.#pieces.splice(0, count + 1, divided.subarray(left))
    slice[count] = divided.subarray(0, left)
    return slice
  }

  #append(piece: Uint8Array): void {
    if (piece.byteLength > MAX_COPIED_BYTES) {
      this.#endPiece()
      this.#pieces.push(piece)
      return
    }
    this.#reserve(piece.byteLength)
    this.#block.set(piece, this.#writtenTo)
    this.#writtenTo += piece.byteLength
  }

  #reserve(bytes: number): void {
    if (this.#block.length - this.#writtenTo >= bytes) return
    this.#endPiece()
    this.#block = Buffer.allocUnsafeSlow(BLOCK_BYTES)
    this.#flushedTo = 0
    this.#writtenTo = 0
  }

  #endPiece(): void {
    if (this.#writtenTo === this.#flushedTo) return
    this.#pieces.push(this.#block.subarray(this.#flushedTo, this.#writtenTo))
    this.#flushedTo = this.#writtenTo
  }

  #schedule(): void {
    if (this.#scheduled) return
    this.#scheduled = true
    // After the pending promise jobs, so that responses that are ready together are sent together.
    defer.tick(this.#sendScheduled)
  }

  readonly #sendScheduled = (): void => {
    this.#scheduled = false
    if (!this.#isWritingSlice) this.#send(this.#sliceBytes)
  }
}
