import type { Cancel, Clock } from '@quorate/base'

/** Dependencies of a {@link SilenceWatch}. */
export interface SilenceWatchOptions {
  readonly clock: Clock
  /** Milliseconds for which a probe may go unanswered. */
  readonly timeoutMs: number
  /** Sends a request that every server answers at once. */
  readonly probe: () => Promise<unknown>
  /** The number of responses that the connection has received. */
  readonly responses: () => number
  readonly onSilent: () => void
}

/**
 * Finds out whether anything still arrives on a connection whose request got no response. Without this, a connection to a machine
 * that has vanished lasts until the operating system gives up, which takes Linux 15 minutes. A long poll or a slow handler does not
 * delay the probe, so its connection stays.
 */
export class SilenceWatch {
  readonly #options: SilenceWatchOptions
  #cancel: Cancel | undefined
  #isClosed = false

  constructor(options: SilenceWatchOptions) {
    this.#options = options
  }

  /** Probes the connection, unless a probe is in flight. */
  check(): void {
    if (this.#isClosed || this.#cancel !== undefined) return
    const { clock, timeoutMs, probe, responses, onSilent } = this.#options
    const before = responses()
    // A probe that cannot be sent gets no response either, and a connection that breaks reports that itself.
    probe().then(
      () => this.#stop(),
      () => undefined,
    )
    const decide = (): void => {
      this.#stop()
      if (responses() === before) onSilent()
    }
    // After a pause of this process, timers fire before the responses that have arrived meanwhile are read.
    this.#cancel = clock.setTimer(timeoutMs, () => (this.#cancel = clock.setTimer(1, decide)))
  }

  close(): void {
    this.#isClosed = true
    this.#stop()
  }

  #stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
  }
}
