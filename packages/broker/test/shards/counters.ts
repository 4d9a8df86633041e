import { type Logger, silentLogger, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import {
  BrokerError,
  openShardServer,
  type ShardFollower,
  type ShardServer,
  type ShardServerOptions,
} from '../../src/index.ts'
import { type ClusterOptions, TestCluster } from '../support/cluster.ts'
import { sessionTimeoutMs, ShardedSystem, type Volume } from './sharded-system.ts'

/** A counter is a text with one character for each increment, so that a lost or repeated one shows. */
interface Disk extends Volume {
  readonly counters: Map<number, string>
}

/** Replicated counters on `openShardServer`. An increment is not idempotent, and a copy replaces the whole counter. */
export class Counters extends ShardedSystem<ShardServer, Disk> {
  readonly topicName = 'counters'
  /** Awaited before a request between two servers arrives. */
  transit: (from: number, to: number, kind: string) => unknown = () => sleep(this.cluster.clock, 1)
  /** Awaited at the start of each copy. */
  copying: (from: number, follower: ShardFollower) => unknown = () => undefined
  readonly #serverOptions: Partial<ShardServerOptions>
  /** Each resolves with whether its writes are dropped. */
  readonly #hangs = new Map<number, PromiseWithResolvers<boolean>>()

  constructor(cluster: TestCluster, serverOptions: Partial<ShardServerOptions> = {}) {
    super(cluster)
    this.#serverOptions = serverOptions
  }

  static async open(
    ids: number[],
    assignments: number[][],
    options: Partial<ClusterOptions> = {},
    minimum: number | 'unset' = 2,
    serverOptions: Partial<ShardServerOptions> = {},
  ) {
    const cluster = await TestCluster.open({
      controllers: 1,
      brokers: 0,
      sessionTimeoutMs,
      ...options,
    })
    const counters = new Counters(cluster, serverOptions)
    for (const id of ids) await counters.start(id)
    await cluster.until(() => cluster.brokers.every(({ serving }) => serving))
    const topic = {
      name: counters.topicName,
      assignments: assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
      configs: minimum === 'unset' ? [] : [{ name: 'min.insync.replicas', value: String(minimum) }],
    }
    await cluster.clock.settle(counters.execute.createTopics({ topics: [topic] }))
    await cluster.clock.advance(300)
    return counters
  }

  async start(id: number, more: Partial<ShardServerOptions> = {}) {
    const disk: Disk = this.disks.getOrInsertComputed(id, () => ({ counters: new Map() }))
    const { counters } = disk
    const warn: Logger['warn'] = (fields) => {
      if (Reflect.get(fields, 'code') === 'BROKER_DISK_OUTDATED') this.labels?.takenForOld(id, disk)
    }
    await this.cluster.start(id, {
      open: async ({ logDirs: _logDirs, ...options }) => {
        const server = await openShardServer({
          ...options,
          logger: { ...silentLogger, warn },
          maxLagMs: 600,
          label: {
            read: () => disk.label,
            write: (label) => this.writeLabel(id, disk, label),
          },
          publishers: [
            {
              name: 'counters',
              publish: async ({ reset, deletes, leaders, followers }, { signal }) => {
                await raceSignal(Promise.resolve(this.publishing(id)), signal)
                const kept = new Set([...leaders, ...followers].map(({ partitionId }) => partitionId))
                for (const shard of reset ? counters.keys() : deletes.map(({ partitionId }) => partitionId))
                  if (!kept.has(shard)) counters.delete(shard)
              },
            },
          ],
          copy: async (follower, pauseWrites) => {
            await this.copying(id, follower)
            await this.#send(id, follower, 'probe', (own) => own)
            await pauseWrites()
            const whole = counters.get(follower.partitionId) ?? ''
            await this.#send(id, follower, 'copy', () => whole)
          },
          ...this.#serverOptions,
          ...more,
        })
        this.servers.set(id, server)
        return server.broker
      },
    })
    return this.servers.get(id)!
  }

  /** The server's writes wait, in any role, until the returned function is called or the server is killed. */
  hang(id: number) {
    const hang = this.#hangs.getOrInsertComputed(id, () => Promise.withResolvers<boolean>())
    return () => {
      if (this.#hangs.get(id) === hang) this.#hangs.delete(id)
      hang.resolve(false)
    }
  }

  /** Whether the server's writes wait now. */
  hasHung(id: number) {
    return this.#hangs.has(id)
  }

  override kill(id: number) {
    const killed = super.kill(id)
    this.hang(id)()
    return killed
  }

  async crash(machines: readonly number[]) {
    for (const id of machines) {
      this.labels?.kill(id)
      this.cluster.network.kill(this.cluster.process(id).host)
      void this.servers.get(id)!.close({ controlled: false })
      this.#hangs.get(id)?.resolve(true)
    }
    for (const id of machines) await this.kill(id)
  }

  sizeOf({ counters }: Disk) {
    return [...counters.values()].join('').length
  }

  increment(id: number, mark: string, shard = 0, signal?: AbortSignal) {
    const { counters } = this.disks.get(id)!
    return this.servers.get(id)!.write(this.partitions[shard]!, {
      apply: () => this.#write(id, () => counters.set(shard, (counters.get(shard) ?? '') + mark).get(shard)!),
      send: (follower) => this.#send(id, follower, 'write', (own) => own + mark),
      signal,
    })
  }

  read(id: number, shard = 0) {
    return this.servers.get(id)!.read(this.partitions[shard]!, () => this.valueOn(id, shard))
  }

  /** A read without the controller: a write that changes nothing. */
  readThroughFollowers(id: number, shard = 0) {
    return this.servers.get(id)!.write(this.partitions[shard]!, {
      apply: () => this.valueOn(id, shard),
      send: (follower) => this.#send(id, follower, 'confirm', (own) => own),
    })
  }

  valueOn(id: number, shard = 0) {
    return this.disks.get(id)!.counters.get(shard) ?? ''
  }

  #write<Result>(id: number, write: () => Result) {
    const afterHang = (isDropped: boolean) => {
      if (isDropped) throw new BrokerError('BROKER_CLOSED', 'the power is cut', {})
      return write()
    }
    return this.#hangs.get(id)?.promise.then(afterHang) ?? write()
  }

  /** A request that has left arrives, however late, at whichever process then has the follower's id. */
  async #send(
    from: number,
    { brokerId, token, signal }: ShardFollower,
    kind: string,
    change: (own: string) => string,
  ) {
    if (this.cluster.frozen.has(from)) await this.cluster.frozen.get(from)
    signal.throwIfAborted()
    await this.transit(from, brokerId, kind)
    const to = this.machineOf(brokerId) ?? brokerId
    await this.cluster.frozen.get(to)
    const server = this.servers.get(to)
    if (server === undefined || this.isolated.has(from) || this.isolated.has(to))
      throw new Error('unreachable')
    await server.accept(token, ({ partitionId }) =>
      this.#write(to, () =>
        this.disks.get(to)!.counters.set(partitionId, change(this.valueOn(to, partitionId))),
      ),
    )
    await this.transit(to, from, 'response')
    await this.cluster.frozen.get(from)
  }
}
