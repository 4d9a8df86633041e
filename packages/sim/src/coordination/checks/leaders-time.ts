/** The fraction of a session that the leader which last heard a process may leave uncounted. */
const unnoticedByLast = 0.3
/** The same for each later leader. It is also the step in which leaders record missed time. */
const unnoticedByNext = 0.15
/** Milliseconds for a leader's check interval, a commit on a slow disk, and the start of a term. */
const slackMs = 750

/** The time with a working leader since a process crashed, minus what each leader may fail to pass to the next. */
export class LeadersTime {
  readonly #sessionTimeoutMs: number
  #ofEarlierMs = 0
  #unnoticed = unnoticedByLast
  /** The time of the newest leader, so far. */
  #newest = { sinceMs: 0, untilMs: 0 }

  constructor(sessionTimeoutMs: number) {
    this.#sessionTimeoutMs = sessionTimeoutMs
  }

  /**
   * Takes a sample; call it often.
   *
   * @param sinceMs - since when there has been a working leader; undefined if that is uncertain
   * @returns milliseconds
   */
  at(nowMs: number, sinceMs: number | undefined): number {
    if (sinceMs !== undefined) {
      if (sinceMs !== this.#newest.sinceMs) this.#next(sinceMs)
      this.#newest.untilMs = nowMs
    }
    return this.#ofEarlierMs + this.#newestMs
  }

  get #newestMs(): number {
    return this.#newest.untilMs - this.#newest.sinceMs
  }

  #next(sinceMs: number): void {
    const lostMs = this.#unnoticed * this.#sessionTimeoutMs + slackMs
    this.#ofEarlierMs += Math.max(0, this.#newestMs - lostMs)
    if (this.#newestMs > 0) this.#unnoticed = unnoticedByNext
    this.#newest = { sinceMs, untilMs: sinceMs }
  }
}
