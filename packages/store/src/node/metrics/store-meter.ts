import type { Clock, Logger } from '@quorate/base'
import { guardedMetrics, Turn } from '@quorate/base/internal'
import type { Recipient } from '../../protocol/reply.ts'
import { Refusal } from '../../state-machine/commands/refusal.ts'
import type { StoreCounter, StoreDistribution, StoreGauge, StoreMetrics } from './metrics.ts'

/** Measures one store. Gauges and counters are reported once per event-loop tick, so their cost barely grows with load. */
export class StoreMeter {
  readonly #metrics: StoreMetrics
  readonly #clock: Clock
  readonly #turn = new Turn(() => this.#endTurn())
  readonly #gauges = new Map<StoreGauge, number>()
  /** The metrics that changed in this tick. */
  readonly #changed = new Set<StoreGauge>()
  readonly #added = new Map<StoreCounter, number>()

  constructor(metrics: StoreMetrics, clock: Clock, logger: Logger) {
    this.#metrics = guardedMetrics(metrics, logger)
    this.#clock = clock
    for (const gauge of [
      'store_offset',
      'store_waiting_commands',
      'store_pending_commands',
      'store_deferred_commands',
    ] as const)
      this.set(gauge, 0)
  }

  set(name: StoreGauge, value: number): void {
    if (this.#gauges.get(name) === value) return
    this.#gauges.set(name, value)
    this.#changed.add(name)
    this.#turn.touch()
  }

  add(name: StoreCounter, by: number): void {
    this.#added.set(name, (this.#added.get(name) ?? 0) + by)
    this.#turn.touch()
  }

  record(name: StoreDistribution, value: number): void {
    this.#metrics.record(name, value)
  }

  /** Times a command that was called on this node. @returns the result of `answer` */
  called<Answer>(answer: Promise<Answer>): Promise<Answer> {
    const calledMs = this.#clock.now()
    const ended = <Outcome>(outcome: Outcome, hasFailed: boolean = false): Outcome => {
      this.#change('store_waiting_commands', -1)
      if (hasFailed) this.add('store_failed_commands', 1)
      else this.record('store_command_latency_ms', this.#clock.now() - calledMs)
      if (outcome instanceof Refusal) this.add('store_refused_commands', 1)
      return outcome
    }
    this.#change('store_waiting_commands', 1)
    return answer.then(ended, (error: unknown) => {
      throw ended(error, !(error instanceof Refusal))
    })
  }

  /** Counts a command as in flight on this leader until the result of this call has passed its reply to `recipient`. */
  executes(recipient: Pick<Recipient, 'resolve'>): Pick<Recipient, 'resolve'> {
    this.#change('store_pending_commands', 1)
    return {
      resolve: (reply) => {
        this.#change('store_pending_commands', -1)
        recipient.resolve(reply)
      },
    }
  }

  /** So many records came into the image. */
  folded(records: number, bytes: readonly Uint8Array[]): void {
    this.add('store_folded_records', records)
    this.add(
      'store_folded_bytes',
      bytes.reduce((sum, { length }) => sum + length, 0),
    )
  }

  /** Adds up the time that folding takes. */
  timeFold<Result>(fold: () => Result): Result {
    const startedMs = this.#clock.now()
    const result = fold()
    this.add('store_fold_ms', this.#clock.now() - startedMs)
    return result
  }

  #change(gauge: StoreGauge, by: number): void {
    this.set(gauge, (this.#gauges.get(gauge) ?? 0) + by)
  }

  #endTurn(): void {
    for (const name of this.#changed) this.#metrics.set(name, this.#gauges.get(name) ?? 0)
    this.#changed.clear()
    for (const [name, by] of this.#added) this.#metrics.add(name, by)
    this.#added.clear()
  }
}
