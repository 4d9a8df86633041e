// For tests in virtual time. Stores, labels and locks are on the real disk.
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Logger, silentLogger } from '@quorate/base'
import { type Controller, defineController } from '@quorate/controller'
import { openStore, type Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import { memoryNetwork, type MemoryNetworkOptions } from '@quorate/transport-memory'
import type { Test } from 'tap'
import { keyOf } from '../../src/format/keys.ts'
import {
  connectShards,
  type ConnectShardsOptions,
  type ServeShardsOptions,
  type ShardService,
} from '../../src/index.ts'
import type { Limits } from '../../src/limits.ts'
import { openDisk } from '../../src/server/disk.ts'
import { serveOn } from '../../src/server/serve-shards.ts'
import { change, MemoryStorage, query } from './memory-storage.ts'

export const sessionTimeoutMs = 2_000
export const metadata = defineController({ sessionTimeoutMs })
export const shard = { topicName: 'marks', partitionId: 0 }

type ServerOptions = Partial<ServeShardsOptions<string, null>> & { limits?: Partial<Limits> }

export interface ClusterOptions {
  readonly clusterId?: string
  readonly ids?: number[]
  /** The replicas of each shard of the topic `marks`. */
  readonly assignments?: number[][]
  readonly minimum?: number
  readonly network?: MemoryNetworkOptions
  readonly server?: ServerOptions
}

let clusters = 0

/** One controller, and servers with one storage each. */
export class Cluster {
  readonly network
  readonly root: string
  controller!: Store<Controller>
  readonly servers = new Map<number, { service: ShardService; store: Store<Controller> }>()
  readonly disks = new Map<number, MemoryStorage>()
  readonly warnings: { code?: string; message: string; broker?: number }[] = []
  readonly metrics = new Map<string, number>()
  readonly client
  readonly #options: ClusterOptions
  readonly #clients: { close(): Promise<void> }[] = []

  constructor(t: Test, options: ClusterOptions) {
    this.#options = options
    this.root = `${t.testdirName}/${++clusters}`
    this.network = memoryNetwork({ latencyMs: 1, ...options.network })
    this.client = this.connect()
  }

  static async open<Self extends Cluster>(
    this: new (t: Test, options: ClusterOptions) => Self,
    t: Test,
    options: ClusterOptions = {},
  ) {
    const { ids = [11, 12, 13], assignments = [ids], clusterId } = options
    if (!existsSync(t.testdirName)) t.testdir()
    const cluster = new this(t, options)
    t.teardown(() => cluster.close())
    await cluster.openController()
    await cluster.controller.execute.beginCluster({ clusterId: clusterId ?? `cluster-${clusters}` })
    await cluster.start(...ids)
    if (assignments.length > 0) await cluster.createTopic('marks', assignments)
    return cluster
  }

  get partitions() {
    const [topic] = this.controller.image.topics.where({ name: 'marks' })
    return [...this.controller.image.partitions].filter(({ topicId }) => topicId === topic?.topicId)
  }

  get partition() {
    return this.partitions[0]!
  }

  /** The snapshots that all disks have installed. */
  get wholeCopies() {
    return [...this.disks.values()].reduce((sum, { commits }) => sum + commits, 0)
  }

  get codes() {
    return [...new Set(this.warnings.map(({ code }) => code))]
  }

  disk(id: number) {
    return this.disks.getOrInsertComputed(id, () => new MemoryStorage())
  }

  stored(id: number, partitionId = 0) {
    return this.disk(id).replicas.get(keyOf(this.partitions[partitionId]!))
  }

  /** What each replica of a shard holds. */
  contents(partitionId = 0) {
    return this.partitions[partitionId]!.replicas.map((id) => this.stored(id, partitionId)?.marks.join(' '))
  }

  connect(more: Partial<ConnectShardsOptions> = {}) {
    const servers = (this.#options.ids?.length ? this.#options.ids : [11, 12, 13]).map(
      (id) => `server-${id}:1`,
    )
    const client = connectShards<string, number, null, string[]>({
      servers,
      transport: this.network.transport('client'),
      ...more,
    })
    this.#clients.push(client)
    return client
  }

  async openController(path = 'controller') {
    this.controller = await openStore(metadata, {
      ...this.#storeOptions('controller'),
      id: 1,
      path: `${this.root}/${path}`,
    })
  }

  async createTopic(name: string, assignments: number[][]) {
    const configs = [{ name: 'min.insync.replicas', value: String(this.#options.minimum ?? 2) }]
    const topic = {
      name,
      configs,
      assignments: assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
    }
    await this.controller.execute.createTopics({ topics: [topic] })
  }

  /** Adds shards to `marks`, with the replicas of its first. */
  async grow(count: number) {
    const assignments = Array.from({ length: count - this.partitions.length }, () => ({
      brokerIds: [...this.partition.replicas],
    }))
    const { topics } = await this.controller.execute.createPartitions({
      topics: [{ name: 'marks', count, assignments }],
    })
    assert.deepEqual(topics, [{ name: 'marks' }])
  }

  /** Starts a server, and does not wait until it is ready. */
  async launch(id: number, more: ServerOptions = {}) {
    const { limits, ...given } = { ...this.#options.server, ...more }
    const store = await openStore(metadata, this.#storeOptions(`observer-${id}`))
    const warn: Logger['warn'] = (fields, message) => this.warnings.push({ ...fields, message })
    const options: ServeShardsOptions<string, null> = {
      store,
      id,
      path: `${this.root}/${id}`,
      listen: `server-${id}:1`,
      transport: this.network.transport(`server-${id}`),
      change,
      query,
      storage: this.disk(id),
      sessionTimeoutMs,
      maxLagMs: 1_000,
      logger: { ...silentLogger, warn, error: warn },
      metrics: {
        set: (name, value) => this.metrics.set(`${name} ${id}`, value),
        add: (name, by) => this.metrics.set(name, (this.metrics.get(name) ?? 0) + by),
      },
      ...given,
    }
    const service = await this.serve(options, limits).catch(async (error: unknown) => {
      await store.close()
      throw error
    })
    this.servers.set(id, { service, store })
    return service
  }

  serve(options: ServeShardsOptions<string, null>, limits?: Partial<Limits>) {
    return serveOn(options, openDisk, limits)
  }

  async start(...ids: number[]) {
    await Promise.all(ids.map(async (id) => (await this.launch(id)).broker.ready()))
  }

  async stop(id: number, controlled = true) {
    const { service, store } = this.servers.get(id)!
    this.servers.delete(id)
    await service.close({ controlled })
    await store.close()
  }

  /** All die in the same instant. */
  async kill(...ids: number[]) {
    for (const id of ids) for (const host of ['server', 'observer']) this.network.kill(`${host}-${id}`)
    await Promise.all(ids.map((id) => this.stop(id, false)))
  }

  async restart(id: number, more: ServerOptions = {}) {
    await this.stop(id)
    await (await this.launch(id, more)).broker.ready()
    await this.healed()
  }

  async healed() {
    await until(() => this.partitions.every(({ isr, replicas }) => isr.length === replicas.length), {
      timeoutMs: 60_000,
    })
    // The last round of an idle leader follows.
    await sleep(300)
  }

  async move(replicas: number[], partitionIndex = 0) {
    await this.controller.execute.alterPartitionReassignments({
      topics: [{ name: 'marks', partitions: [{ partitionIndex, replicas }] }],
    })
  }

  /** A planned election. */
  async lead(id: number) {
    await this.move([id, ...this.partition.replicas.filter((other) => other !== id)])
    await this.controller.execute.electLeaders({
      election: 'preferred',
      topicPartitions: [{ topic: 'marks', partitions: [0] }],
    })
    await until(() => this.partition.leader === id, { timeoutMs: 5_000 })
  }

  async write(count: number, prefix = 'w') {
    for (let index = 0; index < count; index++) await this.client.write(shard, `${prefix}${index}`)
  }

  /** Writes until the returned function is called, which resolves with the acknowledged marks and the errors' codes. */
  load(callers: number, pauseMs = 0) {
    const outcome = { acknowledged: [] as string[], errors: [] as string[], longestMs: 0 }
    const state = { isOn: true }
    const running = Array.from({ length: callers }, async (_, caller) => {
      for (let index = 0; state.isOn && !outcome.errors.includes('SHARD_CLOSED'); index++) {
        const startMs = performance.now()
        await this.client.write(shard, `${caller}.${index}`).then(
          () => outcome.acknowledged.push(`${caller}.${index}`),
          (error) => outcome.errors.push(error.code),
        )
        outcome.longestMs = Math.max(outcome.longestMs, performance.now() - startMs)
        if (pauseMs > 0) await sleep(pauseMs)
      }
    })
    return async () => {
      state.isOn = false
      await Promise.all(running)
      return outcome
    }
  }

  async close() {
    await Promise.all(this.#clients.map((client) => client.close()))
    await Promise.all([...this.servers.keys()].map((id) => this.stop(id, false)))
    await this.controller.close()
  }

  #storeOptions(host: string) {
    return { peers: { 1: 'controller:1' }, transport: this.network.transport(host), logger: silentLogger }
  }
}

export const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'ok',
    (error) => error.code ?? error.name,
  )

/** How many of the calls have each outcome. */
export async function outcomesOf(calls: readonly Promise<unknown>[]) {
  const counts: Record<string, number> = {}
  for (const code of await Promise.all(calls.map(codeOf))) counts[code] = (counts[code] ?? 0) + 1
  return counts
}

export function timeoutOf(delayMs: number) {
  const controller = new AbortController()
  setTimeout(() => controller.abort(), delayMs)
  return controller.signal
}

export async function msOf(work: () => Promise<unknown>) {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}

/** The product's timeouts, instead of the short ones of this cluster. */
export const defaultLag = { maxLagMs: 10_000 }
