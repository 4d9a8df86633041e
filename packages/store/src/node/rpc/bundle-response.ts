import { type Cancel, type Clock, systemClock } from '@quorate/base'
import { Turn } from '@quorate/base/internal'
import { largeResultBytes } from '@quorate/transport/internal'
import { type BackpressureLimits, backpressureLimits } from '../../protocol/backpressure-limits.ts'
import { payloadBytes } from '../../protocol/frame-limit.ts'
import {
  type BundledReply,
  decodeRequests,
  encodeReplies,
  held,
  pending,
} from '../../protocol/messages/command-messages.ts'
import type { Bundle, CommandRequest, Deferral, Recipient, Reply } from '../../protocol/reply.ts'
import type { ReturnPath } from '../../protocol/return-path.ts'

/** Options of a {@link BundleResponse}. */
export interface BundleOptions {
  readonly maxFrameBytes?: number | undefined
  readonly path?: ReturnPath | undefined
  readonly clock: Clock
  readonly limits?: BackpressureLimits | undefined
  /** Keeps a request that has no reply yet. @returns whether its caller may ask again by number */
  readonly hold?: (request: CommandRequest) => boolean
  /** The request that was kept for a number. */
  readonly restore?: (number: CommandRequest) => CommandRequest | undefined
  /** Called with the replies of the response, in the order of their requests. */
  readonly onSent?: (requests: readonly CommandRequest[], replies: readonly BundledReply[]) => void
}

/** Collects the replies to one message of a `Forwarder`. A large result is copied only into the response that carries it. */
class BundleResponse implements Bundle {
  isOver = false
  readonly #options: BundleOptions
  #respond: ((response: Uint8Array | Promise<Uint8Array>) => void) | undefined
  /** Commands that were executed in one tick get their replies in one tick. */
  readonly #turn = new Turn(() => this.#endTurn())
  readonly #requests: readonly CommandRequest[]
  readonly #replies: BundledReply[]
  #hasLarge = false
  #cancelWait: Cancel | undefined
  /** By sequence, which a message can have twice. */
  #deferrals: Map<number, Deferral> | undefined
  #sequenceCount: number | undefined

  constructor(
    requests: readonly CommandRequest[],
    options: BundleOptions,
    respond: (response: Uint8Array | Promise<Uint8Array>) => void,
  ) {
    this.#requests = requests
    this.#replies = requests.map(() => held)
    this.#options = options
    this.#respond = respond
  }

  get mayWait(): boolean {
    return this.#options.path !== undefined
  }

  set(index: number, reply: BundledReply): void {
    if (this.isOver) return
    this.#replies[index] = reply
    this.#hasLarge ||= reply.kind === 'answered' && reply.answer.length >= largeResultBytes
    this.#turn.touch()
  }

  deferred(deferral: Deferral): void {
    if (this.#respond === undefined) return
    this.#sequenceCount ??= new Set(this.#requests.map(({ sequence }) => sequence)).size
    const { size } = (this.#deferrals ??= new Map()).set(deferral.sequence, deferral)
    if (size === this.#sequenceCount && this.#cancelWait === undefined) this.#returnIfStalled()
  }

  /**
   * A message of nothing but deferred commands gets a reply only after another request has collected earlier results. Any limit
   * on the way may keep that request behind this one, so this one is returned once the results stand still. A caller
   * may repeat it at once, so the same wait also follows each return.
   */
  #returnIfStalled(): void {
    const { clock, limits = backpressureLimits } = this.#options
    const { minHoldMs, maxHoldMs, inputBytesPerMs } = limits
    this.#cancelWait = undefined
    let sinceMs = -Infinity
    const deferrals = [...this.#deferrals!.values()]
    for (const { window, returnedMs } of deferrals) {
      if (window === undefined) return
      sinceMs = Math.max(sinceMs, window.movedMs, returnedMs)
    }
    const bytes = this.#requests.reduce(
      (sum, { input, isRestored }) => sum + (isRestored ? 0 : input.length),
      0,
    )
    const leftMs = sinceMs + Math.min(maxHoldMs, minHoldMs + bytes / inputBytesPerMs) - clock.now()
    if (leftMs > 0) {
      this.#cancelWait = clock.setTimer(Math.ceil(leftMs), () => this.#returnIfStalled())
      return
    }
    for (const deferral of deferrals) deferral.returnedMs = clock.now()
    this.#turn.touch()
  }

  #endTurn(): void {
    const { path } = this.#options
    const respond = this.#respond
    if (respond === undefined) return
    this.#respond = undefined
    this.#cancelWait?.()
    if (!this.#hasLarge || path === undefined || path.gate.isOpen) return respond(this.#encode())
    respond(path.gate.wait(() => this.#encode(), path.context.signal, true).finally(() => this.#end()))
  }

  #encode(): Uint8Array {
    const { path, hold, onSent } = this.#options
    if (this.#hasLarge) this.#fit()
    this.#replies.forEach((reply, index) => {
      if (reply === held && hold?.(this.#requests[index]!) !== true) this.#replies[index] = pending
    })
    const response = encodeReplies(this.#replies, this.#requests[0]!.wantsTimes)
    if (this.#hasLarge) path?.gate.count(response.length)
    onSent?.(this.#requests, this.#replies)
    this.#end()
    return response
  }

  /** Keeps one large result, and as many more as there is room for. The sender asks again for the others. */
  #fit(): void {
    const { path, maxFrameBytes } = this.#options
    const maxBytes = Math.min(payloadBytes(maxFrameBytes), path?.gate.roomBytes ?? Infinity)
    let bytes = this.#replies.length
    let isFirst = true
    for (const [index, reply] of this.#replies.entries()) {
      if (reply.kind !== 'answered') continue
      bytes += reply.answer.length + 32
      if (reply.answer.length < largeResultBytes) continue
      if (bytes > maxBytes && !isFirst) this.#replies[index] = held
      isFirst = false
    }
  }

  /** The commands that are still pending refer to this object, and must not retain the results of the others. */
  #end(): void {
    this.isOver = true
    if (this.#hasLarge) this.#replies.length = 0
  }
}

/**
 * Responds to a message of a `Forwarder` as soon as one of its commands has a reply, with all replies so far. The sender
 * asks again for the others, which costs only the message. For a number that this node cannot serve, it asks for the whole command.
 *
 * @throws RangeError for a malformed message
 */
export async function answerForwarded(
  bytes: Uint8Array,
  answer: (request: CommandRequest, recipient: Recipient, bundle: Bundle) => void,
  options: BundleOptions = { clock: systemClock },
): Promise<Uint8Array> {
  const requests = decodeRequests(bytes).map((sent) => (sent.isNumber && options.restore?.(sent)) || sent)
  if (requests.length === 0) return encodeReplies([])
  return new Promise((respond, reject) => {
    const bundle = new BundleResponse(requests, options, respond)
    requests.forEach((request, index) => {
      if (request.isNumber) return bundle.set(index, pending)
      const resolve = (reply: Reply): void =>
        bundle.set(index, request.isRestored && reply.kind === 'not-leader' ? pending : reply)
      answer(request, { resolve, reject }, bundle)
    })
  })
}
