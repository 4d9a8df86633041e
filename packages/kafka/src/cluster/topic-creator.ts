import type { Logger } from '@quorate/base'
import { ConfigResource, type ControllerImage } from '@quorate/controller'
import type { Asker } from '@quorate/store'
import { type Failure, isFailure } from '../failure.ts'
import type { Settings } from '../settings.ts'
import type { ControllerLink } from './controller-link.ts'
import { isInternal, offsetsTopic } from './internal-topics.ts'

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

  /** Creates a topic with the cluster's defaults. An internal topic has its own settings, and the broker creates it in its own name. */
  create(name: string, client: Asker): Promise<Failure | undefined> {
    return this.#pending.getOrInsertComputed(name, () =>
      this.#create(name, client).finally(() => this.#pending.delete(name)),
    )
  }

  async #create(name: string, client: Asker): Promise<Failure | undefined> {
    const topics = [
      isInternal(name) ? this.#internalTopic(name, await this.#controller.currentImage()) : { name },
    ]
    const result = await this.#controller.forward(
      isInternal(name) ? undefined : client,
      async (execute) => (await execute.createTopics({ topics })).topics[0],
    )
    if (!isFailure(result)) return undefined
    if (result.error === 'TOPIC_ALREADY_EXISTS') return void (await this.#controller.currentImage())
    this.#logger.warn({ topic: name, ...result }, 'a topic could not be created automatically')
    return result
  }

  /** Without a setting, a low `default.replication.factor` must not put a coordinator's state on one disk. */
  #replicationFactor(name: string, configured: number, { brokers, configs }: ControllerImage): number {
    if (configured !== -1) return configured
    const usable = Array.from(brokers).filter(({ inControlledShutdown }) => !inControlledShutdown).length
    const topicDefault = Number(
      configs.get([ConfigResource.broker, '', 'default.replication.factor'])?.value ?? 1,
    )
    const replicas = Math.max(topicDefault, Math.min(safeReplicas, usable))
    if (replicas < safeReplicas)
      this.#logger.warn(
        { replicas },
        `${name} gets fewer than ${safeReplicas} replicas, because only ${usable} brokers have registered. Reassign it when you add brokers`,
      )
    return replicas
  }

  #internalTopic(name: string, image: ControllerImage) {
    const settings = this.#settings
    const { offsetsTopicReplicationFactor: shared, transactionsTopicReplicationFactor: own } = settings
    const isOffsets = name === offsetsTopic
    const replicationFactor = this.#replicationFactor(name, isOffsets || own === -1 ? shared : own, image)
    // A smaller topic follows the cluster's minimum, like the topics whose transactions it decides.
    const safeMinIsr = replicationFactor < safeReplicas ? undefined : 2
    const minIsr = settings.transactionsTopicMinIsr === -1 ? safeMinIsr : settings.transactionsTopicMinIsr
    const configs = {
      'cleanup.policy': 'compact',
      'compression.type': 'producer',
      // Room for the record of the largest group or transaction.
      'max.message.bytes': 8_388_608,
      // A new coordinator replays what is not compacted yet, and every transaction writes three records.
      'segment.bytes': isOffsets ? 104_857_600 : 16_777_216,
      // Losing the decision of a transaction would commit it in some partitions and abort it in others.
      ...(!isOffsets && {
        ...(minIsr !== undefined && { 'min.insync.replicas': minIsr }),
        'unclean.leader.election.enable': false,
      }),
    }
    return {
      name,
      numPartitions: isOffsets ? settings.offsetsTopicPartitions : settings.transactionsTopicPartitions,
      replicationFactor,
      configs: Object.entries(configs).map(([config, value]) => ({ name: config, value: String(value) })),
    }
  }
}
