import {
  encodeBatch,
  kafkaCodeName,
  type NewBatchHeader,
  readRecords,
  splitBatches,
} from '@quorate/kafka-protocol'
import { Fetch, FindCoordinator, InitProducerId, Produce } from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs'
import type { KafkaCluster } from '../../../src/embedded/index.ts'
import type { WireClient } from './wire-client.ts'

process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1'

export function batchOf(values: readonly string[], header?: NewBatchHeader): Buffer {
  return encodeBatch(
    values.map((value) => ({ value: Buffer.from(value), timestamp: Date.now() })),
    header,
  )
}

/** A Produce request for partition 0. */
export function produceRequest(name: string, records: Uint8Array | null, acks = -1) {
  return { acks, timeoutMs: 10_000, topicData: [{ name, partitionData: [{ index: 0, records }] }] }
}

export async function produce(
  client: WireClient,
  topic: string,
  records: Uint8Array | null,
  version?: number,
) {
  const { responses, throttleTimeMs } = await client.request(Produce, produceRequest(topic, records), version)
  const result = responses[0]!.partitionResponses[0]!
  return { ...result, error: kafkaCodeName(result.errorCode), throttleTimeMs }
}

/** Fetches from partition 0, by topic name. */
export async function fetchValues(
  client: WireClient,
  topic: string,
  fetchOffset = 0,
  { version = 12, maxWaitMs = 0 } = {},
) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }]
  const request = { maxWaitMs, minBytes: 1, topics: [{ topic, partitions }] }
  const { responses, throttleTimeMs } = await client.request(Fetch, request, version)
  const { errorCode, records } = responses[0]!.partitions[0]!
  const values = splitBatches(records!).flatMap((batch) =>
    readRecords(batch).map(({ value }) => String(value)),
  )
  return { error: kafkaCodeName(errorCode), values, throttleTimeMs }
}

/** Starts a session of a transactional id, on a cluster with one broker. */
export async function transactionalProducer(
  client: WireClient,
  transactionalId: string,
  transactionTimeoutMs = 60_000,
) {
  await until(async () => {
    const { coordinators } = await client.request(FindCoordinator, {
      keyType: 1,
      coordinatorKeys: [transactionalId],
    })
    return coordinators[0]!.errorCode === 0
  })
  const { errorCode, producerId, producerEpoch } = await client.request(InitProducerId, {
    transactionalId,
    transactionTimeoutMs,
  })
  if (errorCode !== 0) throw new Error(`InitProducerId failed with ${kafkaCodeName(errorCode)}`)
  return { transactionalId, producerId, producerEpoch }
}

/** The names of the error codes of a list of results. */
export function errorsOf(results: readonly { readonly errorCode: number }[]): string[] {
  return results.map(({ errorCode }) => kafkaCodeName(errorCode))
}

export function kafkajs(
  cluster: Pick<KafkaCluster, 'bootstrapServers'>,
  config: Partial<KafkaConfig> = {},
): Kafka {
  const retry = { initialRetryTime: 50, maxRetryTime: 300, retries: 100 }
  return new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING, retry, ...config })
}
