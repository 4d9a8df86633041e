import { type Clock, EarliestTimer } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { Asker } from '../../protocol/asker.ts'
import type { BackpressureLimits } from '../../protocol/backpressure-limits.ts'
import type { CommandRequest } from '../../protocol/reply.ts'

interface Held {
  readonly request: CommandRequest
  /** The sender, which may have forwarded it for another principal. */
  readonly principal: string | undefined
  readonly dueMs: number
}

/** The memory of an entry, apart from its input. */
const entryBytes = 256

const keyOf = ({ session, sequence }: CommandRequest): string => `${session.id} ${session.bornAt} ${sequence}`

/**
 * The requests that a leader has reported as pending in its term, so that their callers can ask again by number. A number only stands
 * for its request, which is then handled as if it had been sent again. Dropping one therefore costs an upload, and nothing else.
 */
export class HeldRequests {
  readonly #clock: Clock
  readonly #limits: BackpressureLimits
  readonly #timer: EarliestTimer
  /** The least recently reported first. */
  readonly #held = new Map<string, Held>()
  /** An input retains the whole message that it came in. These are the numbers of held inputs in each. */
  readonly #messages = new Map<ArrayBufferLike, number>()
  #bytes = 0

  constructor(clock: Clock, limits: BackpressureLimits) {
    this.#clock = clock
    this.#limits = limits
    this.#timer = new EarliestTimer(clock, () => this.#expire(clock.now()))
  }

  /** @returns whether there was room */
  hold(request: CommandRequest, asker: Asker | undefined): boolean {
    const key = keyOf(request)
    this.#drop(key)
    const { buffer } = request.input
    const inputs = this.#messages.get(buffer) ?? 0
    const bytes = entryBytes + (inputs === 0 ? buffer.byteLength : 0)
    if (this.#bytes + bytes > this.#limits.totalBytes) return false
    // A caller that still waits has asked again by then.
    const dueMs = this.#clock.now() + this.#limits.maxWaitMs + 2 * this.#limits.maxInputWaitMs
    this.#held.set(key, { request, principal: asker?.principal, dueMs })
    this.#messages.set(buffer, inputs + 1)
    this.#bytes += bytes
    this.#timer.arm(dueMs)
    return true
  }

  /** The request that `number` stands for, if the same principals have sent both. */
  restore(number: CommandRequest, asker: Asker | undefined): CommandRequest | undefined {
    const { acknowledged, onBehalfOf, wantsTimes } = number
    const held = this.#held.get(keyOf(number))
    if (held === undefined || held.principal !== asker?.principal) return undefined
    if (held.request.onBehalfOf?.principal !== onBehalfOf?.principal) return undefined
    return { ...held.request, acknowledged, onBehalfOf, wantsTimes, isRestored: true }
  }

  /** A response has taken the reply to `request`. */
  release(request: CommandRequest): void {
    if (this.#held.size > 0) this.#drop(keyOf(request))
  }

  close(): void {
    this.#timer.cancel()
    this.#expire(Infinity)
  }

  #expire(nowMs: number): void {
    for (const [key, { dueMs }] of this.#held) {
      if (dueMs > nowMs) return this.#timer.arm(dueMs)
      this.#drop(key)
    }
  }

  #drop(key: string): void {
    const buffer = this.#held.get(key)?.request.input.buffer
    if (buffer === undefined) return
    const inputs = this.#messages.get(buffer)! - 1
    this.#held.delete(key)
    if (inputs > 0) this.#messages.set(buffer, inputs)
    else this.#messages.delete(buffer)
    this.#bytes -= entryBytes + (inputs === 0 ? buffer.byteLength : 0)
    assertInvariant(this.#held.size > 0 === this.#bytes > 0, 'only held requests take room')
  }
}
