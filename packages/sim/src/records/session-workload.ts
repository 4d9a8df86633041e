import { type ControllerImage, entityKey, EntityType } from '@quorate/controller'
import type { ApplicationOptions } from '../cluster/application.ts'
import type { BrokerDisks } from './broker-disks.ts'
import { clientId, KafkaBroker, type KafkaSettings } from './kafka-broker.ts'
import type { PartitionWorkload } from './partition-workload.ts'
import { SessionConsumer } from './session-consumer.ts'
import type { Weather } from './weather.ts'

const entity = [{ entityType: EntityType.clientId, entityName: clientId }]
const quotaKey = 'consumer_byte_rate'
const temporary = 'temporary-'

/** Two consumers with fetch sessions, by topic name and by id, and an operator who changes their quota and deletes topics under them. */
export class SessionWorkload {
  readonly #options: ApplicationOptions
  readonly #disks: BrokerDisks
  readonly #consumers: readonly SessionConsumer[]
  readonly #settings: KafkaSettings
  #brokers: readonly KafkaBroker[] = []
  #nextTopic = 0

  constructor(options: ApplicationOptions, disks: BrokerDisks) {
    this.#options = options
    this.#disks = disks
    this.#consumers = [12, 17].map((version) => new SessionConsumer(options, version))
    this.#settings = options.random.chance(0.2) ? { maxFetchSessionPartitions: 3 } : {}
  }

  step(
    image: ControllerImage,
    partitions: readonly PartitionWorkload[],
    { isCalm, hasFaults }: Weather,
  ): void {
    const { random, fetchTimeoutMs } = this.#options
    this.#brokers = KafkaBroker.ofAll(this.#disks.running(), this.#brokers, this.#settings, random)
    for (const consumer of this.#consumers) consumer.step(this.#brokers, partitions, isCalm)
    if (isCalm && image.quotas.get([entityKey(entity), quotaKey]) !== undefined) this.#setQuota(undefined)
    if (isCalm || !hasFaults || image.topics.size === 0) return
    if (random.chance(0.02)) this.#setQuota(random.pick([undefined, 20, Math.ceil(500_000 / fetchTimeoutMs)]))
    if (random.chance(0.03)) this.#createOrDeleteTopic(image)
  }

  /** What the consumers of a partition that can commit must still do. */
  missingIn(partition: PartitionWorkload): string | undefined {
    const isBehind = this.#consumers.some((consumer) => consumer.lacksRecordsOf(partition))
    return isBehind ? `a fetch session does not get all records of ${partition.name}` : undefined
  }

  missingDeletion({ topics }: ControllerImage): string | undefined {
    const deleted = this.#consumers
      .flatMap(({ assigned }) => assigned)
      .find(({ id }) => topics.get(id.topicId) === undefined)
    return deleted && `a fetch session does not report the deletion of ${deleted.name}`
  }

  #setQuota(value: number | undefined): void {
    const ops = [{ key: quotaKey, value: value ?? 0, remove: value === undefined }]
    this.#disks.send((store) => store.execute.alterClientQuotas({ entries: [{ entity, ops }] }))
  }

  #createOrDeleteTopic(image: ControllerImage): void {
    const existing = [...image.topics].find(({ name }) => name.startsWith(temporary))
    this.#disks.send((store) =>
      existing === undefined
        ? store.execute.createTopics({ topics: [this.#disks.newTopic(temporary + this.#nextTopic++, 1)] })
        : store.execute.deleteTopics({ topics: [{ name: existing.name }] }),
    )
  }
}
