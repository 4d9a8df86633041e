import { maxPayloadBytes } from '@quorate/base/internal'
import {
  encodeAnswer,
  maxPartitionsPerMessage,
  type NewAnswer,
  partitionBytes,
  type Piece,
  responseBytes,
} from './replica-fetch-api.ts'

/** An answer, and the size of its records or its producer state. */
export interface SizedAnswer {
  readonly answer: NewAnswer
  readonly bytes: number
}

/** A response that is being filled. */
export interface OpenResponse {
  readonly answers: readonly NewAnswer[]
  readonly pieces: readonly Piece[]
  /** The bytes of records that the next answer should have at most. The response is full if this is not positive. */
  room(): number
  /** Adds an answer, or queues it for later responses if it does not fit. */
  add(answer: SizedAnswer): void
}

/** What a response with a single answer adds to its records, at most. */
const envelopeBytes = 1_024

/**
 * Fits the answers of one session to the frame limit, and to the size that the follower asks for. An answer that does not fit waits
 * for the next response. One that is larger than a whole response is sent in pieces, so no response outlasts its timeout on a slow link.
 */
export class AnswerQueue {
  readonly #maxPayloadBytes: number
  readonly #maxWholeBytes: number
  /** A response ends with the first answer that it queues, so this holds one for each request in flight at most. */
  readonly #waiting: SizedAnswer[] = []
  #split: { readonly answerId: number; readonly bytes: Uint8Array; sent: number } | undefined
  #nextAnswerId = 0

  constructor(maxFrameBytes: number | undefined) {
    this.#maxPayloadBytes = maxPayloadBytes(maxFrameBytes)
    this.#maxWholeBytes = Math.max(this.#maxPayloadBytes, (maxFrameBytes ?? Infinity) - envelopeBytes)
  }

  get isEmpty(): boolean {
    return this.#split === undefined && this.#waiting.length === 0
  }

  /** Whether an answer of this size fits a frame of its own. */
  fitsFrame(bytes: number): boolean {
    return bytes <= this.#maxWholeBytes
  }

  /** Starts the response to a request for `maxBytes` with what is queued. */
  begin(maxBytes: number): OpenResponse {
    const isPaced = maxBytes < responseBytes
    const limit = Math.min(isPaced ? Math.max(maxBytes, 2 * partitionBytes) : Infinity, this.#maxPayloadBytes)
    const target = Math.min(limit, responseBytes)
    const answers: NewAnswer[] = []
    const pieces: Piece[] = []
    let used = 0
    const addPiece = (): void => {
      const piece = this.#takePiece(target)
      pieces.push(piece)
      used += piece.bytes.length
    }
    const place = ({ answer, bytes }: SizedAnswer): boolean => {
      const fits = used + partitionBytes + bytes <= limit
      if (!fits && (used > 0 || this.#split !== undefined)) return false
      if (fits) {
        answers.push(answer)
        used += partitionBytes + bytes
      } else {
        this.#split = { answerId: this.#nextAnswerId++, bytes: encodeAnswer(answer), sent: 0 }
        addPiece()
      }
      return true
    }
    if (this.#split !== undefined) addPiece()
    while (this.#waiting.length > 0 && place(this.#waiting[0]!)) this.#waiting.shift()
    let isFull = !this.isEmpty
    return {
      answers,
      pieces,
      room: () => (isFull || answers.length >= maxPartitionsPerMessage ? 0 : target - used - partitionBytes),
      add: (answer) => {
        if (place(answer)) return
        this.#waiting.push(answer)
        isFull = true
      },
    }
  }

  #takePiece(maxBytes: number): Piece {
    const split = this.#split!
    const { answerId, bytes, sent: start } = split
    split.sent = Math.min(start + maxBytes, bytes.length)
    if (split.sent === bytes.length) this.#split = undefined
    return { answerId, totalBytes: bytes.length, start, bytes: bytes.subarray(start, split.sent) }
  }
}
