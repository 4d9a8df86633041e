import { type Cancel, type Clock, Turn } from '@quorate/base'
import { largeResultBytes } from '@quorate/base/internal'
import { payloadBytes } from '../../protocol/frame-limit.ts'
import { type BundledReply, encodeReplies } from '../../protocol/messages/command-messages.ts'
import type { Bundle, CommandRequest, Reply } from '../../protocol/reply.ts'
import type { ReturnPath } from '../../protocol/return-path.ts'

/** Options of a {@link BundleResponse}. */
export interface BundleOptions {
  readonly maxFrameBytes?: number | undefined
  readonly path?: ReturnPath | undefined
  readonly clock: Clock
  /** Called with the replies of the response, in the order of their requests. */
  readonly onSent?: (requests: readonly CommandRequest[], replies: readonly BundledReply[]) => void
}

const pending: BundledReply = { kind: 'pending' }
/** The sender repeats a pending command at once, with its input, so this is the pace of that loop. */
const crowdedWaitMs = 50

/** Collects the replies to one message of a `Forwarder`. A large result is copied only into the response that carries it. */
export class BundleResponse implements Bundle {
  isOver = false
  readonly #options: BundleOptions
  #respond: ((response: Uint8Array | Promise<Uint8Array>) => void) | undefined
  /** Commands that were executed in one tick get their replies in one tick. */
  readonly #turn = new Turn(() => this.#endTurn())
  readonly #requests: readonly CommandRequest[]
  readonly #replies: BundledReply[]
  #hasLarge = false
  #cancelWait: Cancel | undefined

  constructor(
    requests: readonly CommandRequest[],
    options: BundleOptions,
    respond: (response: Uint8Array | Promise<Uint8Array>) => void,
  ) {
    this.#requests = requests
    this.#replies = requests.map(() => pending)
    this.#options = options
    this.#respond = respond
  }

  get mayWait(): boolean {
    return this.#options.path !== undefined
  }

  set(index: number, reply: Reply): void {
    if (this.isOver) return
    this.#replies[index] = reply
    this.#hasLarge ||= reply.kind === 'answered' && reply.answer.length >= largeResultBytes
    this.#turn.touch()
  }

  deferred(): void {
    // The request that collects the earlier results may be behind this one, so the connection must keep reading.
    const { path, clock } = this.#options
    if (path?.gate.isCrowded === true && this.#respond !== undefined)
      this.#cancelWait ??= clock.setTimer(crowdedWaitMs, () => this.#endTurn())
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
    const { path, onSent } = this.#options
    if (this.#hasLarge) this.#fit()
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
      if (bytes > maxBytes && !isFirst) this.#replies[index] = pending
      isFirst = false
    }
  }

  /** The commands that are still pending refer to this object, and must not retain the results of the others. */
  #end(): void {
    this.isOver = true
    if (this.#hasLarge) this.#replies.length = 0
  }
}
