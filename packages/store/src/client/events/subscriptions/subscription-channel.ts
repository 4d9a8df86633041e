import type { Clock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import { encodePageRequest, type Page, type PageRequest } from '../../../protocol/history/pages.ts'
import {
  abandonedMs,
  decodeSessionResponse,
  encodeSessionRequest,
  maxAdded,
  type Numbered,
  subscriptionsCommand,
} from '../../../protocol/history/subscription-messages.ts'
import { decodeRead, encodeRead } from '../../../protocol/messages/read-message.ts'
import { type Ask, pageIn } from '../remote-pages.ts'
import { SinglePolls } from './single-polls.ts'

/** A page request that has no response yet. */
interface Pending {
  readonly request: PageRequest
  readonly input: Uint8Array
  readonly signal: AbortSignal | undefined
  /** Settles it as `page` does. */
  readonly settle: (page: () => Page | Promise<Page>) => void
}

/** This side of a session. */
interface Session {
  /** 0 until the node has named it. */
  id: number
  polls: number
  /** When the node last responded. */
  heardMs: number
  isPolling: boolean
  isUpdating: boolean
  /** The requests that the node does not have yet, and those that it should drop. */
  readonly unsent: Set<number>
  readonly cancelled: number[]
}

/** A message adds requests up to this size, and one more of at most this size, so that it fits the smallest frame. */
const maxAddedBytes = 98_304
const maxCancelled = 4_096
/** Milliseconds after which a node that had no session to offer is asked again. */
const singlyMs = 60_000

/**
 * Carries the page requests of all subscriptions of this process to another node, in at most two requests at a time: a poll, and
 * a change of what it waits for. See `SubscriptionSessions`.
 */
export class SubscriptionChannel {
  readonly #ask: Ask
  readonly #clock: Clock
  readonly #singly: SinglePolls
  readonly #pending = new Map<number, Pending>()
  #session: Session | undefined
  #lastId = 0
  #isScheduled = false
  /** A session was lost, and none has responded to a poll since. */
  #wasLost = false
  #singlyUntilMs = -Infinity
  #waitMs = 0

  constructor(ask: Ask, clock: Clock) {
    this.#ask = ask
    this.#clock = clock
    this.#singly = new SinglePolls(ask)
  }

  /** As `remotePage`, but the node may wait longer than the request says. */
  page(request: PageRequest, signal: AbortSignal | undefined): Promise<Page> {
    const input = encodePageRequest(request)
    if (this.#clock.now() < this.#singlyUntilMs || input.length > maxAddedBytes)
      return this.#singly.page(request, signal)
    return new Promise((resolve) => {
      signal?.throwIfAborted()
      const id = ++this.#lastId
      const settle: Pending['settle'] = (page) => {
        this.#pending.delete(id)
        signal?.removeEventListener('abort', cancel)
        resolve(new Promise((inner) => inner(page())))
      }
      const cancel = (): void => {
        if (this.#session?.unsent.delete(id) === false) this.#session.cancelled.push(id)
        settle(() => Promise.reject(signal?.reason))
        this.#schedule()
      }
      signal?.addEventListener('abort', cancel)
      this.#pending.set(id, { request, input, signal, settle })
      this.#session?.unsent.add(id)
      this.#waitMs = request.waitMs
      this.#schedule()
    })
  }

  /** A turn later, the consumers of the last pages have usually made their next requests, which the next poll then carries. */
  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    void afterOthers().then(() => {
      this.#isScheduled = false
      this.#sendNext()
    })
  }

  #sendNext(): void {
    const { isPolling, heardMs = Infinity } = this.#session ?? {}
    // The node has ended, or is about to end, a session that was not polled.
    if (isPolling === false && this.#clock.now() - heardMs > abandonedMs / 2) this.#session = undefined
    if (this.#session === undefined && this.#pending.size === 0) return
    const session = (this.#session ??= newSession(this.#pending.keys()))
    const hasChanges = session.unsent.size > 0 || session.cancelled.length > 0
    if (session.id !== 0 && !session.isPolling && this.#pending.size > 0)
      void this.#send(session, 'isPolling')
    else if (!session.isUpdating && hasChanges) void this.#send(session, 'isUpdating')
  }

  async #send(session: Session, kind: 'isPolling' | 'isUpdating'): Promise<void> {
    session[kind] = true
    if (session.unsent.size > maxAdded) this.#schedule()
    try {
      const input = encodeSessionRequest({
        session: session.id,
        poll: kind === 'isPolling' ? ++session.polls : 0,
        waitMs: this.#waitMs,
        cancelled: session.cancelled.splice(0, maxCancelled),
        added: this.#takeUnsent(session),
      })
      const response = await this.#ask(encodeRead({ command: subscriptionsCommand, input }))
      if (session === this.#session) this.#receive(session, response, kind === 'isPolling')
    } catch (error) {
      if (session === this.#session) this.#settleAll(() => Promise.reject(error))
    }
    session[kind] = false
    this.#schedule()
  }

  #takeUnsent({ unsent }: Session): Numbered[] {
    const added: Numbered[] = []
    let bytes = 0
    for (const id of unsent) {
      const { input } = this.#pending.get(id)!
      unsent.delete(id)
      if (added.push([id, input]) === maxAdded || (bytes += input.length) >= maxAddedBytes) break
    }
    return added
  }

  /** @throws what the node responded with; STORE_UNREACHABLE */
  #receive(session: Session, response: Uint8Array, isOfPoll: boolean): void {
    const reply = decodeRead(response)
    // Each subscription then gets the failure that concerns it, such as a denial.
    if (reply.kind === 'failed') return this.#pollSingly()
    const { session: id, responses } = decodeSessionResponse(reply.answer)
    if (id === 0) return session.id === 0 ? this.#pollSingly() : this.#lost()
    session.id = id
    session.heardMs = this.#clock.now()
    if (isOfPoll) this.#wasLost = false
    for (const [number, bytes] of responses) {
      const pending = this.#pending.get(number)
      session.unsent.delete(number)
      pending?.settle(() =>
        // A copy, so that a slow consumer does not retain the pages of the others.
        bytes.length > 0
          ? pageIn(responses.length === 1 ? bytes : Buffer.from(bytes), pending.request)
          : this.#singly.page(pending.request, pending.signal),
      )
    }
  }

  /** After a failover, the next session starts at once. If that one is lost too, the subscriptions back off. */
  #lost(): void {
    if (this.#wasLost)
      throw new StoreError('STORE_UNREACHABLE', 'no node keeps a session for the subscriptions')
    this.#wasLost = true
    this.#session = undefined
  }

  #pollSingly(): void {
    this.#singlyUntilMs = this.#clock.now() + singlyMs
    this.#settleAll(({ request, signal }) => this.#singly.page(request, signal))
  }

  #settleAll(page: (pending: Pending) => Promise<Page>): void {
    this.#session = undefined
    for (const pending of this.#pending.values()) pending.settle(() => page(pending))
  }
}

function newSession(ids: Iterable<number>): Session {
  return {
    id: 0,
    polls: 0,
    heardMs: Infinity,
    isPolling: false,
    isUpdating: false,
    unsent: new Set(ids),
    cancelled: [],
  }
}
