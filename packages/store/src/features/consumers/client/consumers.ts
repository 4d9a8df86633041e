import type { Cancel } from '@quorate/base'
import { managementOf } from './consumer-management.ts'
import { ConsumerRunner, type RunnerGroup } from './consumer-runner.ts'
import { type ConsumerPorts, type ConsumerSpec, specOf } from './consumer-spec.ts'
import type { Consumer, ConsumerManagement, ConsumerQuery } from './consumer.ts'
import { CallIsolation } from './call-isolation.ts'
import { NameWatch } from './name-watch.ts'

const lagIntervalMs = 1_000

/** The consumers of a node or a client. */
export class Consumers {
  readonly management: ConsumerManagement
  readonly #ports: ConsumerPorts
  readonly #running = new Map<ConsumerRunner, string>()
  readonly #group: RunnerGroup
  #cancel: Cancel | undefined
  #isEnded = false

  constructor(ports: ConsumerPorts) {
    this.#ports = ports
    this.#group = { isolation: new CallIsolation(), names: new NameWatch(ports), holders: new Set() }
    this.management = managementOf(ports, (changed) => {
      for (const [runner, name] of this.#running) if (name === changed) runner.refresh()
    })
  }

  /** See `Consuming.consume`. */
  readonly start = async (
    name: string,
    query: ConsumerQuery,
    handler: (event: any, delivery: any) => unknown,
    options?: unknown,
  ): Promise<Consumer> => {
    const spec: ConsumerSpec = specOf(this.#ports, name, query, handler, options)
    spec.signal?.throwIfAborted()
    const runner = new ConsumerRunner(this.#ports, spec, this.#group, () => void this.#running.delete(runner))
    this.#running.set(runner, name)
    await runner.started
    return runner
  }

  /** Makes them all fail with `why`. */
  abandon(why: Error): void {
    for (const runner of this.#running.keys()) runner.abandon(why)
  }

  /** Closes every consumer, and then calls `close`. Without consumers, it calls `close` synchronously. */
  closeBefore(close: () => Promise<void>): Promise<void> {
    return this.#running.size === 0
      ? close()
      : Promise.all(Array.from(this.#running.keys(), (each) => each.close())).then(close)
  }

  /** Sets the gauge of the lag every second, from the first consumer on. @param stored - the lag by the stored positions */
  measure(stored: () => Promise<number | undefined>, isSet = false): void {
    const { meter, clock } = this.#ports
    if (meter === undefined || this.#isEnded) return
    const set = (lagMs: number | undefined): void => {
      // The stored positions give no lag for a query that this node cannot read.
      const own = Array.from(this.#running.keys(), (runner) => runner.lagMs)
      if (isSet || lagMs !== undefined) meter.set('store_consumer_lag_ms', Math.max(lagMs ?? 0, ...own))
      this.measure(stored, isSet || lagMs !== undefined)
    }
    this.#cancel = clock.setTimer(lagIntervalMs, () => void stored().then(set))
  }

  stopMeasuring(): void {
    this.#isEnded = true
    this.#cancel?.()
  }
}
