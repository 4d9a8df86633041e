import type { Logger } from '@quorate/base'
import { ConfigResource, type ControllerImage } from '@quorate/controller'
import type { Asker } from '@quorate/store'
import { type Failure, isFailure } from '../failure.ts'
import type { Settings } from '../settings.ts'
import type { ControllerLink } from './controller-link.ts'

/** The topic that stores groups and their committed offsets. */
export const offsetsTopic = '__consumer_offsets'

const safeReplicas = 3

/** Creates topics on first use. Concurrent requests for one topic share one command. */
export class TopicCreator {
  readonly #controller: ControllerLink
  readonly #settings: Settings
  readonly #logger: Logger
  readonly #pending = new Map<string, Promise<Failure | undefined>>()

  constructor(controller: ControllerLink, settings: Settings, logger: Logger) {
    this.#controller = controller
    this.#settings = settings
    this.#logger = logger
  }

  /** Creates a topic with the cluster's defaults. The offsets topic has its own settings, and the broker creates it in its own name. */
  create(name: string, client: Asker): Promise<Failure | undefined> {
    let creation = this.#pending.get(name)
    if (creation === undefined) {
      creation = this.#create(name, client).finally(() => this.#pending.delete(name))
      this.#pending.set(name, creation)
    }
    return creation
  }

  async #create(name: string, client: Asker): Promise<Failure | undefined> {
    const isInternal = name === offsetsTopic
    const topics = [isInternal ? this.#offsetsTopic(await this.#controller.currentImage()) : { name }]
    const result = await this.#controller.forward(
      isInternal ? undefined : client,
      async (execute) => (await execute.createTopics({ topics })).topics[0],
    )
    if (!isFailure(result)) return undefined
    if (result.error === 'TOPIC_ALREADY_EXISTS') return void (await this.#controller.currentImage())
    this.#logger.warn({ topic: name, ...result }, 'a topic could not be created automatically')
    return result
  }

  /** Without a setting, a low `default.replication.factor` must not put every group's offsets on one disk. */
  #replicationFactor({ brokers, configs }: ControllerImage): number {
    const { offsetsTopicReplicationFactor: configured } = this.#settings
    if (configured !== -1) return configured
    const usable = Array.from(brokers).filter(({ inControlledShutdown }) => !inControlledShutdown).length
    const topicDefault = Number(
      configs.get([ConfigResource.broker, '', 'default.replication.factor'])?.value ?? 1,
    )
    const replicas = Math.max(topicDefault, Math.min(safeReplicas, usable))
    if (replicas < safeReplicas)
      this.#logger.warn(
        { replicas },
        `${offsetsTopic} gets fewer than ${safeReplicas} replicas, because only ${usable} brokers have registered. Reassign it when you add brokers`,
      )
    return replicas
  }

  #offsetsTopic(image: ControllerImage) {
    return {
      name: offsetsTopic,
      numPartitions: this.#settings.offsetsTopicPartitions,
      replicationFactor: this.#replicationFactor(image),
      configs: [
        { name: 'cleanup.policy', value: 'compact' },
        { name: 'compression.type', value: 'producer' },
        // Room for the record of the largest group.
        { name: 'max.message.bytes', value: '8388608' },
        { name: 'segment.bytes', value: '104857600' },
      ],
    }
  }
}
