import { type Clock, sleep } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { Observer } from '../../../broker/test/shards/simulation/observer.ts'

/** The faults of all disks. */
export interface DiskFaults {
  /** About the share of calls that are slow. Half as many throw, before or after their effect. */
  share: number
  /** The longest time of an ordinary `apply`, without its changes. */
  syncMs: number
  /** The time that each change adds to an `apply`. */
  changeMs: number
  /** The time of each `query`. */
  queryMs: number
  /** The time of each `commit`. */
  commitMs: number
  /** The time of each `snapshot`. */
  snapshotMs: number
}

export interface DiskPorts extends Observer {
  readonly clock: Clock
  readonly random: SeededRandom
  readonly faults: DiskFaults
  /** No `apply` throws by chance, because that would stop the server. Nor does an `abort`, which only queues a deletion. */
  readonly hasTables: boolean
}

interface Hang extends PromiseWithResolvers<void> {
  /** Undefined for every replica. */
  readonly key: string | undefined
  /** Undefined for every method. */
  readonly method: string | undefined
  readonly when: 'before' | 'after'
}

/** A snapshot has so many chunks that it would otherwise never complete, and a seed has so few removals that none would fail. */
const weights: Readonly<Record<string, number>> = { chunk: 0.025, remove: 8 }

/** Delays, holds and fails the storage calls of one process. */
export class Disturbances {
  /** Every call throws before its effect. */
  isBroken = false
  /** The keys of the replicas whose `apply` throws. */
  readonly damaged = new Set<string>()
  /** The same, for only the next `apply`. */
  readonly failsOnce = new Set<string>()
  readonly #ports: DiskPorts
  readonly #hangs = new Set<Hang>()
  #isDead = false

  constructor(ports: DiskPorts) {
    this.#ports = ports
  }

  /** Holds the calls of one replica or of all, before or after their effect. @returns a function that releases them */
  hang(key: string | undefined, method?: string): () => void {
    const when = this.#ports.random.pick(['before', 'after'] as const)
    const hang = { key, method, when, ...Promise.withResolvers<void>() }
    this.#hangs.add(hang)
    return () => void (this.#hangs.delete(hang) && hang.resolve())
  }

  repair(): void {
    this.damaged.clear()
    for (const { resolve } of this.#hangs) resolve()
    this.#hangs.clear()
  }

  /** A killed process changes nothing any more. */
  kill(): void {
    this.#isDead = this.isBroken = true
    this.repair()
  }

  async around<Result>(
    method: string,
    key: string,
    changes: number,
    effect: () => Result,
  ): Promise<Awaited<Result>> {
    await this.#disturb(method, key, 'before', this.#usualMs(method, changes))
    if (this.isBroken) throw new Error('the process is dead, or its disk has failed')
    if (method === 'apply' && (this.damaged.has(key) || this.failsOnce.delete(key)))
      throw new Error('the replica is damaged')
    const result = await effect()
    await this.#disturb(method, key, 'after', 0)
    return result
  }

  async #disturb(method: string, key: string, when: Hang['when'], usualMs: number): Promise<void> {
    const { clock, random, faults, count, trace } = this.#ports
    if (this.#isDead) return
    for (const hang of this.#hangs) {
      if ((hang.key ?? key) !== key || hang.when !== when || (hang.method ?? method) !== method) continue
      count('hung storage calls')
      trace?.(`${method} of ${key} hangs ${when} its effect`)
      await hang.promise
    }
    const share = faults.share * (weights[method] ?? 0.5)
    const delayMs = random.chance(share) ? random.between(0, 300) : usualMs
    if (delayMs > 0) await sleep(clock, delayMs)
    if (!random.chance(share / 2) || (this.#ports.hasTables && ['abort', 'apply'].includes(method))) return
    count(`storage errors ${when} the effect`)
    trace?.(`${method} throws ${when} its effect`)
    throw new Error('I/O error')
  }

  #usualMs(method: string, changes: number): number {
    const { random, faults } = this.#ports
    if (method === 'apply') return random.between(0, faults.syncMs) + changes * faults.changeMs
    if (method === 'query') return faults.queryMs
    if (method === 'commit') return faults.commitMs
    return method === 'snapshot' ? faults.snapshotMs : 0
  }
}
