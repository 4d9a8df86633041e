import type { Logger } from '@quorate/base'
import { guardedMetrics } from '@quorate/base/internal'
import type { BrokerCounter, BrokerGauge, BrokerMetrics } from './metrics.ts'

/** Reports gauges when their values change, and counters. */
export class Gauges {
  readonly #metrics: BrokerMetrics | undefined
  readonly #values = new Map<BrokerGauge, number>()

  constructor(metrics: BrokerMetrics | undefined, logger: Logger) {
    const none = (): void => undefined
    this.#metrics =
      metrics &&
      guardedMetrics(
        {
          set: (name: BrokerGauge, value) => metrics.set(name, value),
          add: (name: BrokerCounter, by) => metrics.add?.(name, by),
          record: none,
        },
        logger,
      )
  }

  increment(name: BrokerCounter, by = 1): void {
    this.#metrics?.add?.(name, by)
  }

  set(name: BrokerGauge, value: number): void {
    if (this.#metrics === undefined || this.#values.get(name) === value) return
    this.#values.set(name, value)
    this.#metrics.set(name, value)
  }
}
