import { setTimeout as sleep } from 'node:timers/promises'
import { KafkaCode, kafkaCodeName } from '@quorate/kafka-protocol'
import { AddPartitionsToTxn, EndTxn, InitProducerId } from '@quorate/kafka-protocol/messages'
import { eventually, terminate } from '@quorate/testkit'
import { transactionalProducer } from '../../packages/server/test/kafka/support/requests.ts'
import { type WireClient, wireClient } from '../../packages/server/test/kafka/support/wire-client.ts'
import { defineCampaign, type Outcome } from '../runner/campaign.ts'
import { integer } from '../runner/flags.ts'
import { ProcessCluster, quorate, withAdmin } from './cluster.ts'

type Producer = Awaited<ReturnType<typeof transactionalProducer>>

const connections = 400
const topic = 'ids'
/** A transaction costs three times as much as its id, and leaves the same state. */
const idsPerTransaction = 20

/** Repeats a request while the coordinator is loading. @throws Error for any other error */
async function accepted<Response extends { readonly errorCode: number }>(
  what: string,
  request: () => Promise<Response>,
): Promise<Response> {
  for (; ; await sleep(20)) {
    const response = await request()
    if (response.errorCode === KafkaCode.NONE) return response
    if (response.errorCode !== KafkaCode.COORDINATOR_LOAD_IN_PROGRESS)
      throw new Error(`${what} failed with ${kafkaCodeName(response.errorCode)}`)
  }
}

async function transact(client: WireClient, producer: Producer): Promise<void> {
  const { transactionalId, producerId, producerEpoch } = producer
  const request = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: topic, partitions: [0] }],
  }
  await accepted(`a transaction of ${transactionalId}`, async () => {
    const { resultsByTopicV3AndBelow: results } = await client.request(AddPartitionsToTxn, request, 3)
    return { errorCode: results[0]!.resultsByPartition[0]!.partitionErrorCode }
  })
  await accepted(`a commit of ${transactionalId}`, () =>
    client.request(EndTxn, { ...producer, committed: true }, 4),
  )
}

/** @throws Error at the first violation */
async function runManyIds(directory: string, ids: number, partitions: number): Promise<Outcome> {
  const plain = quorate()
  const server = {
    ...plain,
    start: (file: string) => plain.start(file).toSpliced(1, 0, '--max-old-space-size=256'),
  }
  const properties = {
    'transaction.state.log.num.partitions': partitions,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
  }
  await using cluster = await ProcessCluster.format({ server, directory, nodes: 1, properties })
  cluster.start()
  await cluster.settled()
  await withAdmin(cluster.brokers, (admin) =>
    admin.createTopics({ topics: [{ topic }], waitForLeaders: false }),
  )
  const address = cluster.brokers[0]!
  using steadyClient = await wireClient(address)
  const steady = await transactionalProducer(steadyClient, 'steady')
  for (const _ of [1, 2]) await transact(steadyClient, steady)
  const startMs = Date.now()
  let [next, steadyTransactions] = [0, 2]
  const churn = async (): Promise<void> => {
    using client = await wireClient(address)
    for (let id; (id = next++) < ids;) {
      const transactionalId = `sink-of-a-job-that-takes-new-ids-${id}`
      const { producerId, producerEpoch } = await accepted(transactionalId, () =>
        client.request(InitProducerId, { transactionalId, transactionTimeoutMs: 60_000 }),
      )
      if (id % idsPerTransaction === 0) await transact(client, { transactionalId, producerId, producerEpoch })
    }
  }
  const commit = async (): Promise<void> => {
    for (let isDone = false; !isDone; isDone = next >= ids, steadyTransactions++)
      await sleep(5_000).then(() => transact(steadyClient, steady))
  }
  await Promise.all([commit(), ...Array.from({ length: connections }, churn)])
  const seconds = Math.round((Date.now() - startMs) / 1_000)
  await terminate(cluster.process(1))
  cluster.start()
  await eventually('the steady producer continues after a restart', async () => {
    using client = await wireClient(address)
    await transact(client, steady)
    return await transactionalProducer(client, 'last')
  })
  const figures = {
    'ids accepted': ids,
    'transactions of the steady producer': steadyTransactions + 1,
    seconds,
  }
  return { figures, violations: [] }
}

export const kafkaManyIds = defineCampaign({
  name: 'kafka --many-ids',
  help: `Takes a new transactional id for every transaction, on one broker with a heap of 256 MiB.
A steady producer runs beside them, and the broker restarts at the end. Fails if a new producer is refused, the steady
one is fenced, or the broker ends.`,
  flags: {
    ids: integer(1_000_000, 'transactional ids'),
    partitions: integer(50, "partitions of the transactions' topic"),
  },
  run: ({ directory, ids, partitions }) => runManyIds(directory, ids, partitions),
})
