import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { KafkaCode } from '@quorate/kafka-protocol'
import {
  ApiVersions,
  ConsumerGroupHeartbeat,
  FindCoordinator,
  InitProducerId,
} from '@quorate/kafka-protocol/messages'
import { eventually } from '@quorate/testkit'
import { withAdmin } from '../kafka/cluster.ts'
import { consume } from '../kafka/interop/programs.ts'
import { Connection } from '../kafka/overload/connection.ts'
import { kafkajsProducers } from '../kafka/transactions/producers.ts'

const topic = 'transactional'
const features = ['group.version', 'transaction.version']
const client = { clientSoftwareName: 'torture', clientSoftwareVersion: '1' }
const join = {
  groupId: 'modern',
  memberId: randomUUID(),
  memberEpoch: 0,
  rebalanceTimeoutMs: 30_000,
  subscribedTopicNames: [topic],
  topicPartitions: [],
}

/** Whether a broker has the code for KIP-848 groups, which was released together with transactions. */
export async function hasNewFeatures(broker: string): Promise<boolean> {
  using connection = await Connection.open(broker)
  const { apiKeys } = await connection.request(ApiVersions, 3, client)
  return apiKeys.some(({ apiKey }) => apiKey === ConsumerGroupHeartbeat.key)
}

async function finalizedAt(connection: Connection): Promise<string[]> {
  const { finalizedFeatures } = await connection.request(ApiVersions, 3, client)
  return features.filter((name) =>
    finalizedFeatures.some((one) => one.name === name && one.maxVersionLevel > 0),
  )
}

/** Asks an upgraded broker while an old one is registered. @returns what it offers although it must not */
export async function offeredTooEarly(broker: string): Promise<string[]> {
  using connection = await Connection.open(broker)
  const responses = {
    FindCoordinator: await connection.request(FindCoordinator, 3, { key: 'early', keyType: 1 }),
    InitProducerId: await connection.request(InitProducerId, 4, {
      transactionalId: 'early',
      transactionTimeoutMs: 10_000,
    }),
    ConsumerGroupHeartbeat: await connection.request(ConsumerGroupHeartbeat, 1, join),
  }
  return [
    ...Object.entries(responses)
      .filter(([, { errorCode }]) => errorCode !== KafkaCode.UNSUPPORTED_VERSION)
      .map(([api, { errorCode }]) => `${api} returned ${errorCode}`),
    ...(await finalizedAt(connection)).map((name) => `${name} is finalized`),
  ].map((what) => `${broker} in a mixed cluster: ${what}`)
}

/** @throws Error unless an upgraded cluster offers both features, hides an aborted transaction, and assigns a partition */
export async function useNewFeatures(brokers: readonly string[]): Promise<void> {
  for (const broker of brokers)
    await eventually(`${broker} reports the features`, async () => {
      using connection = await Connection.open(broker)
      return (await finalizedAt(connection)).length === features.length
    })
  const topics = [{ topic, numPartitions: 1, replicationFactor: brokers.length }]
  await withAdmin(brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))
  await eventually('a transaction is aborted, and one is committed', async () => {
    const producer = kafkajsProducers(brokers)('upgraded', 10_000)
    await using _ = { [Symbol.asyncDispose]: async () => void (await producer.close()) }
    await producer.open()
    for (const end of ['abort', 'commit'] as const) {
      await producer.begin()
      await producer.send({ topic, partition: 0, key: end, value: end })
      await producer[end]()
    }
    return true
  })
  const [first] = await consume(brokers, { topic, groupId: topic }, ({ length }) => length > 0)
  assert.equal(String(first!.value), 'commit')
  await eventually('a KIP-848 group assigns the partition', async () => {
    for (const broker of brokers) {
      using connection = await Connection.open(broker)
      const { assignment } = await connection.request(ConsumerGroupHeartbeat, 1, join)
      if (assignment?.topicPartitions.length === 1) return true
    }
    return false
  })
}
