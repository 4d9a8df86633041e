import { raceSignal } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import {
  type ChangePage,
  changesCommand,
  type ChangesRequest,
  decodeChangePage,
  encodeChangesRequest,
} from '../change-messages.ts'
import { decodeRead, encodeRead } from '../../../protocol/messages/read-message.ts'
import { errorOf } from '../../../protocol/reply.ts'
import { Transfer, type TransferOptions } from '../../../client/events/transfer.ts'
import type { ChosenRows, RowsByTable } from './chosen-rows.ts'

/** Dependencies of a {@link RemoteSession}. */
export interface RemoteSessionOptions extends Omit<TransferOptions, 'ask'> {
  /** Sends to one node. @param isOpening - the message opens a session. A request for the rest of its response does not */
  readonly ask: (message: Uint8Array, timeoutMs: number, isOpening: boolean) => Promise<Uint8Array>
  readonly chosen: ChosenRows
  readonly signal: AbortSignal
}

/** All pages of a change. */
export interface WholeChange {
  readonly offset: number
  readonly reset: boolean
  readonly rows: RowsByTable
}

/** The client's side of its consecutive sessions. See `ChangeServer`. */
export class RemoteSession {
  readonly #options: RemoteSessionOptions
  readonly #transfer: Transfer
  /** 0 while there is none. */
  #id = 0
  #polls = 0
  /** Whether the next message opens a session. */
  #isOpening = false
  /** The `origin` of the last change. */
  #origin = 0
  /** Milliseconds for which the node may hold the current request. */
  #waitMs = 0

  constructor(options: RemoteSessionOptions) {
    this.#options = options
    this.#transfer = new Transfer({
      ...options,
      ask: (message, timeoutMs) => {
        const isOpening = this.#isOpening
        this.#isOpening = false
        return options.ask(message, timeoutMs + this.#waitMs, isOpening)
      },
    })
  }

  get isOpen(): boolean {
    return this.#id !== 0
  }

  /**
   * The next change, which may be empty. Without a session, it opens one.
   *
   * @returns 'lost' if the node has ended the session, 'behind' if it has not reached `after`, and 'other' if `after` is from another quorum
   * @throws what the node responds with, what `ask` and `ChosenRows.read` throw, and the signal's reason
   */
  async next(after: number | undefined, waitMs: number): Promise<WholeChange | 'lost' | 'behind' | 'other'> {
    const { chosen, timeoutMs } = this.#options
    const wasOpen = this.isOpen
    const first = await (wasOpen
      ? this.#poll(waitMs)
      : this.#send({ session: 0, waitMs: after ? timeoutMs / 2 : 0, after, selections: chosen.selections }))
    const { session, origin, offset, isReset } = first
    if (after !== undefined && origin !== 0 && this.#origin !== 0 && origin !== this.#origin) return 'other'
    if (session === 0) return !wasOpen && offset < (after ?? 0) ? 'behind' : 'lost'
    const rows: RowsByTable = new Map()
    for (let page = first; page.session !== 0; page = await this.#poll(0)) {
      const continues = page.session === session && page.offset === offset && page.isReset === isReset
      if (!continues || (after === undefined ? !isReset : offset < after))
        throw new StoreError(
          'STORE_ANSWER_INVALID',
          'changes: a node responded with a page that is out of order',
        )
      chosen.read(page.records, isReset, rows)
      if (page.hasMore) continue
      this.#origin = origin
      return { offset, reset: isReset, rows }
    }
    return 'lost'
  }

  /** Tells the node, so that it responds to a waiting poll and releases a pinned state. */
  end(): void {
    const { ask, timeoutMs, logger } = this.#options
    if (!this.isOpen) return
    const message = messageOf({ session: this.#id, waitMs: 0, poll: 0 })
    this.#id = 0
    // The session also ends when it is not polled.
    ask(message, timeoutMs, false).catch((err: unknown) =>
      logger.debug({ err }, 'cannot end a session of changes'),
    )
  }

  #poll(waitMs: number): Promise<ChangePage> {
    return this.#send({ session: this.#id, waitMs, poll: ++this.#polls })
  }

  async #send(request: ChangesRequest): Promise<ChangePage> {
    this.#waitMs = request.waitMs
    this.#isOpening = request.session === 0
    if (this.#isOpening) this.#polls = 0
    const reply = decodeRead(await raceSignal(this.#transfer.once(messageOf(request)), this.#options.signal))
    if (reply.kind === 'failed') throw errorOf(changesCommand, reply)
    const page = decodeChangePage(reply.answer)
    this.#id = page.session
    return page
  }
}

function messageOf(request: ChangesRequest): Uint8Array {
  return encodeRead({ command: changesCommand, input: encodeChangesRequest(request) })
}
