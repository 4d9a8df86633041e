import { type Answer, decodeAnswer, type Piece } from './replica-fetch-api.ts'

/** Twice what the largest batch, or the state of all producers of a partition, can take. */
const maxAnswerBytes = 16 * 1024 * 1024
/** The one that the leader is sending, and one for each request in flight. */
const maxOpenAnswers = 3

/** Joins the pieces of the answers of one session. They may arrive in any order, but each only once. */
export class JoinedAnswers {
  readonly #open = new Map<number, { readonly bytes: Uint8Array; missing: number }>()

  /**
   * @returns the answer, if this was its last missing piece
   * @throws if the piece is invalid
   */
  add({ answerId, totalBytes, start, bytes }: Piece): Answer | undefined {
    let open = this.#open.get(answerId)
    if (open === undefined) {
      if (totalBytes > maxAnswerBytes || this.#open.size === maxOpenAnswers)
        throw new Error(
          `the leader began an answer of ${totalBytes} bytes while ${this.#open.size} were incomplete`,
        )
      open = { bytes: Buffer.alloc(totalBytes), missing: totalBytes }
      this.#open.set(answerId, open)
    }
    open.bytes.set(bytes, start)
    open.missing -= bytes.length
    if (open.missing > 0) return undefined
    this.#open.delete(answerId)
    return decodeAnswer(open.bytes)
  }
}
