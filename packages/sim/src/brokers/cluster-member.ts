import { errorCode, sleep } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import type { StoreStatus } from '@quorate/store'
import { engineOf, type StoreNode } from '@quorate/store/internal'
import { check, Violation } from '../checks/violation.ts'
import type { Host, Service } from '../cluster/application.ts'
import { openOnHost } from '../store/open-on-host.ts'
import { numberIn, textOf } from '../text.ts'
import { BrokerProcess } from './broker-process.ts'
import type { Shared } from './shared.ts'

const limits = {
  maxPendingCommands: 1_000,
  maxBatchBytes: 100_000,
  maxSteps: 1_000,
  maxBytes: 1_000_000,
  maxStateBytes: 10_000,
}

/** The approximate number of topics at a time. */
const mostTopics = 20

/** One process of a cluster: a store node, which may be the leader, and optionally a broker. */
export class ClusterMember implements Service {
  openWrites = 0
  readonly host: Host
  readonly broker: BrokerProcess | undefined
  readonly #shared: Shared
  readonly #store: StoreNode<Controller>

  constructor(host: Host, shared: Shared, hasBroker: boolean) {
    this.host = host
    this.#shared = shared
    this.#store = openOnHost(host, {
      ...shared,
      engine: engineOf(shared.definition),
      limits,
      onConfirmed: (askedMs) => {
        if (host.isCurrent) shared.leading.confirmed(host.node, askedMs)
      },
    })
    this.broker = hasBroker ? new BrokerProcess(host, this.#store, shared) : undefined
    void this.#follow()
    void this.#begin()
  }

  write(key: number): void {
    const { random, history } = this.#shared
    const topics = history.image?.topics.size ?? 0
    // A topic needs a broker; without one, other writes are still possible.
    const isAboutTopics = this.#shared.extension === undefined && key > 0 && random.chance(0.5)
    const work = isAboutTopics
      ? random() * mostTopics > topics
        ? () => this.#createTopic()
        : () => this.#deleteTopic()
      : () => this.#configure(key)
    this.#attempt(work)
  }

  /** Performs a random administrative operation. */
  administer(): void {
    const { random, extension } = this.#shared
    if (extension !== undefined) {
      const works = [
        () => this.#reassign(2),
        () => this.#electPreferred(),
        () => this.#electPreferred(),
        () => this.#unregister(),
      ]
      if (random.chance(0.15)) this.#attempt(random.pick(works))
      return
    }
    this.#attempt(
      random.pick([
        () => this.#reassign(1),
        () => this.#grow(),
        () => this.#createTopic(),
        () => this.#unregister(),
      ]),
    )
  }

  read(): void {
    this.host.enter(() => {
      const { monitor, topics, configs } = this.#shared
      const known = topics.kept
      const knownConfigs = configs.kept
      this.#store.barrier().then(
        () => {
          monitor.reach.reads += 1
          monitor.check(() => topics.check(this.#store.image, known))
          monitor.check(() => configs.check(this.#store.image, knownConfigs))
        },
        () => {
          monitor.reach.readsRefused += 1
        },
      )
    })
  }

  status(): Promise<StoreStatus> {
    return this.#store.status()
  }

  /** A broker that keeps its fault can have the only replica, or the only complete one. */
  explains(code: string): boolean {
    const partitions = [...this.#store.image.partitions]
    if (code === 'STORE_PARTITIONS_OFFLINE') return partitions.some(({ leader }) => leader === -1)
    if (code !== 'STORE_PARTITIONS_UNDER_MIN_ISR') return false
    return partitions.some(({ leader, isr, replicas }) => leader !== -1 && isr.length < replicas.length)
  }

  async leave(): Promise<void> {
    await this.broker?.leave()
  }

  /** Runs an operation, which must succeed or fail with an expected error. */
  #attempt(work: () => Promise<boolean>): void {
    this.host.enter(() => {
      this.openWrites += 1
      void this.#outcomeOf(work).then((isDone) => {
        this.openWrites -= 1
        if (isDone) this.#shared.monitor.reach.proposalsAcknowledged += 1
      })
    })
  }

  async #outcomeOf(work: () => Promise<boolean>): Promise<boolean> {
    const { monitor } = this.#shared
    try {
      return await work()
    } catch (error) {
      if (error instanceof Violation) monitor.report(error)
      else if (errorCode(error)?.startsWith('STORE_') !== true)
        monitor.report(new Violation('every proposal has an outcome', String(error)))
      return false
    }
  }

  async #createTopic(): Promise<boolean> {
    const { random, topics, monitor } = this.#shared
    const name = topics.newName()
    const size = { numPartitions: 1 + random.upTo(3), replicationFactor: 1 + random.upTo(3) }
    const answer = await this.#store.execute.createTopics({ topics: [{ name, ...size }] })
    const [item] = answer.topics as readonly { readonly error?: string }[]
    check(item?.error !== 'TOPIC_ALREADY_EXISTS', 'one offset per record', () => `${name} was created twice`)
    // There may be too few brokers.
    if (item?.error !== undefined) return false
    monitor.reach.topicsCreated += 1
    topics.created(name)
    return true
  }

  async #deleteTopic(): Promise<boolean> {
    const { random, topics, monitor } = this.#shared
    const all = [...this.#store.image.topics]
    if (all.length === 0) return false
    const { name } = random.pick(all)
    topics.deleting(name)
    await this.#store.execute.deleteTopics({ topics: [{ name }] })
    monitor.reach.topicsDeleted += 1
    return true
  }

  /** Sets a user's quota, or sometimes configs. */
  async #configure(key: number): Promise<boolean> {
    const { random, seed, configs } = this.#shared
    const value = 1 + Math.floor(random() * 1e6)
    if (value % 5 === 0) {
      await configs.set(this.#store, numberIn(seed, value % 16))
      return true
    }
    const entity = [{ entityType: 'user', entityName: textOf(numberIn(seed, key), 255) }]
    const ops = [{ key: 'producer_byte_rate', value }]
    await this.#store.execute.alterClientQuotas({ entries: [{ entity, ops }] })
    return true
  }

  async #grow(): Promise<boolean> {
    const [topic] = this.#shared.random.shuffled([...this.#store.image.topics])
    if (topic === undefined) return false
    const count = 1 + this.#store.image.partitions.rows.count(topic.topicId)
    if (count > 5) return false
    await this.#store.execute.createPartitions({ topics: [{ name: topic.name, count }] })
    return true
  }

  /** Reassigns a partition. */
  async #reassign(fewestReplicas: number): Promise<boolean> {
    const { random, monitor } = this.#shared
    const { partitions, topics, brokers } = this.#store.image
    const [partition] = random.shuffled([...partitions])
    const name = partition && topics.get(partition.topicId)?.name
    if (partition === undefined || name === undefined) return false
    const ids = random.shuffled(Array.from(brokers, ({ brokerId }) => brokerId))
    const replicas = ids.slice(0, fewestReplicas + random.upTo(3))
    const moved = { partitionIndex: partition.partitionId, replicas }
    await this.#store.execute.alterPartitionReassignments({ topics: [{ name, partitions: [moved] }] })
    monitor.reach.partitionsReassigned += 1
    return true
  }

  async #electPreferred(): Promise<boolean> {
    await this.#store.execute.electLeaders({ election: 'preferred', topicPartitions: null })
    return true
  }

  /** Unregisters a broker, which registers again if it is running. */
  async #unregister(): Promise<boolean> {
    const { random, monitor } = this.#shared
    const all = [...this.#store.image.brokers]
    if (all.length === 0 || random.chance(0.7)) return false
    // Another client may be faster.
    await this.#store.attempt.unregisterBroker({ brokerId: random.pick(all).brokerId })
    monitor.reach.brokersUnregistered += 1
    return true
  }

  async #follow(): Promise<void> {
    const { history, monitor } = this.#shared
    for await (const change of this.#store.changes({ after: 0, readLog: false })) {
      monitor.check(() => history.onChange(change))
      if ([...change.rows.sweeps].some(({ before }) => before === undefined)) this.#interruptSweep()
    }
  }

  /** A sweep takes milliseconds, so random faults would almost never change the leader during one. */
  #interruptSweep(): void {
    const { node, isCurrent } = this.host
    const { monitor, random } = this.#shared
    if (monitor.mustKeepLeader || !isCurrent || node.status?.role !== 'leader' || !random.chance(0.2)) return
    this.host.enter(() => {
      node.isResigning = true
      // There may be no other voter.
      this.#store.members.transferLeadership().catch(() => undefined)
    })
  }

  /** The first node to get here initializes the cluster. */
  async #begin(): Promise<void> {
    const { fetchTimeoutMs } = this.#shared
    while (this.host.isCurrent && this.#store.image.clusterId === '') {
      await this.#store.execute.beginCluster({ clusterId: 'simulated' }).catch(() => undefined)
      await sleep(this.host.clock, fetchTimeoutMs)
    }
  }
}
