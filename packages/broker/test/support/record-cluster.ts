import assert from 'node:assert/strict'
import { silentLogger } from '@quorate/base'
import { ConfigOperation, ConfigResource, type ControllerSettings } from '@quorate/controller'
import { waitingOf } from '@quorate/controller/internal'
import { encodeBatch, type NewBatchHeader, readRecords } from '@quorate/kafka-protocol'
import { rpcClient, type RpcServer, serveRpc } from '@quorate/transport'
import type { MemoryNetwork } from '@quorate/transport-memory'
import type { Test } from 'tap'
import {
  type Appended,
  type AppendRequest,
  type Broker,
  memoryPartitionStorage,
  type Partition,
  type PartitionId,
  type PartitionResult,
  type PartitionStorage,
  type Replicas,
  replicationHandlers,
  type ReplicationOptions,
} from '../../src/index.ts'
import { TestCluster } from './cluster.ts'
import { StorageFaults } from './faults.ts'

/** A batch of text records. `key=value` has a key, and `key=` is a tombstone. */
export function batchOf(
  records: readonly string[],
  header: NewBatchHeader & { timestamp?: number } = {},
): Buffer {
  const encoded = records.map((text) => {
    const [key, value] = text.includes('=') ? text.split('=') : [undefined, text]
    const bytes = (part: string | undefined): Buffer | null => (part ? Buffer.from(part) : null)
    return { key: bytes(key), value: bytes(value), timestamp: header.timestamp ?? -1 }
  })
  return encodeBatch(encoded, header)
}

/** The records of `batches` in the notation of {@link batchOf}, each after its offset: `3:key=value`. */
export function textsOf(batches: readonly Uint8Array[]): string[] {
  return batches
    .flatMap((batch) => readRecords(batch))
    .map(
      ({ offset, key, value }) => `${offset}:${key === null ? '' : `${String(key)}=`}${String(value ?? '')}`,
    )
}

/** Unwraps a result that must have succeeded. */
export function ok<Success>(result: PartitionResult<Success> | undefined): Success {
  if (result === undefined || result.error !== undefined) throw new Error(`failed: ${JSON.stringify(result)}`)
  return result
}

/** Storage in memory that a broker takes for a disk. */
export function emptyVolume(): PartitionStorage {
  return { ...memoryPartitionStorage() }
}

type Tuning = Partial<Omit<ReplicationOptions, 'connect'>>

/** One controller and brokers 11, 12 and so on with records, under virtual time. Requests go to partition 0 of the topic `t`. */
export class RecordCluster extends TestCluster {
  readonly storages = new Map<number, PartitionStorage>()
  /** The errors that the brokers have logged. */
  readonly logged: string[] = []
  readonly warned: string[] = []
  readonly #faults = new WeakMap<PartitionStorage, StorageFaults>()
  readonly #servers = new Map<number, RpcServer>()
  /** The network between the brokers, from their next start. */
  peerNetwork: MemoryNetwork = this.network
  readonly gauges = new Map<string, number>()
  #tuning: Tuning = {}

  /** A cluster without brokers and topics. */
  static async begin(
    t: Test,
    tuning: Tuning = {},
    sessionTimeoutMs = 9_000,
    settings: ControllerSettings = {},
  ): Promise<RecordCluster> {
    const cluster = new RecordCluster({ controllers: 1, brokers: 0, sessionTimeoutMs, settings })
    t.teardown(() => cluster.close())
    cluster.#tuning = { replicaLagTimeMaxMs: 3_000, ...tuning }
    await cluster.start(1)
    await cluster.clock.settle(cluster.execute.beginCluster({ clusterId: 'shop' }))
    return cluster
  }

  static async create(
    t: Test,
    replicas: readonly number[],
    configs: Record<string, string | number | boolean> = {},
    tuning: Tuning = {},
    sessionTimeoutMs?: number,
  ): Promise<RecordCluster> {
    const cluster = await RecordCluster.begin(t, tuning, sessionTimeoutMs)
    for (const id of replicas) await cluster.startBroker(id)
    const assignments = [{ partitionIndex: 0, brokerIds: [...replicas] }]
    await cluster.clock.settle(cluster.execute.createTopics({ topics: [{ name: 't', assignments }] }))
    await cluster.configure(configs)
    return cluster
  }

  get execute() {
    return this.process(1).store.execute
  }

  get partition(): Partition {
    const [topic] = this.image.topics.where({ name: 't' })
    return this.image.partitions.get([topic!.topicId, 0])!
  }

  get id(): PartitionId {
    return { topicId: this.partition.topicId, partitionId: 0 }
  }

  /** Of the given broker, or of the leader. */
  replicas(id = this.partition.leader): Replicas {
    return this.broker(id).replicas!
  }

  status(id?: number) {
    return this.replicas(id).status(this.id)
  }

  async configure(configs: Record<string, string | number | boolean>): Promise<void> {
    const changes = Object.entries(configs).map(([name, value]) => ({
      name,
      configOperation: ConfigOperation.set,
      value: String(value),
    }))
    const resources = [{ resourceType: ConfigResource.topic, resourceName: 't', configs: changes }]
    const answer = await this.clock.settle(this.execute.incrementalAlterConfigs({ resources }))
    if (JSON.stringify(answer).includes('"error"')) throw new Error(JSON.stringify(answer))
    await this.clock.advance(50)
  }

  /** Starts a broker on the storage that it had before, if any. */
  async launchBroker(id: number): Promise<Broker> {
    const { clock, random } = this
    const storage = this.storages.getOrInsertComputed(id, () => this.#tuning.storage ?? this.#newStorage())
    const transport = this.peerNetwork.transport(`broker-${id}`)
    await clock.settle(Promise.resolve(this.#servers.get(id)?.close()))
    const handlers = replicationHandlers(() => this.processes.get(id)?.broker)
    this.#servers.set(id, await serveRpc({ transport, address: `broker-${id}:9092`, handlers, clock }))
    const connect: ReplicationOptions['connect'] = ({ host, port }) =>
      rpcClient({ transport, address: `${host}:${port}`, clock, random })
    const set = (name: string, value: number): void => void this.gauges.set(`${id} ${name}`, value)
    const add = (name: string, by: number): void => set(name, (this.gauges.get(`${id} ${name}`) ?? 0) + by)
    const metrics = { set, add }
    const logger = {
      ...silentLogger,
      error: (_: object, message: string) => void this.logged.push(message),
      warn: (_: object, message: string) => void this.warned.push(message),
    }
    await this.start(id, {
      logger,
      metrics,
      replication: { maxFrameBytes: transport.maxFrameBytes, ...this.#tuning, storage, connect },
    })
    return this.broker(id)
  }

  async startBroker(id: number): Promise<void> {
    await this.clock.settle((await this.launchBroker(id)).ready())
  }

  stop(id: number): Promise<void> {
    return this.clock.settle(this.process(id).close())
  }

  /** Follows the message of a partition that waits for the storage which the broker `id` has lost. */
  async giveUpStorage(id: number): Promise<void> {
    await this.clock.advance(2_000)
    assert.equal(this.partition.leader, -1)
    const { message } = waitingOf(this.image, this.partition)
    if (message.includes('--election-type unclean')) {
      await this.clock.settle(this.execute.electLeaders({ election: 'unclean', topicPartitions: null }))
      return
    }
    assert.match(message, new RegExp(`stop broker ${id}, and run quorate brokers unregister ${id} `))
    await this.stop(id)
    await this.clock.settle(this.execute.unregisterBroker({ brokerId: id }))
    await this.until(() => this.partition.leader !== -1)
    await this.startBroker(id)
  }

  faults(id: number): StorageFaults {
    return this.#faults.get(this.storages.get(id)!)!
  }

  /** Damages a broker's log of the partition. */
  damage(id: number, operation: Parameters<StorageFaults['damage']>[1]): Promise<void> {
    return this.faults(id).damage(`${this.id.topicId}-0`, operation)
  }

  /** The directory of a broker's replica in the metadata. */
  directory(id: number): string | undefined {
    const { directories, replicas } = this.partition
    return directories[replicas.indexOf(id)]
  }

  /** The names of a broker's logs of the topic, with `t` in place of its id. */
  async logsOf(id: number): Promise<string[]> {
    const { topicId } = this.id
    const names = await this.storages.get(id)!.names()
    return names.flatMap((name) => (name.startsWith(topicId) ? [name.replace(topicId, 't')] : [])).toSorted()
  }

  #newStorage(): PartitionStorage {
    const storage = emptyVolume()
    this.#faults.set(storage, new StorageFaults(storage))
    return storage
  }

  /** Blocks replication between one broker and the others. All still reach the controller. */
  separate(id: number): void {
    const others = this.brokers.filter((broker) => broker.id !== id).map((broker) => `broker-${broker.id}`)
    this.network.partition([`broker-${id}`], others)
  }

  /** Waits until one of `ids` leads and knows it. */
  async untilLeader(...ids: readonly number[]): Promise<void> {
    await this.until(() => ids.includes(this.partition.leader))
    await this.clock.advance(300)
  }

  /** Makes the other of two replicas the leader, without a restart, and waits until both are in sync again. */
  async lead(id: number): Promise<void> {
    const replicas = this.partition.replicas.toSorted((a, b) => a - b)
    await this.untilIsr(...replicas)
    this.cutOff(this.partition.leader)
    await this.untilLeader(id)
    this.network.heal()
    await this.untilIsr(...replicas)
  }

  async untilIsr(...ids: readonly number[]): Promise<void> {
    await this.until(() => this.partition.isr.toSorted((a, b) => a - b).join() === ids.join())
    await this.clock.advance(50)
  }

  append(
    batch: Uint8Array | readonly string[],
    options: Partial<AppendRequest> & { readonly on?: number } = {},
  ): Promise<PartitionResult<Appended>> {
    const bytes = batch instanceof Uint8Array ? batch : batchOf(batch)
    return this.clock.settle(
      this.replicas(options.on).append({ ...this.id, acks: -1, batch: bytes, ...options }),
    )
  }

  /** The committed records on the leader. */
  async consume(from = this.status()!.logStartOffset): Promise<string[]> {
    const partitions = [{ ...this.id, fetchOffset: from, maxBytes: 1e8 }]
    const [result] = await this.clock.settle(this.replicas().fetch({ partitions, maxBytes: 1e8 }))
    return textsOf(ok(result).batches)
  }

  /** The records in a broker's storage. */
  async stored(id: number): Promise<string[]> {
    const log = await this.storages.get(id)!.open(`${this.id.topicId}-0`)
    return textsOf((await log.read(log.startOffset, Infinity)).map(({ payload }) => payload))
  }
}
