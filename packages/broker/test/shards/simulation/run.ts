import assert from 'node:assert/strict'
import { errorCode } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { ShardedSystem } from '../sharded-system.ts'

const expected =
  /^(BROKER_(NOT_LEADER|NOT_ENOUGH_REPLICAS|OUTCOME_UNKNOWN|CLOSED|REPLICA_RESUMED)|STORE_(NO_LEADER|CLOSED|OUTCOME_UNKNOWN))$/

/** Advances the time of one seed, and throws the first violation of the work that runs meanwhile. */
export class Run<System extends ShardedSystem = ShardedSystem> {
  readonly system: System
  readonly random: SeededRandom
  readonly #violations: unknown[] = []

  constructor(system: System, random: SeededRandom) {
    this.system = system
    this.random = random
  }

  /** Takes any error of `work` for a violation, except those that faults explain. */
  watch(work: Promise<unknown>): Promise<unknown> {
    return work.catch((error: unknown) => {
      if (!expected.test(errorCode(error) ?? '')) this.#violations.push(error)
    })
  }

  /** Fails the seed from code that would swallow an error. */
  violate(message: string): void {
    this.#violations.push(new assert.AssertionError({ message }))
  }

  settle(work: Promise<unknown>): Promise<unknown> {
    return this.system.cluster.clock.settle(this.watch(work))
  }

  async pass(ms: number): Promise<void> {
    await this.system.cluster.clock.advance(ms)
    if (this.#violations.length > 0) throw this.#violations[0]
  }

  /** Waits for something that the faults may prevent. */
  async within(maxMs: number, isDone: () => boolean, stepMs: number = 20): Promise<boolean> {
    for (let ms = 0; ms < maxMs && !isDone(); ms += stepMs) await this.pass(stepMs)
    return isDone()
  }

  /** Waits for something that must happen. */
  async until(stall: string, isDone: () => boolean): Promise<void> {
    if (await this.within(60_000, isDone, 100)) return
    const { partitions, cluster } = this.system
    const states = cluster.brokers.map(({ id, state }) => [id, state])
    assert.fail(`stall: ${stall}\n${JSON.stringify([partitions, states])}`)
  }
}
