import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, outputOf, terminate } from '@quorate/testkit'
import { Partitioners } from 'kafkajs'
import { defineCampaign, violationsAmong } from '../runner/campaign.ts'
import { integer, text, toggle } from '../runner/flags.ts'
import { apacheKafka, clientOf, ProcessCluster, quorate, withAdmin } from './cluster.ts'
import { requireKafkaJars, toolArguments } from './java.ts'
import { SteadyProducer } from './steady-producer.ts'

const partitions = 100
const recordBytes = 50_000
const patience = { timeoutMs: 900_000 }

export const kafkaThrottledMove = defineCampaign({
  name: 'kafka --throttled-move',
  help: `Adds a second replica to a large and a small topic with kafka-reassign-partitions --throttle, and times their producers.
Then it restarts the new follower with a backlog. Needs JDK 25, Maven and a quiet machine. Fails if the small topic's producer
waits over 2 s longer than that of a topic which does not move, or if a copy is more than 20% off its rate.`,
  flags: {
    megabytes: integer(250, `the size of the large topic, in ${partitions} partitions`, { least: 5 }),
    rate: integer(5_000_000, 'the throttle, in bytes per second'),
    previous: text('FILE', undefined, 'the program of an earlier release, to run instead'),
    apacheKafka: toggle('runs Apache Kafka instead'),
  },
  async run({ directory, megabytes, rate, previous, apacheKafka: isApacheKafka, report }) {
    requireKafkaJars()
    const server = isApacheKafka ? apacheKafka : quorate(previous)
    await using cluster = await ProcessCluster.format({
      server,
      directory,
      nodes: 2,
      hasSeparateController: true,
    })
    const first = cluster.brokers.slice(0, 1)
    cluster.start()
    await cluster.settled()
    await createTopics(first)
    const bytes = await fill(first, megabytes)
    await using small = new SteadyProducer(first, 'small')
    await using unmoved = new SteadyProducer(first, 'unmoved')
    await eventually('the producers write', () => Math.min(small.acknowledged, unmoved.acknowledged) > 40)
    small.longestWaitMs = unmoved.longestWaitMs = 0

    report('moving')
    await startMove(first, directory, rate)
    const copyRate = bytes / (await secondsUntilInSync(first))
    const waits = { small: small.longestWaitMs, unmoved: unmoved.longestWaitMs }

    // The follower returns within the time for which a follower counts as keeping up.
    report('restarting the follower')
    await terminate(cluster.process(2), 'SIGTERM')
    const backlog = await fill(first, megabytes / 2)
    cluster.start([2])
    await eventually('the follower is back', () =>
      withAdmin(first, async (admin) => (await admin.describeCluster()).brokers.length === 2),
    )
    const restartRate = backlog / (await secondsUntilInSync(first))

    const isOff = (measured: number): boolean => Math.abs(measured / rate - 1) > 0.2
    return {
      figures: {
        'longest wait of the small topic, ms': waits.small,
        'longest wait of the unmoved topic, ms': waits.unmoved,
        'bytes per second of the move': Math.round(copyRate),
        'bytes per second after the restart': Math.round(restartRate),
      },
      violations: violationsAmong([
        waits.small > waits.unmoved + 2_000 && "the move stops the small topic's producer",
        isOff(copyRate) && 'the move is more than 20% off its rate',
        isOff(restartRate) && 'the copy after the restart is more than 20% off its rate',
      ]),
    }
  },
})

const indexes = (length: number): number[] => Array.from({ length }, (_, index) => index)

async function createTopics(brokers: readonly string[]): Promise<void> {
  const topics = Object.entries({ large: partitions, small: 1, unmoved: 1 }).map(([topic, count]) => ({
    topic,
    replicaAssignment: indexes(count).map((partition) => ({ partition, replicas: [1] })),
  }))
  await withAdmin(brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }), 60_000)
  await eventually('the topics are served', () =>
    withAdmin(brokers, (admin) => admin.fetchTopicOffsets('large')),
  )
}

/** Writes to every partition of the large topic. @returns the bytes */
async function fill(brokers: readonly string[], megabytes: number): Promise<number> {
  const producer = clientOf(brokers, 60_000).producer({ createPartitioner: Partitioners.DefaultPartitioner })
  const value = randomBytes(recordBytes)
  const messages = indexes(partitions).map((partition) => ({ partition, value }))
  const rounds = Math.ceil((megabytes * 1e6) / (partitions * recordBytes))
  await producer.connect()
  try {
    for (let round = 0; round < rounds; round++) await producer.send({ topic: 'large', acks: 1, messages })
  } finally {
    await producer.disconnect()
  }
  return rounds * partitions * recordBytes
}

async function startMove(brokers: readonly string[], directory: string, rate: number): Promise<void> {
  const file = join(directory, 'move.json')
  const moved = [
    { topic: 'small', partition: 0 },
    ...indexes(partitions).map((partition) => ({ topic: 'large', partition })),
  ]
  await writeFile(
    file,
    JSON.stringify({
      version: 1,
      partitions: moved.map(({ topic, partition }) => ({ topic, partition, replicas: [1, 2] })),
    }),
  )
  const args = `--bootstrap-server ${brokers.join(',')} --execute --throttle ${rate} --reassignment-json-file`
  await outputOf(['java', ...toolArguments('reassign.ReassignPartitionsCommand', [...args.split(' '), file])])
}

async function secondsUntilInSync(brokers: readonly string[]): Promise<number> {
  const startMs = performance.now()
  const isInSync = (): Promise<boolean> =>
    withAdmin(brokers, async (admin) => {
      const { topics } = await admin.fetchTopicMetadata({ topics: ['large', 'small'] })
      return topics.every((topic) => topic.partitions.every(({ isr }) => isr.length === 2))
    })
  await eventually('both replicas are in sync', isInSync, patience)
  return (performance.now() - startMs) / 1_000
}
