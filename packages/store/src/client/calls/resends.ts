import type { Clock } from '@quorate/base'
import type { SentCall } from './sent-call.ts'

/** Milliseconds without a response after which a call is overdue. */
export const overdueMs = 500
/** Each timeout of a call makes its next one this much longer. */
export const overdueStepMs = 250
/** A probe takes calls until their inputs have this many bytes. */
const probeBytes = 4_096

/**
 * Chooses the calls that a client sends again to the same leader, because a transport may lose a frame silently.
 *
 * A slow leader looks the same at first. So only the oldest overdue calls are sent again, as a probe. The others follow, in their
 * order, when the leader has responded to an attempt that was sent after them.
 */
export class Resends {
  readonly #clock: Clock
  /** When the newest attempt that has a response was sent. */
  #answeredMs = -Infinity
  /** The first call of the last probe. */
  #probe: SentCall | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  sent(call: SentCall): void {
    call.sentMs = this.#clock.now()
  }

  /** The current attempt of `call` has its response. @returns whether a probe has overtaken its original, so that others are due */
  answered(call: SentCall): boolean {
    this.#answeredMs = Math.max(this.#answeredMs, call.sentMs)
    return call === this.#probe
  }

  /** Takes the calls that the caller must send again now. */
  take(calls: Iterable<SentCall>): SentCall[] {
    const nowMs = this.#clock.now()
    const isOverdue = ({ sentMs, timeouts }: SentCall): boolean =>
      nowMs - sentMs >= overdueMs + overdueStepMs * timeouts
    const overdue = [...calls].filter(isOverdue)
    let due = overdue.filter(({ sentMs }) => sentMs < this.#answeredMs)
    if (due.length === 0 && (this.#probe?.isOver !== false || isOverdue(this.#probe))) {
      let bytes = 0
      due = overdue.filter(({ input }) => (bytes += input.length) - input.length < probeBytes)
      this.#probe = due[0]
    }
    for (const call of due) call.timeouts += 1
    return due
  }
}
