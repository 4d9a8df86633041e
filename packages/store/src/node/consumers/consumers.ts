import type { Cancel } from '@quorate/base'
import type { EventQuery } from '../../schema/definition/events.ts'
import { ConsumerRunner } from './consumer-runner.ts'
import { type ConsumerPorts, type ConsumerSpec, specOf } from './consumer-spec.ts'
import type { Consumer } from './consumer.ts'

const lagIntervalMs = 1_000

/** The consumers of a node or a client. */
export class Consumers {
  readonly #ports: ConsumerPorts
  readonly #running = new Set<ConsumerRunner>()
  #cancel: Cancel | undefined

  constructor(ports: ConsumerPorts) {
    this.#ports = ports
  }

  /** See `Consuming.consume`. */
  readonly start = async (
    name: string,
    query: EventQuery,
    handler: (event: any, delivery: any) => unknown,
    options?: unknown,
  ): Promise<Consumer> => {
    const spec: ConsumerSpec = specOf(this.#ports, name, query, handler, options)
    spec.signal?.throwIfAborted()
    const runner = new ConsumerRunner(this.#ports, spec, () => {
      this.#running.delete(runner)
      this.#measure()
    })
    this.#running.add(runner)
    this.#measure()
    await runner.started
    return runner
  }

  /** Closes them all, and then calls `close`: at once if there are none. */
  closeBefore(close: () => Promise<void>): Promise<void> {
    return this.#running.size === 0
      ? close()
      : Promise.all(Array.from(this.#running, (each) => each.close())).then(close)
  }

  #measure(): void {
    const { meter, clock } = this.#ports
    this.#cancel?.()
    meter?.set('store_consumer_lag_ms', Math.max(0, ...Array.from(this.#running, ({ lagMs }) => lagMs)))
    if (meter !== undefined && this.#running.size > 0)
      this.#cancel = clock.setTimer(lagIntervalMs, () => this.#measure())
  }
}
