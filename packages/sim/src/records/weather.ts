import type { ApplicationOptions } from '../cluster/application.ts'

/** The faults that concern only records: slow, full, damaged and wiped partition disks, and outages of replication alone. */
export class Weather {
  readonly hasFaults: boolean
  /** The share of the writes of stamps that have a fault. */
  stampFaultRate: number
  readonly #options: ApplicationOptions
  readonly #syncMs: number
  readonly #stallRate: number
  readonly #fullRate: number
  readonly #damageRate: number
  readonly #lastWriteRate: number
  readonly #wipeRate: number
  readonly #outageRate: number
  /** By node: until when it can neither fetch nor be fetched from. */
  readonly #outages = new Map<number, number>()
  #calmUntilMs = 0

  constructor(options: ApplicationOptions, { hasFaults }: { readonly hasFaults: boolean }) {
    const { random } = options
    const rate = (...rates: number[]): number => (hasFaults ? random.pick(rates) : 0)
    this.hasFaults = hasFaults
    this.#options = options
    this.#syncMs = random.pick([1, 5, 40])
    this.#stallRate = rate(0, 0.01, 0.03)
    this.#fullRate = rate(0, 0, 0.03)
    this.#damageRate = rate(0, 0.002, 0.01)
    this.#lastWriteRate = rate(0, 0.3, 0.8)
    this.#wipeRate = rate(0, 0.1, 0.3)
    this.#outageRate = rate(0, 0.02, 0.06)
    this.stampFaultRate = rate(0, 0, 0.2)
  }

  /** While the cluster is expected to settle, nothing fails and no new records are produced. */
  get isCalm(): boolean {
    return this.#options.monitor.nowMs < this.#calmUntilMs
  }

  calm(): void {
    this.#calmUntilMs = this.#options.monitor.nowMs + this.#options.fetchTimeoutMs
    this.#outages.clear()
  }

  /** Milliseconds that a disk operation takes. */
  diskMs(): number {
    const { random, fetchTimeoutMs } = this.#options
    return random() * (this.#happens(this.#stallRate) ? 2 * fetchTimeoutMs : this.#syncMs)
  }

  isDiskFull(): boolean {
    return this.#happens(this.#fullRate)
  }

  /** A write that is `unconfirmed` fails after its effect. */
  stampFault(): 'slow' | 'full' | 'failed' | 'unconfirmed' | undefined {
    if (!this.#happens(this.stampFaultRate)) return undefined
    return this.#options.random.pick(['slow', 'slow', 'full', 'failed', 'unconfirmed'] as const)
  }

  damagesLog(): boolean {
    return this.#happens(this.#damageRate)
  }

  /** Whether a restart finds an acknowledged write damaged, so that it looks interrupted. */
  damagesLastWrite(): boolean {
    return this.#happens(this.#lastWriteRate)
  }

  /** Milliseconds after which a request is served although its sender has given up; usually `undefined`. */
  lateMs(): number | undefined {
    return this.#happens(0.03) ? this.#options.random() * this.#options.fetchTimeoutMs : undefined
  }

  /** Coordinators have fixed timeouts, which would outlast a run with fast clocks. */
  get maxTimeoutMs(): number {
    return 3 * this.#options.fetchTimeoutMs
  }

  wipesDisk(): boolean {
    return this.#happens(this.#wipeRate)
  }

  /** May interrupt the replication of one of `nodes`. */
  tick(nodes: readonly number[]): void {
    const { random, monitor, fetchTimeoutMs } = this.#options
    if (nodes.length > 0 && this.#happens(this.#outageRate))
      this.#outages.set(random.pick(nodes), monitor.nowMs + random() * 8 * fetchTimeoutMs)
  }

  isCut(one: number, other: number): boolean {
    return [one, other].some((id) => this.#options.monitor.nowMs < (this.#outages.get(id) ?? 0))
  }

  #happens(rate: number): boolean {
    return !this.isCalm && this.#options.random.chance(rate)
  }
}
