import type { PartitionName } from '@quorate/broker/internal-shards'
import type { Chunks } from '../../src/format/snapshot-stream.ts'
import { decodeVersion } from '../../src/format/version.ts'
import type { ShardInstallation, ShardReplica, ShardStorage } from '../../src/index.ts'
import { MemoryStorage, type Stored } from '../support/memory-storage.ts'
import { type DiskPorts, Disturbances } from './disturbances.ts'
import { nameOf } from './marks.ts'

type Replica = ShardReplica<string, number, null, string[]>

export interface StoragePorts extends DiskPorts {
  /** A disk has stored these marks. */
  readonly onApplied: (marks: readonly string[]) => void
}

/** A chunk that an installation discards. It spreads an import over several pieces. */
export const padding = new Uint8Array(20_000)

/** One process's use of its disk. It checks what the package promises a storage. */
export class SimulatedStorage implements ShardStorage<string, number, null, string[]> {
  readonly disturbances: Disturbances
  /** The next `apply` fails the disk. */
  isFailing = false
  /** The open replicas, with their open snapshots and installations. */
  readonly opened = new Map<string, Set<object>>()
  readonly memory: MemoryStorage
  /** The built-in storage, or else `memory`. */
  inner: ShardStorage<string, number, null, string[]>
  readonly #ports: StoragePorts
  /** The running call of each replica. */
  readonly #running = new Map<string, string>()
  readonly #failure = Promise.withResolvers<Error>()
  #isLocked = true

  constructor(replicas: Map<string, Stored>, ports: StoragePorts) {
    this.memory = Object.assign(new MemoryStorage(), { replicas })
    this.inner = this.memory
    this.disturbances = new Disturbances(ports)
    this.#ports = ports
  }

  /** The server's option of that name. */
  get failed(): Promise<Error> {
    return this.#failure.promise
  }

  get hasOpenTransfers(): boolean {
    return [...this.opened.values()].some(({ size }) => size > 0)
  }

  /** No later change is durable. The storage either says so at once and keeps working in memory, or throws and says so later. */
  fail(): void {
    const { clock, random, trace } = this.#ports
    const { replicas } = this.memory
    const report = (): void => this.#failure.resolve(new Error('the disk is full'))
    trace?.('has a failed disk')
    this.isFailing = false
    // The open replicas keep the originals, which the next process does not see.
    for (const [key, stored] of replicas) replicas.set(key, structuredClone(stored))
    if (random.chance(0.5)) return report()
    this.disturbances.isBroken = true
    clock.setTimer(random.between(0, 50), report)
  }

  /** The server releases the disk's lock, after which another process could use the disk. */
  unlock(): void {
    this.#isLocked = false
    for (const [key, method] of this.#running) this.#ports.violate(`${method} of ${key} outlasts the lock`)
  }

  list() {
    return this.#call('list', '', () => this.inner.list())
  }

  remove(key: string) {
    if (this.opened.has(key)) this.#ports.violate(`${key} is removed while it is open`)
    return this.#call('remove', key, () => this.inner.remove(key))
  }

  async open(key: string, partition: PartitionName): Promise<Replica> {
    const { violate, onApplied, random, trace, hasTables } = this.#ports
    if (this.opened.has(key)) violate(`${key} is opened twice`)
    const replica = await this.#call('open', key, () => this.inner.open(key, partition))
    const transfers = new Set<object>()
    this.opened.set(key, transfers)
    const call = <Result>(method: string, effect: () => Result, changes = 0): Promise<Awaited<Result>> => {
      if (this.opened.get(key) !== transfers) violate(`${method} of ${key} follows its close`)
      return this.#call(method, key, effect, changes)
    }
    const apply: Replica['apply'] = async (changes, version, revision) => {
      const marks = hasTables ? [] : changes
      trace?.(`applies [${marks.map(nameOf).join()}] to ${key} at ${decodeVersion(version).position.join()}`)
      onApplied(marks)
      if (!this.isFailing) return replica.apply(changes, version, revision)
      this.fail()
      // The failed write reappears at the restart.
      if (random.chance(0.5)) await (await this.memory.open(key)).apply(changes, version, revision)
      throw new Error('ENOSPC')
    }
    return {
      version: () => call('version', () => replica.version()),
      query: () => call('query', () => replica.query(null)),
      apply: (changes, ...rest) => call('apply', () => apply(changes, ...rest), changes.length),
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
          if (this.disturbances.damaged.delete(key)) count('damaged replicas replaced')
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

  async #call<Result>(
    method: string,
    key: string,
    effect: () => Result,
    changes = 0,
  ): Promise<Awaited<Result>> {
    const other = this.#running.get(key)
    if (other !== undefined) this.#ports.violate(`${method} of ${key} overlaps its ${other}`)
    if (!this.#isLocked) this.#ports.violate(`${method} of ${key} begins without the lock`)
    this.#running.set(key, method)
    try {
      return await this.disturbances.around(method, key, changes, effect)
    } finally {
      this.#running.delete(key)
    }
  }
}
