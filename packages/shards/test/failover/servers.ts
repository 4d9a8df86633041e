import { errorCode, silentLogger, sleep } from '@quorate/base'
import type { BrokerOptions, ControllerChannel, DiskLabel } from '@quorate/broker'
import type { LoginCredentials } from '@quorate/transport'
import type { Test } from 'tap'
import { TestCluster } from '../../../broker/test/support/cluster.ts'
import { connectShards, type ServeShardsOptions, type ShardService } from '../../src/index.ts'
import { serveOn } from '../../src/server/serve-shards.ts'
import { Firewall } from '../support/firewall.ts'
import { change, MemoryStorage, query } from '../support/memory-storage.ts'

export const shard = { topicName: 'marks', partitionId: 0 }
export const ids = [11, 12, 13]
export const sessionMs = 9_000

export type ServerOptions = Partial<ServeShardsOptions<string, null>>
type Store = ControllerChannel

interface Options {
  /** For each machine. @default `watchesPeers` */
  readonly server?: (machine: number, store: Store) => ServerOptions
  /** Of the one shard. @default all three, led by 11 */
  readonly replicas?: number[]
  readonly configs?: Readonly<Record<string, string>>
  readonly controllers?: number
  /** The client's. */
  readonly credentials?: LoginCredentials
}

/** Three servers with the default timeouts, on a manual clock. */
export class Servers {
  readonly cluster: TestCluster
  readonly firewall = new Firewall()
  readonly services = new Map<number, ShardService>()
  readonly warnings: { code?: string; broker?: number }[] = []
  /** The machine that has sent each `reportUnreachable`. */
  readonly reports: number[] = []
  readonly client
  readonly #options: Options
  readonly #disks = new Map<number, { storage: MemoryStorage; label?: DiskLabel }>()

  constructor(cluster: TestCluster, options: Options) {
    this.cluster = cluster
    this.#options = options
    const { clock, random, network } = cluster
    const servers = ids.map((id) => `server-${id}:1`)
    this.client = connectShards<string, number, null, string[]>({
      servers,
      transport: network.transport('client'),
      clock,
      random,
      ...(options.credentials && { credentials: options.credentials }),
    })
  }

  static async open(t: Test, options: Options = {}) {
    const { controllers = 1, replicas = ids, configs } = options
    const cluster = await TestCluster.open({ controllers, brokers: 0 })
    const servers = new Servers(cluster, options)
    t.teardown(async () => {
      await cluster.clock.settle(servers.client.close())
      await servers.kill(...servers.services.keys())
      await cluster.close()
    })
    for (const id of ids) await servers.start(id)
    await servers.until(() => cluster.brokers.every(({ serving }) => serving))
    const topic = {
      name: shard.topicName,
      assignments: [{ partitionIndex: 0, brokerIds: replicas }],
      configs: Object.entries({ 'min.insync.replicas': '2', ...configs }).map(([name, value]) => ({
        name,
        value,
      })),
    }
    await cluster.clock.settle(cluster.process(1).store.execute.createTopics({ topics: [topic] }))
    await servers.write('first')
    await servers.pass(500)
    return servers
  }

  get partition() {
    return [...this.cluster.image.partitions][0]!
  }

  /** The servers that were fenced early, as the controller has recorded them. */
  get fencedEarly(): number[] {
    const row = this.cluster.image.configs.get([110, 'early-fencings', ''])
    return row === undefined
      ? []
      : JSON.parse(row.value).last.map(({ brokerId }: { brokerId: number }) => brokerId)
  }

  pass(ms: number) {
    return this.cluster.clock.advance(ms)
  }

  until(condition: () => boolean) {
    return this.cluster.until(condition)
  }

  untilHealed() {
    return this.until(() => this.partition.isr.length === this.partition.replicas.length)
  }

  write(mark: string) {
    return this.cluster.clock.settle(this.client.write(shard, mark))
  }

  read() {
    return this.cluster.clock.settle(this.client.read(shard, null))
  }

  /** Writes every 20 ms until the returned function is called. */
  load() {
    const { clock } = this.cluster
    const outcome = { acknowledged: [] as string[], errors: [] as unknown[], longestPauseMs: 0 }
    const state = { isOn: true, lastMs: clock.now() }
    const running = (async () => {
      for (let index = 0; state.isOn; index++) {
        try {
          await this.client.write(shard, `${index}`)
          outcome.acknowledged.push(`${index}`)
          outcome.longestPauseMs = Math.max(outcome.longestPauseMs, clock.now() - state.lastMs)
          state.lastMs = clock.now()
        } catch (error) {
          outcome.errors.push(errorCode(error))
        }
        await sleep(clock, 20)
      }
    })()
    return async () => {
      state.isOn = false
      await clock.settle(running)
      const kept = new Set(await this.read())
      return { ...outcome, lost: outcome.acknowledged.filter((mark) => !kept.has(mark)) }
    }
  }

  start(machine: number, more: ServerOptions = {}) {
    return this.cluster.start(machine, { open: (options) => this.#open(machine, options, more) })
  }

  /** All die in the same instant. */
  async kill(...machines: number[]) {
    for (const machine of machines)
      for (const host of ['server', 'broker']) this.cluster.network.kill(`${host}-${machine}`)
    const closed = machines.map((machine) => this.#take(machine).close({ controlled: false }))
    for (const machine of machines) await this.cluster.kill(machine)
    await this.cluster.clock.settle(Promise.all(closed))
  }

  async stop(machine: number) {
    await this.cluster.clock.settle(this.#take(machine).close())
    await this.cluster.clock.settle(this.cluster.process(machine).close())
  }

  /** Stops a process until the returned function is called. Its peers get no refusal. */
  freeze(machine: number) {
    return this.cluster.freeze(machine)
  }

  /** The other servers are refused at its address, and it reaches no controller, while clients still reach it. */
  async feignDeath(machine: number, ms: number) {
    const allow = this.firewall.refuse((_, to) => to === machine)
    this.cluster.cutOff(machine)
    await this.pass(ms)
    allow()
    this.cluster.reconnect(machine)
  }

  #take(machine: number) {
    const service = this.services.get(machine)!
    this.services.delete(machine)
    return service
  }

  async #open(machine: number, { store, id, clock, random }: BrokerOptions, more: ServerOptions) {
    const { network, frozen } = this.cluster
    const disk = this.#disks.getOrInsertComputed(machine, () => ({ storage: new MemoryStorage() }))
    const inner = this.firewall.around(machine, network.transport(`server-${machine}`))
    const warn = (fields: object) => void this.warnings.push(fields)
    const given = { store, ...(this.#options.server?.(machine, store) ?? { watchesPeers: true }), ...more }
    const report = given.store.attempt.reportUnreachable
    const options: ServeShardsOptions<string, null> = {
      id,
      clock: clock!,
      random: random!,
      path: 'disk',
      listen: `server-${machine}:1`,
      transport: {
        ...inner,
        listen: (address, handler) =>
          inner.listen(address, async (frame, context) => {
            await frozen.get(machine)
            const response = await handler(frame, context)
            await frozen.get(machine)
            return response
          }),
      },
      change,
      query,
      storage: disk.storage,
      logger: { ...silentLogger, warn, error: warn },
      ...given,
      store: withReport(given.store, report && ((input) => (this.reports.push(machine), report(input)))),
    }
    const writeLabel = async (label: DiskLabel) => void (disk.label = label)
    const service = await this.cluster.clock.settle(
      serveOn(options, async () => ({ label: disk.label, writeLabel, close: async () => undefined })),
    )
    this.services.set(machine, service)
    return service.broker
  }
}

/** The same store, with another `reportUnreachable`. */
export function withReport(store: Store, reportUnreachable: Store['attempt']['reportUnreachable']): Store {
  const { heartbeat, alterPartition } = store.attempt
  const attempt = { heartbeat, alterPartition, ...(reportUnreachable && { reportUnreachable }) }
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = name === 'attempt' ? attempt : Reflect.get(target, name)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
}
