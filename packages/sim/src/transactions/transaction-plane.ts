import type { Broker, BrokerOptions } from '@quorate/broker'
import type { Controller, ControllerImage } from '@quorate/controller'
import { FindCoordinator } from '@quorate/kafka-protocol/messages'
import type { Store } from '@quorate/store'
import { brokers, type ClusterOfBrokers } from '../brokers/brokers.ts'
import type { BrokerExtension } from '../brokers/shared.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import { type Balancing, drawBalancing } from '../records/balancing.ts'
import { BrokerDisks } from '../records/broker-disks.ts'
import { KafkaBroker, type KafkaSettings } from '../records/kafka-broker.ts'
import { Weather } from '../records/weather.ts'
import { Clients, leaderOf } from './clients.ts'
import { consume } from './consumer.ts'
import { TransactionHistory } from './history.ts'
import { Members, sessionTimeout } from './members.ts'
import { Session, transactionalIds } from './producer.ts'

/** Controllers, and brokers with Kafka's coordinators, under transactional producers and a KIP-848 group. */
export function transactions(options: ApplicationOptions): ClusterOfBrokers {
  return brokers(options, new TransactionPlane(options))
}

class TransactionPlane implements BrokerExtension {
  readonly allowsCombinedNodes = true
  readonly balancing: Balancing | undefined
  readonly #options: ApplicationOptions
  readonly #disks: BrokerDisks
  readonly #clients: Clients
  readonly #history = new TransactionHistory()
  readonly #settings: KafkaSettings
  #nextStepMs = 0
  #isSettled = false

  constructor(options: ApplicationOptions) {
    const weather = new Weather(options, { hasFaults: true })
    const clients = new Clients(options, weather)
    this.#options = options
    this.#clients = clients
    this.#disks = new BrokerDisks(options, weather, (image) => this.#noteElections(image))
    this.balancing = drawBalancing(options, this.#disks)
    this.#settings = {
      offsetsTopicPartitions: 1,
      offsetsTopicReplicationFactor: 3,
      transactionsTopicPartitions: 2,
      transactionsTopicMinIsr: this.#disks.minInsyncReplicas,
      groupConsumerSessionTimeoutMs: Math.ceil(sessionTimeout * options.fetchTimeoutMs),
      groupConsumerHeartbeatIntervalMs: 1,
    }
    const members = new Members(clients, this.#history)
    for (const instanceId of [null, null, 'static']) clients.start(() => members.run(instanceId))
    for (let count = 0; count < 4; count++) clients.start(() => this.#produce(transactionalIds[count]))
    clients.start(() => consume(clients, this.#history))
    clients.start(() => this.#findCoordinators())
  }

  brokerOptions(
    host: Host,
    store: Store<Controller>,
    broker: () => Broker | undefined,
  ): Partial<BrokerOptions> {
    return this.#disks.brokerOptions(host, store, broker)
  }

  afterEvent(image: ControllerImage): void {
    const { monitor, random, fetchTimeoutMs } = this.#options
    const clients = this.#clients
    clients.afterEvent()
    this.balancing?.afterEvent(image)
    if (monitor.nowMs < this.#nextStepMs) return
    this.#nextStepMs = monitor.nowMs + (random() * fetchTimeoutMs) / 2
    this.#noteElections(image)
    clients.brokers = KafkaBroker.ofAll(this.#disks.running(), clients.brokers, this.#settings, random)
    clients.weather.tick(clients.brokers.map(({ host }) => host.node.id))
    this.balancing?.step(image, clients.weather.isCalm)
    this.#disks.createTopics(image, { 'delete.retention.ms': String(Math.ceil(2 * fetchTimeoutMs)) })
  }

  /** Once every partition can commit, every transaction must end. */
  missing(image: ControllerImage): string | undefined {
    this.#clients.weather.calm()
    const partitions = [...image.partitions]
    const canCommit = partitions.every(
      ({ isr, replicas }) => isr.length >= Math.min(this.#disks.minInsyncReplicas, replicas.length),
    )
    if (this.#history.isUnclean || !canCommit || partitions.length === 0) return undefined
    for (const partition of partitions) {
      const status = this.#clients.brokers
        .find(({ broker }) => broker.id === partition.leader)
        ?.broker.replicas?.status(partition)
      const name = `${image.topics.get(partition.topicId)?.name}-${partition.partitionId}`
      if (status === undefined) return `${name} has no leader`
      if (status.lastStableOffset < status.highWatermark)
        return `the last stable offset of ${name} is stuck at ${status.lastStableOffset}`
    }
    if (!this.#isSettled) this.#options.monitor.reach.stableOffsetsSettled += 1
    this.#isSettled = true
    return this.balancing?.missing(image)
  }

  /** @param transactionalId - without one, each session takes that of another producer, and fences it */
  async #produce(transactionalId: string | undefined): Promise<void> {
    const { random } = this.#options
    for (;;) {
      await this.#clients.sleep(transactionalId === undefined ? 15 * random() : random.pick([0, 0, 6]))
      if (!this.#clients.weather.isCalm)
        await new Session(
          this.#clients,
          this.#history,
          transactionalId ?? random.pick([...transactionalIds]),
        ).run()
    }
  }

  /** Makes the brokers create the internal topics. */
  async #findCoordinators(): Promise<void> {
    const hasTopics = (): boolean => this.#clients.brokers.some(({ store }) => store.image.topics.size === 4)
    for (let keyType = 0; !hasTopics(); keyType = 1 - keyType) {
      await this.#clients.request(leaderOf('plain', 0), FindCoordinator, 3, { key: 'a', keyType })
      await this.#clients.sleep(0.1)
    }
  }

  /** The controller elects uncleanly only when every replica with the committed records was wiped or unregistered. */
  #noteElections(image: ControllerImage): void {
    if (
      this.#history.isUnclean ||
      [...image.partitions].every(({ leaderRecoveryState }) => leaderRecoveryState === 0)
    )
      return
    this.#history.isUnclean = true
    this.#options.monitor.reach.uncleanElections += 1
  }
}
