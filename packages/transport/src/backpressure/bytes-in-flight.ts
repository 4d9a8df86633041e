/**
 * The part of a channel's count that is in flight, measured on the first bytes that a burst has queued: the rate at which they leave,
 * times the delay before they begin to, less what has left by then. That is nothing if the count has only unsent bytes, so a slow link
 * keeps a short queue.
 */
export class BytesInFlight {
  /** Undefined until those bytes have left. */
  bytes: number | undefined
  readonly #startMs: number
  readonly #sentBytes: number
  readonly #queuedBytes: number
  #firstFall: { readonly atMs: number; readonly queuedBytes: number } | undefined

  /** @param sentBytes - all that the link has ever sent, including `queuedBytes` */
  constructor(nowMs: number, sentBytes: number, queuedBytes: number) {
    this.#startMs = nowMs
    this.#sentBytes = sentBytes
    this.#queuedBytes = queuedBytes
  }

  observe(nowMs: number, sentBytes: number, queuedBytes: number): void {
    const remaining = queuedBytes - (sentBytes - this.#sentBytes)
    if (this.bytes !== undefined || remaining >= this.#queuedBytes) return
    const first = (this.#firstFall ??= { atMs: nowMs, queuedBytes: remaining })
    if (remaining > 0) return
    // The count has fallen in one step, as it does with long polls.
    if (nowMs === first.atMs) return void (this.bytes = this.#queuedBytes)
    const bytesPerMs = first.queuedBytes / (nowMs - first.atMs)
    this.bytes = Math.max(
      0,
      bytesPerMs * (first.atMs - this.#startMs) - (this.#queuedBytes - first.queuedBytes),
    )
  }
}
