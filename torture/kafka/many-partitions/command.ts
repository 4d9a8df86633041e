import { readdirSync } from 'node:fs'
import { eventually, terminate, until } from '@quorate/testkit'
import { Partitioners } from 'kafkajs'
import { defineCampaign, type Outcome } from '../../runner/campaign.ts'
import { integer } from '../../runner/flags.ts'
import { clientOf, ProcessCluster, quorate, withAdmin } from '../cluster.ts'

const partitionsOfTopic = 500
const timeout = 120_000
const rounds = 3
const valueOf = (topic: string, partition: number, round: number): string =>
  `${topic} ${partition} ${round}`.padEnd(2_000, '.')

export const kafkaManyPartitions = defineCampaign({
  name: 'kafka --many-partitions',
  help: `Writes to thousands of partitions of a broker that may open only 1,024 files, kills it, and reads them all.
Needs prlimit. Fails if a partition does not have exactly its records.`,
  flags: { partitions: integer(10_000, `partitions, rounded up to a multiple of ${partitionsOfTopic}`) },
  run: ({ directory, partitions }) => runManyPartitions(directory, Math.ceil(partitions / partitionsOfTopic)),
})

async function runManyPartitions(directory: string, topicCount: number): Promise<Outcome> {
  const topics = Array.from({ length: topicCount }, (_, index) => `topic-${index}`)
  const server = {
    ...quorate(),
    start: (file: string) => ['prlimit', '--nofile=1024', ...quorate().start(file)],
  }
  await using cluster = await ProcessCluster.format({ server, directory, nodes: 1 })
  const kafka = clientOf(cluster.brokers, timeout)
  let mostOpenFiles = 0
  const sampling = setInterval(() => {
    const { pid, exitCode, signalCode } = cluster.process(1)
    if (exitCode === null && signalCode === null)
      mostOpenFiles = Math.max(mostOpenFiles, readdirSync(`/proc/${pid}/fd`).length)
  }, 50)

  /** @returns the seconds until every partition has a leader */
  async function start(known: readonly string[]): Promise<number> {
    const startMs = performance.now()
    cluster.start()
    await cluster.settled()
    await untilLed(known)
    return Math.round(performance.now() - startMs) / 1_000
  }

  async function untilLed(known: readonly string[]): Promise<void> {
    for (const topic of known.slice(-1))
      await eventually(`${topic} is served`, () =>
        withAdmin(cluster.brokers, (admin) => admin.fetchTopicOffsets(topic), timeout),
      )
  }

  async function produce(round: number): Promise<void> {
    const producer = kafka.producer({
      createPartitioner: Partitioners.DefaultPartitioner,
      retry: { retries: 0 },
    })
    await producer.connect()
    for (const topic of topics) {
      const messages = Array.from({ length: partitionsOfTopic }, (_, partition) => ({
        partition,
        value: valueOf(topic, partition, round),
      }))
      await producer.send({ topic, messages, timeout })
    }
    await producer.disconnect()
  }

  await start([])
  for (const topic of topics)
    await withAdmin(
      cluster.brokers,
      (admin) =>
        admin.createTopics({
          topics: [{ topic, numPartitions: partitionsOfTopic }],
          timeout,
          waitForLeaders: false,
        }),
      timeout,
    )
  await untilLed(topics)
  await produce(0)
  // A clean stop moves every record to its segment files.
  await terminate(cluster.process(1), 'SIGTERM')
  const afterStop = await start(topics)
  await produce(1)
  await terminate(cluster.process(1))
  const afterKill = await start(topics)
  await produce(2)

  const consumer = clientOf(cluster.brokers, timeout).consumer({
    groupId: 'reader',
    sessionTimeout: timeout,
    retry: { retries: 10 },
  })
  let records = 0
  const violations: string[] = []
  await consumer.subscribe({ topics, fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    async eachMessage({ topic, partition, message: { offset, value } }) {
      records++
      if (String(value) !== valueOf(topic, partition, Number(offset)))
        violations.push(`${topic} ${partition} has a wrong record at offset ${offset}`)
    },
  })
  const partitions = topics.length * partitionsOfTopic
  await until(() => records >= rounds * partitions, { timeoutMs: 5 * timeout })
  await consumer.disconnect()
  clearInterval(sampling)
  const figures = {
    partitions,
    records,
    'most open files': mostOpenFiles,
    'seconds to start after a stop': afterStop,
    'seconds to start after a kill': afterKill,
  }
  return { figures, violations }
}
