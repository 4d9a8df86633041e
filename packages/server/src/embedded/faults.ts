import type { FaultInjector } from '@quorate/kafka'
import { KafkaCode, type KafkaCodeName } from '@quorate/kafka-protocol'
import { z } from 'zod'

/** The APIs whose errors can be limited to a topic. */
export const topicApis = [
  'AddPartitionsToTxn',
  'AlterConfigs',
  'CreatePartitions',
  'CreateTopics',
  'DeleteRecords',
  'DeleteTopics',
  'DescribeConfigs',
  'DescribeProducers',
  'DescribeTopicPartitions',
  'Fetch',
  'IncrementalAlterConfigs',
  'ListOffsets',
  'Metadata',
  'OffsetCommit',
  'OffsetDelete',
  'OffsetFetch',
  'OffsetForLeaderEpoch',
  'Produce',
  'TxnOffsetCommit',
] as const

/** Every other served API, apart from ApiVersions and those of SASL. */
export const otherApis = [
  'AddOffsetsToTxn',
  'AddRaftVoter',
  'AlterClientQuotas',
  'AlterPartitionReassignments',
  'AlterUserScramCredentials',
  'ConsumerGroupDescribe',
  'ConsumerGroupHeartbeat',
  'CreateAcls',
  'DeleteAcls',
  'DeleteGroups',
  'DescribeAcls',
  'DescribeClientQuotas',
  'DescribeCluster',
  'DescribeGroups',
  'DescribeLogDirs',
  'DescribeQuorum',
  'DescribeTransactions',
  'DescribeUserScramCredentials',
  'ElectLeaders',
  'EndTxn',
  'FindCoordinator',
  'Heartbeat',
  'InitProducerId',
  'JoinGroup',
  'LeaveGroup',
  'ListGroups',
  'ListPartitionReassignments',
  'ListTransactions',
  'RemoveRaftVoter',
  'SyncGroup',
  'UnregisterBroker',
  'UpdateFeatures',
  'WriteTxnMarkers',
] as const

/** The argument of `KafkaCluster.injectFault`. It needs `error`, `delayMs` or both. */
export interface FaultOptions {
  /** The API's name in Kafka's protocol, such as `Produce`. */
  readonly api: (typeof otherApis)[number] | (typeof topicApis)[number]
  /** The name of a Kafka error code. The request is not executed. @default it is executed */
  readonly error?: Exclude<KafkaCodeName, 'NONE'>
  /** Milliseconds that the request waits before it is executed or fails. @default 0 */
  readonly delayMs?: number
  /** How many requests are affected, over all brokers; `Infinity` until the fault is cancelled. @default 1 */
  readonly times?: number
  /** Affects only requests that name this topic. Their other topics do not get the error. @default every request */
  readonly topic?: string
  /** Affects only requests to this broker. @default every broker */
  readonly brokerId?: number
}

/** A fault that `KafkaCluster.injectFault` has armed. Disposing of it cancels it. */
export interface InjectedFault extends Disposable {
  /** The requests that it has affected so far. */
  readonly hits: number
  /** Affects no further request. Idempotent. */
  cancel(): void
}

const isErrorName = (name: unknown): boolean =>
  typeof name === 'string' && name !== 'NONE' && Object.hasOwn(KafkaCode, name)

const schema = z
  .strictObject({
    api: z.enum([...topicApis, ...otherApis]),
    error: z
      .custom<KafkaCodeName>(
        isErrorName,
        'expected the name of a Kafka error, such as NOT_LEADER_OR_FOLLOWER',
      )
      .optional(),
    delayMs: z.number().min(0).optional(),
    times: z
      .union([z.int().min(1), z.literal(Infinity)], 'expected a positive integer or Infinity')
      .default(1),
    topic: z.string().min(1).optional(),
    brokerId: z.int().optional(),
  })
  .refine(
    ({ error, delayMs }) => error !== undefined || delayMs !== undefined,
    'needs `error`, `delayMs` or both',
  )
  .refine(({ api, topic }) => topic === undefined || topicApis.some((name) => name === api), {
    error: `applies only to ${topicApis.join(', ')}`,
    path: ['topic'],
  })

/** The armed faults of a cluster. A request gets the oldest one that matches. */
export class Faults {
  readonly #armed = new Set<z.output<typeof schema> & { hits: number }>()

  /** @throws TypeError that names every invalid option */
  add(options: FaultOptions, checkBroker: (id: number) => void): InjectedFault {
    const { data, error } = schema.safeParse(options)
    if (error !== undefined) throw new TypeError(`injectFault: ${z.prettifyError(error)}`)
    if (data.brokerId !== undefined) checkBroker(data.brokerId)
    const fault = { ...data, hits: 0 }
    this.#armed.add(fault)
    const cancel = (): void => void this.#armed.delete(fault)
    return {
      get hits() {
        return fault.hits
      },
      cancel,
      [Symbol.dispose]: cancel,
    }
  }

  clear(): void {
    this.#armed.clear()
  }

  injectorOf(id: number): FaultInjector {
    return (api, namesTopic) => {
      for (const fault of this.#armed) {
        const { brokerId = id, topic } = fault
        if (fault.api !== api || brokerId !== id || (topic !== undefined && !namesTopic(topic))) continue
        if (++fault.hits === fault.times) this.#armed.delete(fault)
        return fault
      }
      return undefined
    }
  }
}
