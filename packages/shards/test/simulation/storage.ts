import { type Clock, sleep } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { Chunks } from '../../src/format/snapshot-stream.ts'
import { decodeVersion } from '../../src/format/version.ts'
import type { ShardInstallation, ShardReplica, ShardStorage } from '../../src/index.ts'
import { MemoryStorage, type Stored } from '../support/memory-storage.ts'
import type { Observer } from './observer.ts'

type Replica = ShardReplica<string, number, null, string[]>

/** The faults of all disks. */
export interface DiskFaults {
  /** About the share of calls that are slow. Half as many throw, before or after their effect. */
  share: number
  /** The longest time of an ordinary `apply`. */
  syncMs: number
  /** The time of each `commit`. */
  commitMs: number
  /** The time of each `snapshot`. */
  snapshotMs: number
}

export interface StoragePorts extends Observer {
  readonly clock: Clock
  readonly random: SeededRandom
  readonly faults: DiskFaults
  /** A disk has stored these marks. */
  readonly onApplied: (marks: readonly string[]) => void
}

/** A snapshot has so many chunks that it would otherwise never complete, and a seed has so few removals that none would fail. */
const weights: Readonly<Record<string, number>> = { chunk: 0.025, remove: 8 }

/** A chunk that an installation discards. It spreads an import over several pieces. */
export const padding = new Uint8Array(20_000)

/** One process's use of its disk. It injects faults, and checks what the package promises a storage. */
export class SimulatedStorage implements ShardStorage<string, number, null, string[]> {
  /** A killed process changes nothing any more. */
  isDead = false
  /** The open replicas, with their open snapshots and installations. */
  readonly opened = new Map<string, Set<object>>()
  readonly #memory: MemoryStorage
  readonly #ports: StoragePorts
  /** The running call of each replica. */
  readonly #running = new Map<string, string>()

  constructor(replicas: Map<string, Stored>, ports: StoragePorts) {
    this.#memory = Object.assign(new MemoryStorage(), { replicas })
    this.#ports = ports
  }

  get hasOpenTransfers(): boolean {
    return [...this.opened.values()].some(({ size }) => size > 0)
  }

  list() {
    return this.#call('list', '', () => this.#memory.list())
  }

  remove(key: string) {
    if (this.opened.has(key)) this.#ports.violate(`${key} is removed while it is open`)
    return this.#call('remove', key, () => this.#memory.remove(key))
  }

  async open(key: string): Promise<Replica> {
    const { violate, onApplied, trace } = this.#ports
    if (this.opened.has(key)) violate(`${key} is opened twice`)
    const replica = await this.#call('open', key, () => this.#memory.open(key))
    const transfers = new Set<object>()
    this.opened.set(key, transfers)
    const call = <Result>(method: string, effect: () => Result): Promise<Awaited<Result>> => {
      if (this.opened.get(key) !== transfers) violate(`${method} of ${key} follows its close`)
      return this.#call(method, key, effect)
    }
    return {
      version: () => call('version', () => replica.version()),
      query: () => call('query', () => replica.query(null)),
      apply: (changes, version, revision) =>
        call('apply', () => {
          trace?.(`applies [${changes.join()}] to ${key} at ${decodeVersion(version).position.join()}`)
          onApplied(changes)
          return replica.apply(changes, version, revision)
        }),
      snapshot: async (revision) => {
        const { version, chunks } = await call('snapshot', () => replica.snapshot(revision))
        transfers.add(chunks)
        return { version, chunks: this.#chunks(key, chunks, transfers) }
      },
      install: async (version, revision) => {
        const installation = await call('install', () => replica.install(version, revision))
        if ([...transfers].some((open) => 'commit' in open)) violate(`${key} has two installations`)
        transfers.add(installation)
        trace?.(`stages ${key} at ${decodeVersion(version).position.join()}`)
        return this.#installation(key, installation, transfers)
      },
      close: () => {
        if (transfers.size > 0) violate(`${key} is closed with an open snapshot or installation`)
        return call('close', () => undefined).finally(() => this.opened.delete(key))
      },
    }
  }

  async *#chunks(key: string, chunks: Chunks, transfers: Set<object>): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of chunks) yield await this.#call('chunk', key, () => chunk)
    } finally {
      transfers.delete(chunks)
    }
  }

  #installation(key: string, installation: ShardInstallation, transfers: Set<object>): ShardInstallation {
    const { violate, count, trace } = this.#ports
    return {
      write: (chunk) =>
        this.#call('chunk', key, () => chunk.length === padding.length || installation.write(chunk)),
      commit: async () => {
        if (transfers.size > 1) violate(`${key} is replaced under an open snapshot`)
        await this.#call('commit', key, () => {
          count('installed snapshots')
          trace?.(`commits ${key}`)
          return installation.commit()
        })
        transfers.delete(installation)
      },
      abort: () => {
        transfers.delete(installation)
        return this.#call('abort', key, () => installation.abort())
      },
    }
  }

  async #call<Result>(method: string, key: string, effect: () => Result): Promise<Awaited<Result>> {
    const other = this.#running.get(key)
    if (other !== undefined) this.#ports.violate(`${method} of ${key} overlaps its ${other}`)
    this.#running.set(key, method)
    try {
      await this.#disturb(method, 'before')
      if (this.isDead) throw new Error('the process is dead')
      const result = await effect()
      await this.#disturb(method, 'after')
      return result
    } finally {
      this.#running.delete(key)
    }
  }

  async #disturb(method: string, when: 'before' | 'after'): Promise<void> {
    const { clock, random, faults, count, trace } = this.#ports
    if (this.isDead) return
    const share = faults.share * (weights[method] ?? 0.5)
    const usualMs = when === 'before' ? this.#usualMs(method) : 0
    const delayMs = random.chance(share) ? random.between(0, 300) : usualMs
    if (delayMs > 0) await sleep(clock, delayMs)
    if (!random.chance(share / 2)) return
    count(`storage errors ${when} the effect`)
    trace?.(`${method} throws ${when} its effect`)
    throw new Error('I/O error')
  }

  #usualMs(method: string): number {
    const { random, faults } = this.#ports
    if (method === 'apply') return random.between(0, faults.syncMs)
    if (method === 'commit') return faults.commitMs
    return method === 'snapshot' ? faults.snapshotMs : 0
  }
}
