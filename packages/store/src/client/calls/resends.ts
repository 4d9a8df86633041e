import type { Clock } from '@quorate/base'
import type { SentCall } from './sent-call.ts'

/** Milliseconds without a response after which a call is overdue. */
export const overdueMs = 500
/** Milliseconds between two checks of an overdue call. */
export const overdueStepMs = 250
/** A probe takes calls until their inputs have this many bytes. */
const probeBytes = 4_096
/** Milliseconds from a probe whose call has ended to the next, if several calls wait. Probing every call in a slow link's queue would keep it from draining. */
const restMs = 2_000
/** Milliseconds for which a probe's result may trail the response to a request that was queued behind it. */
const commitMs = 50
/** Milliseconds for which a lost frame marks the link as lossy. */
const lossyMs = 10_000

/**
 * Chooses the calls that a client sends again to the same leader, because a transport may lose a frame silently.
 *
 * A slow leader looks the same at first. So only the oldest overdue calls are sent again, as a probe, and those that a later call
 * has overtaken. A copy that gets its response before its original proves a loss, and every earlier attempt is then sent again.
 */
export class Resends {
  readonly #clock: Clock
  /** When the newest attempt that has a response was sent. */
  #answeredMs = -Infinity
  #lostMs = -Infinity
  /** The first call of the last probe. */
  #probe: SentCall | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  sent(call: SentCall): void {
    call.sentMs = call.askedMs = this.#clock.now()
  }

  /**
   * The leader has reported `call` as pending, so it was not lost. It keeps its place on the leader, so its response overtakes no
   * call that was sent after it.
   *
   * @param isDeferred - it waits in this process, and cannot be overdue
   */
  renewed(call: SentCall, isDeferred: boolean): void {
    call.askedMs = isDeferred ? Infinity : this.#clock.now()
  }

  get isLossy(): boolean {
    return this.#clock.now() - this.#lostMs < lossyMs
  }

  /** An attempt of `call` has its response. @returns whether that has made the link lossy, so that other calls are due */
  answered(call: SentCall, attempt: number): boolean {
    if (attempt === call.attempt) this.#answeredMs = Math.max(this.#answeredMs, call.sentMs)
    if (attempt < call.firstCopy || attempt > call.lastCopy) return false
    const wasLossy = this.isLossy
    this.lost()
    return !wasLossy
  }

  /** Milliseconds to wait before {@link take}, so that a probe which has just arrived is not sent again. */
  get delayMs(): number {
    return this.#probe?.isOver === false && !this.isLossy ? commitMs : 0
  }

  /** A frame was lost. */
  lost(): void {
    this.#lostMs = this.#clock.now()
  }

  /**
   * Takes the calls that the caller must send again now.
   *
   * @param askedMs - when the request was sent whose response has just arrived. Later attempts may still be queued behind it
   */
  take(calls: Iterable<SentCall>, askedMs: number): SentCall[] {
    const nowMs = this.#clock.now()
    const { isLossy } = this
    const isOverdue = (call: SentCall): boolean =>
      call.askedMs < askedMs && (isLossy || nowMs - call.askedMs >= overdueMs)
    const all = [...calls]
    const overdue = all.filter(isOverdue)
    let due = overdue.filter((call) => isLossy || call.askedMs < this.#answeredMs)
    const last = this.#probe
    const mayProbe =
      last === undefined ||
      (last.isOver ? all.length === 1 || nowMs - last.sentMs >= restMs : isOverdue(last))
    if (due.length === 0 && mayProbe) {
      let bytes = 0
      due = overdue.filter(({ input }) => (bytes += input.length) - input.length < probeBytes)
      this.#probe = due[0]
    }
    for (const call of due) {
      if (call.attempt !== call.lastCopy) call.firstCopy = call.attempt + 1
      call.lastCopy = call.attempt + 1
    }
    return due
  }
}
