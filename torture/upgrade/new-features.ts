import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { ApiVersions, ConsumerGroupHeartbeat } from '@quorate/kafka-protocol/messages'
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

async function finalizedAt(connection: Connection): Promise<string[]> {
  const { finalizedFeatures } = await connection.request(ApiVersions, 3, client)
  return features.filter((name) =>
    finalizedFeatures.some((one) => one.name === name && one.maxVersionLevel > 0),
  )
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
