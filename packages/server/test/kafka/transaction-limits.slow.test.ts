// Virtual time.
// Own process: it replaces functions of built-in modules.
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { setTimeout } from 'node:timers/promises'
import { kafkaCodeName } from '@quorate/kafka-protocol'
import * as api from '@quorate/kafka-protocol/messages'
import { until } from '@quorate/testkit'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { batchOf, produce, produceRequest, transactionalProducer } from './support/requests.ts'
import { type WireClient, wireClient } from './support/wire-client.ts'

type Producer = Awaited<ReturnType<typeof transactionalProducer>>
const settings = { offsetsTopicPartitions: 1, transactionsTopicPartitions: 1 }
const soon = { timeoutMs: 10_000 }

/** Under KIP-890, the batch adds its partition. */
async function send(client: WireClient, producer: Producer, topic: string, value = 'x'): Promise<string> {
  const batch = batchOf([value], { ...producer, baseSequence: 0, isTransactional: true })
  const { responses } = await client.request(
    api.Produce,
    { ...produceRequest(topic, batch), ...producer },
    12,
  )
  return kafkaCodeName(responses[0]!.partitionResponses[0]!.errorCode)
}

t.test('on a full disk, transactions end by commit, abort, timeout and a new producer', async (t) => {
  let isFull = false
  const { statfs } = fs
  const measure = async (path: string) => {
    const stats = await statfs(path)
    return isFull ? Object.assign(stats, { bavail: (55 * 2 ** 20) / stats.bsize }) : stats
  }
  Object.assign(fs, { statfs: measure })
  syncBuiltinESMExports()
  t.teardown(() => void (isFull = false))
  await using kafka = await startKafka({ topics: ['t'], settings, directory: t.testdir() })
  using client = await wireClient(kafka.bootstrapServers[0]!)
  const producers: Producer[] = []
  for (const id of ['commit', 'abort', 'replaced', 'idle', 'timeout'])
    producers.push(await transactionalProducer(client, id, id === 'timeout' ? 3_500 : 60_000))
  for (const producer of producers) if (producer.transactionalId !== 'idle') await send(client, producer, 't')
  isFull = true
  await until(async () => (await produce(client, 't', batchOf(['x']))).error === 'KAFKA_STORAGE_ERROR', soon)
  t.equal(await send(client, producers[3]!, 't'), 'NOT_ENOUGH_REPLICAS', 'none begins')
  for (const [index, committed] of [true, false].entries())
    t.equal((await client.request(api.EndTxn, { ...producers[index]!, committed }, 5)).errorCode, 0)
  await transactionalProducer(client, 'replaced')
  await until(async () => {
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }]
    const { lastStableOffset, highWatermark } = (await client.request(api.Fetch, { topics }, 12))
      .responses[0]!.partitions[0]!
    return lastStableOffset === highWatermark
  }, soon)
})

t.test('held Produce requests give their memory to the producers of other topics', async (t) => {
  const replication = { memoryBudgetBytes: 32 * 2 ** 20 }
  await using kafka = await startKafka({
    brokers: 2,
    replication,
    settings: { ...settings, transactionsTopicReplicationFactor: 1, transactionsTopicMinIsr: 1 },
  })
  using first = await wireClient(kafka.bootstrapServers[0]!)
  let live = -1
  await until(
    async () =>
      (live = (await first.request(api.FindCoordinator, { keyType: 1, coordinatorKeys: ['x'] }))
        .coordinators[0]!.nodeId) > 0,
    soon,
  )
  const on = (name: string, id: number) => ({
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [id] }],
  })
  await first.request(api.CreateTopics, {
    timeoutMs: 10_000,
    topics: [on('offline', 3 - live), on('online', live)],
  })
  const address = kafka.bootstrapServers[live - 1]!
  using plain = await wireClient(address)
  const producers: Producer[] = []
  for (let index = 0; index < 24; index++) {
    const producer = await transactionalProducer(plain, `held-${index}`)
    const { transactionalId, producerId, producerEpoch } = producer
    const request = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
    }
    await plain.request(
      api.AddPartitionsToTxn,
      { ...request, v3AndBelowTopics: [{ name: 'offline', partitions: [0] }] },
      3,
    )
    producers.push(producer)
  }
  await kafka.kill(3 - live)
  const held = producers.map(async (producer) => {
    using client = await wireClient(address)
    const { producerEpoch } = await client.request(api.EndTxn, { ...producer, committed: true }, 5)
    return await send(client, { ...producer, producerEpoch }, 'online', 'x'.repeat(400_000)).catch(
      () => undefined,
    )
  })
  await setTimeout(500)
  const writing = produce(plain, 'online', batchOf(['x'.repeat(400_000)]))
  // The coordinator would hold the others for ten seconds.
  t.match(await Promise.race([writing, setTimeout(5_000, undefined, { ref: false })]), { error: 'NONE' })
  t.equal(await Promise.race(held), 'NOT_ENOUGH_REPLICAS')
})
