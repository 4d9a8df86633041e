import type { Cancel, Clock, Logger } from '@quorate/base'

const periodMs = 60_000

interface Period {
  readonly cancel: Cancel
  repeated: number
  last?: { readonly fields: object; readonly message: string }
}

/**
 * Keeps a fault that affects many shards from giving a warning for each. The first warning about a subject is written at once. Later
 * ones become debug lines, and one warning a minute counts them.
 */
export class SummarizedWarnings {
  readonly #logger: Logger
  readonly #clock: Clock
  /** A subject is forgotten after a minute without a warning. */
  readonly #periods = new Map<string, Period>()
  #isClosed = false

  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger
    this.#clock = clock
  }

  /** @param subject - completes "more warnings about", and must not name a shard */
  warn(subject: string, fields: object, message: string): void {
    if (this.#isClosed) return
    const period = this.#periods.get(subject)
    if (period === undefined) {
      this.#begin(subject)
      this.#logger.warn(fields, message)
      return
    }
    period.repeated += 1
    period.last = { fields, message }
    this.#logger.debug(fields, message)
  }

  close(): void {
    this.#isClosed = true
    for (const { cancel } of this.#periods.values()) cancel()
    this.#periods.clear()
  }

  #begin(subject: string): void {
    const cancel = this.#clock.setTimer(periodMs, () => this.#summarize(subject))
    this.#periods.set(subject, { cancel, repeated: 0 })
  }

  #summarize(subject: string): void {
    const { repeated, last } = this.#periods.get(subject)!
    this.#periods.delete(subject)
    if (last === undefined) return
    this.#begin(subject)
    const count = repeated === 1 ? '1 more warning' : `${repeated} more warnings`
    this.#logger.warn(
      { ...last.fields, repeated },
      `${count} about ${subject} in the last minute; the latest: ${last.message}`,
    )
  }
}
