import { type Clock, EarliestTimer, type Random } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { Asker } from '../../protocol/asker.ts'
import { isNodeFailure } from '../../protocol/history/rejection.ts'
import {
  abandonedMs,
  decodeSessionRequest,
  encodeSessionResponse,
  type Numbered,
  type SessionRequest,
} from '../../protocol/history/subscription-messages.ts'
import { encodeReplies } from '../../protocol/messages/command-messages.ts'
import type { Reply } from '../../protocol/reply.ts'
import { maxWaitMs } from './local-pages.ts'
import { ReadPace } from './read-pace.ts'
import { Renewals } from './renewals.ts'

/** Authorizes and serves one page request of a session. */
export type ServePage = (input: Uint8Array, signal: AbortSignal, pace: ReadPace) => Reply | Promise<Reply>

/** Dependencies of {@link SubscriptionSessions}. */
export interface SubscriptionSessionsOptions {
  readonly clock: Clock
  readonly random: Random
  /** The memory of all sessions and their waiting requests. Further subscriptions poll one by one. @default 256 MiB */
  readonly maxBytes?: number
}

/** Roughly the memory of a session, or of a waiting request beside four times its input. */
const overheadBytes = 6_144
/** A session reads no further page while this much has not been polled. */
const responseBytes = 1_048_576
/** The most bytes of the id and the length of one response. */
const numberingBytes = 12
/** A session that has this many responses and is not polled ends. Only refusals can pile up, because they need no read. */
const maxUnpolled = 65_536

const noBytes = new Uint8Array()
const noSession: Reply = answered(0, [])
/** Without a reason, each abort would capture a stack. */
const cancellation = new Error('the subscription no longer waits for this page')

/**
 * The page requests of other processes' subscriptions. Each process has one session, to which it adds its requests, and one poll
 * that returns whichever pages are ready. Its subscriptions therefore hold one request of its connection, and cost nothing
 * while they wait. A session holds no position: after its loss, the process sends its requests again.
 */
export class SubscriptionSessions {
  readonly #options: SubscriptionSessionsOptions
  readonly #sessions = new Map<string, Session>()
  readonly #room: Room
  /** Otherwise each session that catches up would read a page in the same turn of the event loop. */
  readonly #pace: ReadPace
  #isClosed = false

  constructor(options: SubscriptionSessionsOptions) {
    this.#options = options
    this.#pace = new ReadPace(options.clock, undefined, undefined, options.clock)
    this.#room = { bytes: options.maxBytes ?? 268_435_456 }
  }

  /** @param maxBytes - of a response with several pages @throws RangeError for a malformed request; what `serve` throws */
  handle(
    input: Uint8Array,
    asker: Asker | undefined,
    serve: ServePage,
    maxBytes = Infinity,
  ): Reply | Promise<Reply> {
    const { clock, random } = this.#options
    const request = decodeSessionRequest(input)
    const id = request.session || 1 + Math.floor(random() * 2 ** 52)
    const key = `${id} ${asker?.remoteAddress} ${asker?.principal}`
    if (request.session !== 0) return this.#sessions.get(key)?.handle(request, serve, maxBytes) ?? noSession
    if (this.#isClosed || this.#room.bytes < overheadBytes || this.#sessions.has(key)) return noSession
    const session = new Session(id, clock, this.#room, this.#pace, () => this.#sessions.delete(key))
    this.#sessions.set(key, session)
    return session.handle(request, serve, maxBytes)
  }

  close(): void {
    this.#isClosed = true
    for (const session of this.#sessions.values()) session.end()
  }
}

/** The bytes that are left for all sessions. */
interface Room {
  bytes: number
}

class Session {
  readonly #id: number
  readonly #clock: Clock
  readonly #room: Room
  readonly #onEnd: () => void
  readonly #pace: ReadPace
  readonly #timer: EarliestTimer
  readonly #waiting = new Map<number, { readonly stop: AbortController; readonly bytes: number }>()
  #ready: Numbered[] = []
  #readyBytes = 0
  #polls = 0
  #pollBytes = responseBytes
  #poll: PromiseWithResolvers<Reply> | undefined
  /** When the poll ends, or without one the session. */
  #dueMs = Infinity
  #isResponding = false
  /** What the next poll gets, because this node cannot serve. */
  #failure: Promise<Reply> | undefined

  constructor(id: number, clock: Clock, room: Room, pace: ReadPace, onEnd: () => void) {
    this.#id = id
    this.#clock = clock
    this.#room = room
    this.#onEnd = onEnd
    this.#pace = new ReadPace(new Renewals(clock), () => this.#readyBytes >= responseBytes, pace)
    this.#timer = new EarliestTimer(clock, () => this.#onTimer())
    room.bytes -= overheadBytes
    this.#dueIn(abandonedMs)
  }

  handle(
    { poll, waitMs, cancelled, added }: SessionRequest,
    serve: ServePage,
    maxBytes: number,
  ): Reply | Promise<Reply> {
    // A response may have been lost, and its pages with it.
    if (poll !== 0 && (poll !== ++this.#polls || this.#poll !== undefined)) {
      this.end()
      return noSession
    }
    for (const id of cancelled) this.#forget(id)?.abort(cancellation)
    for (const [id, input] of added) if (!this.#waiting.has(id)) this.#add(id, input, serve)
    if (poll === 0) return answered(this.#id, [])
    const { promise } = (this.#poll = Promise.withResolvers<Reply>())
    this.#pollBytes = Math.min(maxBytes, responseBytes)
    this.#dueIn(Math.min(waitMs, maxWaitMs))
    if (this.#ready.length > 0 || this.#failure !== undefined) this.#respondSoon()
    return promise
  }

  end(): void {
    this.#onEnd()
    this.#room.bytes += overheadBytes
    for (const id of this.#waiting.keys()) this.#forget(id)?.abort(cancellation)
    this.#timer.cancel()
    this.#poll?.resolve(this.#failure ?? noSession)
    this.#poll = undefined
    this.#take(Infinity)
  }

  #add(id: number, input: Uint8Array, serve: ServePage): void {
    const waiting = { stop: new AbortController(), bytes: overheadBytes + 4 * input.length }
    if (this.#ready.length > maxUnpolled) return this.#fail(Promise.resolve(noSession))
    if (this.#room.bytes < waiting.bytes) return this.#deliver(id, noBytes)
    this.#room.bytes -= waiting.bytes
    this.#waiting.set(id, waiting)
    // A view would retain the whole message.
    const served = new Promise<Reply>((resolve) =>
      resolve(serve(new Uint8Array(input), waiting.stop.signal, this.#pace)),
    )
    const settle = (reply?: Reply): void => {
      if (this.#waiting.get(id) !== waiting) return
      this.#forget(id)
      const isOwn = reply?.kind === 'failed' || (reply?.kind === 'answered' && !isNodeFailure(reply.answer))
      if (isOwn) this.#deliver(id, encodeReplies([reply]))
      else this.#fail(served)
    }
    served.then(settle, () => settle())
  }

  #forget(id: number): AbortController | undefined {
    const waiting = this.#waiting.get(id)
    this.#waiting.delete(id)
    this.#room.bytes += waiting?.bytes ?? 0
    return waiting?.stop
  }

  #deliver(id: number, response: Uint8Array): void {
    this.#ready.push([id, response])
    this.#readyBytes += response.length
    this.#respondSoon()
  }

  #fail(failure: Promise<Reply>): void {
    this.#failure ??= failure
    this.#respondSoon()
  }

  /** The pages of one turn of the event loop share a response. */
  #respondSoon(): void {
    if (this.#poll === undefined || this.#isResponding) return
    this.#isResponding = true
    void afterOthers().then(() => {
      this.#isResponding = false
      if (this.#poll !== undefined) this.#respond()
    })
  }

  #respond(): void {
    if (this.#failure !== undefined && this.#ready.length === 0) return this.end()
    this.#poll?.resolve(answered(this.#id, this.#take(this.#pollBytes)))
    this.#poll = undefined
    this.#dueIn(abandonedMs)
  }

  /** The oldest responses: one, and as many more as fit into `maxBytes`. */
  #take(maxBytes: number): Numbered[] {
    let bytes = 0
    const end = this.#ready.findIndex(
      ([, { length }], index) => (bytes += length + numberingBytes) > maxBytes && index > 0,
    )
    const taken = this.#ready.splice(0, end < 0 ? Infinity : end)
    for (const [, { length }] of taken) this.#readyBytes -= length
    this.#pace.resume()
    return taken
  }

  #dueIn(delayMs: number): void {
    this.#timer.arm((this.#dueMs = this.#clock.now() + delayMs))
  }

  #onTimer(): void {
    if (this.#clock.now() < this.#dueMs) this.#timer.arm(this.#dueMs)
    else if (this.#poll === undefined) this.end()
    else this.#respond()
  }
}

function answered(session: number, responses: readonly Numbered[]): Reply {
  return { kind: 'answered', answer: encodeSessionResponse({ session, responses }), offset: 0 }
}
