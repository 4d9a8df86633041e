import type { Clock } from '@quorate/base'
import type { Trouble } from '../../problems/problem.ts'

/** Checks from one probe to the next. */
const probeChecks = 3

/** Measures how long the disk takes, by the log's own writes and by probes, which also show the disk of an idle node. */
export class DiskLatency {
  readonly #clock: Pick<Clock, 'now'>
  #write: { readonly id: number | undefined; readonly sinceMs: number } = { id: undefined, sinceMs: 0 }
  /** Undefined between probes. */
  #probingSinceMs: number | undefined
  #lastProbeMs = 0
  #checks = 0
  #failure: Error | undefined

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  get trouble(): Trouble | undefined {
    const message = this.#failure && `cannot probe the disk: ${this.#failure.message}`
    return message === undefined
      ? undefined
      : { code: 'STORE_MAINTENANCE_FAILED', message, details: { task: 'disk-probe' } }
  }

  /** The event loop was blocked, which has delayed the results of the disk too. */
  restart(): void {
    this.#write = { id: undefined, sinceMs: 0 }
    this.#probingSinceMs = this.#probingSinceMs === undefined ? undefined : this.#clock.now()
    this.#lastProbeMs = 0
  }

  /** Call it every second. @returns the latency in milliseconds */
  measure(pendingWrite: number | undefined, probe: (() => Promise<void>) | undefined): number {
    const nowMs = this.#clock.now()
    if (pendingWrite === undefined || pendingWrite !== this.#write.id)
      this.#write = { id: pendingWrite, sinceMs: nowMs }
    if (probe === undefined) this.#lastProbeMs = 0
    else if (this.#checks++ % probeChecks === 0 && this.#probingSinceMs === undefined) void this.#probe(probe)
    const sinceMs = Math.min(this.#write.sinceMs, this.#probingSinceMs ?? nowMs)
    return Math.max(nowMs - sinceMs, this.#lastProbeMs)
  }

  async #probe(probe: () => Promise<void>): Promise<void> {
    this.#probingSinceMs = this.#clock.now()
    this.#failure = await probe().then(
      () => undefined,
      (error: unknown) => error as Error,
    )
    this.#lastProbeMs = this.#clock.now() - this.#probingSinceMs
    this.#probingSinceMs = undefined
  }
}
