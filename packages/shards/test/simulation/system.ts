import { errorCode, type Logger } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import type { SeededRandom } from '@quorate/base/testing'
import type { BrokerOptions, DeltaPublisher } from '@quorate/broker'
import { ShardedSystem } from '../../../broker/test/shards/sharded-system.ts'
import type { TestCluster } from '../../../broker/test/support/cluster.ts'
import { withDefinition } from '../../src/built-in/serve-definition.ts'
import { keyOf } from '../../src/format/keys.ts'
import { compareVersions, type ShardName, type ShardService } from '../../src/index.ts'
import type { Disk as LockedDisk } from '../../src/server/disk.ts'
import { serveOn } from '../../src/server/serve-shards.ts'
import { Firewall } from '../support/firewall.ts'
import { change, query, type Stored } from '../support/memory-storage.ts'
import { type Disk, lockDisk } from './disk.ts'
import type { DiskFaults } from './disturbances.ts'
import type { Observer } from '../../../broker/test/shards/simulation/observer.ts'
import { nameOf } from './marks.ts'
import type { Profile } from './profile.ts'
import { SimulatedStorage } from './storage.ts'
import { SimulatedDatabase } from './tables/database.ts'
import { listsIn } from './tables/definition.ts'
import { WallClocks } from './wall-clocks.ts'
import { Wires } from './wires.ts'

export const maxLagMs = 600

/** Servers of the package, whose shards are lists of marks. */
export class Lists extends ShardedSystem<ShardService, Disk> {
  readonly topicName = 'lists'
  /** The shards of all topics. The simulation knows a shard by its index here. */
  readonly names: ShardName[] = []
  /** The topic that is deleted and created again. */
  readonly passingTopic: string
  readonly hasTables: boolean
  /** Of the first topic, when it is created. */
  readonly shardCount: number
  readonly keepEventsMs: number | undefined
  /** When each mark was drawn, which precedes its event. */
  readonly drawnMs = new Map<string, number>()
  readonly wires: Wires
  readonly clocks = new WallClocks()
  readonly firewall = new Firewall()
  readonly diskFaults: DiskFaults = {
    share: 0,
    syncMs: 0,
    changeMs: 0,
    queryMs: 0,
    commitMs: 0,
    snapshotMs: 0,
  }
  /** Of the running processes. */
  readonly storages = new Map<number, SimulatedStorage>()
  readonly databases = new Map<number, SimulatedDatabase>()
  /** Every mark that some disk has stored. */
  readonly applied = new Set<string>()
  readonly #profile: Profile
  readonly #random: SeededRandom
  readonly #observer: Observer

  constructor(cluster: TestCluster, profile: Profile, random: SeededRandom, observer: Observer) {
    super(cluster)
    this.wires = new Wires(cluster, random, this.isolated, observer)
    this.hasTables = profile.hasTables
    this.shardCount = profile.hasTables ? profile.shards : 2
    this.keepEventsMs = profile.keepEventsMs
    this.passingTopic = profile.hasTables ? this.topicName : 'others'
    this.#profile = profile
    this.#random = random
    this.#observer = observer
  }

  /** In the order of `names`. Those of a deleted topic are missing until it is created again. */
  override get partitions() {
    return this.names.flatMap((name) => this.partitionOf(name) ?? [])
  }

  partitionOf({ topicName, partitionId }: ShardName, image = this.cluster.image) {
    const [topic] = image.topics.where({ name: topicName })
    return topic && image.partitions.get([topic.topicId, partitionId])
  }

  override move(shard: number, replicas: number[] | null) {
    const { topicName: name, partitionId: partitionIndex } = this.names[shard]!
    return this.execute.alterPartitionReassignments({
      topics: [{ name, partitions: [{ partitionIndex, replicas }] }],
    })
  }

  /** The replica of a shard on the disk of the server `id`. */
  stored(id: number, shard: number): Stored | undefined {
    return this.disks.get(this.machineOf(id)!)?.replicas.get(keyOf(this.partitions[shard]!))
  }

  /** Whether all replicas of each shard have the same data and version. */
  get isEqual(): boolean {
    return this.partitions.every(({ replicas }, shard) => {
      const states = replicas.map((id) => this.stored(id, shard))
      if (states.includes(undefined)) return false
      // The snapshot of a leader that has stored nothing has a version, which equals none.
      const bytesOf = (version?: Uint8Array) =>
        compareVersions(version, undefined) === 0 ? '' : version!.join()
      const textOf = ({ version, marks, receipts = [] }: Stored) =>
        [bytesOf(version), marks, receipts].join(' ')
      return new Set(states.map((state) => textOf(state!))).size === 1
    })
  }

  /** Starts a process again if a storage's error ends its start, as a supervisor does. */
  async start(machine: number, { id = machine } = {}): Promise<void> {
    this.#observer.trace?.(`machine ${machine} starts server ${id}`)
    try {
      await this.cluster.start(machine, { open: (options) => this.#open(machine, { ...options, id }) })
    } catch (error) {
      if (errorCode(error) !== 'SHARD_STORAGE_FAILED') throw error
      await this.start(machine, { id })
    }
  }

  /** All die in the same instant. */
  override async kill(...machines: number[]): Promise<void> {
    for (const machine of machines) {
      this.#observer.count('kills')
      this.#observer.trace?.(`machine ${machine} is killed`)
      this.labels?.kill(machine)
      this.storages.get(machine)!.disturbances.kill()
      this.databases.get(machine)?.kill()
      this.wires.kill(machine)
      this.cluster.network.kill(this.cluster.process(machine).host)
    }
    await Promise.resolve()
    const closed = machines.map((machine) => this.#close(machine, false))
    for (const machine of machines) await super.kill(machine)
    await this.cluster.clock.settle(Promise.all(closed))
  }

  crash(machines: readonly number[]): Promise<void> {
    return this.kill(...machines)
  }

  sizeOf({ replicas }: Disk): number {
    return replicas.values().reduce((sum, { marks }) => sum + marks.length, 0)
  }

  override async stop(machine: number): Promise<void> {
    this.#observer.count('orderly stops')
    this.#observer.trace?.(`machine ${machine} stops`)
    await this.cluster.clock.settle(this.#close(machine, true), 120_000)
    await super.stop(machine)
  }

  /** Whether the event of this mark may have expired. */
  isOld(mark: string): boolean {
    return this.cluster.clock.now() - this.drawnMs.get(mark)! >= this.keepEventsMs!
  }

  #checkExpiry(mark: string): void {
    this.#observer.count('deleted events')
    if (!this.isOld(mark))
      this.#observer.violate(`the event of ${nameOf(mark)} is deleted before keepEventsMs`)
  }

  async #close(machine: number, controlled: boolean): Promise<void> {
    const storage = this.storages.get(machine)!
    this.storages.delete(machine)
    try {
      await this.servers.get(machine)!.close({ controlled })
    } catch (error) {
      if (errorCode(error) !== 'SHARD_STORAGE_FAILED') throw error
    }
    if (storage.opened.size > 0)
      this.#observer.violate(`machine ${machine} has closed, and left a replica open`)
  }

  async #open(
    machine: number,
    { logDirs: _logDirs, endPoints: _endPoints, metrics: _metrics, ...options }: BrokerOptions,
  ) {
    const disk: Disk = this.disks.getOrInsertComputed(machine, () => ({ replicas: new Map() }))
    const { trace } = this.#observer
    const storage = new SimulatedStorage(disk.replicas, {
      ...this.#observer,
      trace: trace && ((line) => trace(`machine ${machine} ${line}`)),
      clock: options.clock!,
      random: this.#random,
      faults: this.diskFaults,
      hasTables: this.hasTables,
      onApplied: (marks) => marks.forEach((mark) => this.applied.add(mark)),
    })
    const diskAt = async (): Promise<LockedDisk> => {
      const locked = await lockDisk(disk, (label) => this.writeLabel(machine, disk, label))
      return {
        ...locked,
        close: () => locked.close().then(() => storage.unlock()),
      }
    }
    const { limits, maxCopiesPerFollower } = this.#profile
    const publish: DeltaPublisher['publish'] = async (_, { signal }) =>
      void (await raceSignal(Promise.resolve(this.publishing(machine)), signal))
    const common = {
      ...options,
      clock: this.clocks.of(machine, options.clock!),
      path: 'disk',
      listen: `broker-${machine}:1`,
      transport: this.firewall.around(machine, this.wires.transport(machine)),
      maxLagMs,
      maxCopiesPerFollower,
      ...this.#profile.watching,
      logger: this.#loggerOf(machine, disk),
      publishers: [{ name: 'slow', publish }],
    }
    const database = this.hasTables
      ? new SimulatedDatabase(disk, (mark) => this.#checkExpiry(mark))
      : undefined
    const defined =
      database && withDefinition(listsIn(this.shardCount, this.keepEventsMs), common, async () => database)
    if (database !== undefined) this.databases.set(machine, database)
    if (defined !== undefined) storage.inner = defined.options.storage as SimulatedStorage
    const opening = serveOn<unknown, unknown>(
      { ...(defined?.options ?? { ...common, change, query, failed: storage.failed }), storage },
      diskAt,
      limits,
      defined?.extension,
    )
    const service = await this.cluster.clock.settle(opening)
    this.servers.set(machine, service)
    this.storages.set(machine, storage)
    return service.broker
  }

  #loggerOf(machine: number, disk: Disk): Logger {
    const { violate, count, trace } = this.#observer
    const log: Logger['warn'] = (fields, message) => {
      const { code, err } = fields as { code?: string; err?: unknown }
      trace?.(`machine ${machine} logs: ${message}${err instanceof Error ? ` (${err.message})` : ''}`)
      if (code === 'SHARD_WRITES_OVERWRITTEN') count('warnings of overwritten writes')
      if (code === 'BROKER_DISK_OUTDATED') this.labels?.takenForOld(machine, disk)
      // An import warns even if it was never acknowledged. The history shows the loss of one that was.
      const isLoss =
        code === 'SHARD_WRITES_OVERWRITTEN' && !this.#profile.mayLose && !message.includes('an import')
      const isBug = err instanceof TypeError || errorCode(err) === 'INVARIANT_BROKEN'
      if (isLoss || isBug || /^SHARD_(STORAGE_MISMATCH|COMMAND_FAILED)$/.test(code ?? ''))
        violate(`machine ${machine} logs: ${message}${isBug ? ` ${(err as Error).stack}` : ''}`)
    }
    return { debug: log, info: log, warn: log, error: log }
  }
}
