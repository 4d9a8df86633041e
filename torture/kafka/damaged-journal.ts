import { readFile, rm, writeFile } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { SalvagedLog } from '../../packages/broker/src/index.ts'
import { readRecords, splitBatches } from '@quorate/kafka-protocol'
import { Fetch } from '@quorate/kafka-protocol/messages'
import { eventually, outputOf, terminate } from '@quorate/testkit'
import { Partitioners } from 'kafkajs'
import { wireClient } from '../../packages/server/test/kafka/support/wire-client.ts'
import { seededRandom } from '../random.ts'
import type { Outcome } from '../runner/campaign.ts'
import { clientOf, ProcessCluster, quorate, withAdmin } from './cluster.ts'
import { type CampaignOptions, quickFailover } from './faults.ts'
import type { Placed } from './history.ts'

const program = fileURLToPath(import.meta.resolve('@quorate/server/bin'))
/** Node 1 is the one whose journal is damaged. Records go to the three replicated partitions, and to the last of the other topic. */
const assignments = {
  replicated: [
    [1, 2, 3],
    [2, 3, 1],
    [3, 1, 2],
  ],
  single: [[1], [1], [1], [1]],
}
const single = 3
const topicOf = (partition: number): string => (partition === single ? 'single' : 'replicated')
const orders = ['123', '132', '213', '231', '312', '321'].map((order) => Array.from(order, Number))

/** Each changes the bytes of a journal file, given where the value of the round's last record, or of an earlier one, is. */
const damages: Record<string, (bytes: Buffer, at: number) => Buffer | undefined> = {
  'changed in one bit': (bytes, at) => (at < 0 ? bytes : bytes.fill(bytes[at]! ^ 1, at, at + 1)),
  zeroed: (bytes, at) => (at < 0 ? bytes : bytes.fill(0, Math.max(0, at - 200))),
  cut: (bytes, at) => (at < 0 ? bytes : bytes.subarray(0, at)),
  deleted: () => undefined,
}

/**
 * Kills three nodes at once, damages the journal of one, and restarts them, once in every order. A replicated partition must lose
 * nothing. The one without another replica is salvaged, and must have every record that the salvage does not name.
 */
export async function runDamagedJournals({
  directory,
  seed,
  report,
}: Omit<CampaignOptions, 'seconds'>): Promise<Outcome> {
  const random = seededRandom(seed)
  await using cluster = await ProcessCluster.format({
    server: quorate(),
    directory,
    nodes: 3,
    properties: quickFailover,
  })
  cluster.start()
  await cluster.settled()
  const topics = Object.entries(assignments).map(([topic, all]) => ({
    topic,
    replicaAssignment: all.map((replicas, partition) => ({ partition, replicas })),
  }))
  await withAdmin(cluster.brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))
  let acknowledged: Placed[] = []
  const violations: string[] = []
  const figures = {
    'orders of restart': orders.length,
    'records acknowledged': 0,
    'unreplicated records named as lost': 0,
  }
  for (const [round, order] of orders.entries()) {
    await cluster.settled()
    const written = await produce(cluster, round)
    acknowledged.push(...written)
    figures['records acknowledged'] += written.length
    await Promise.all(cluster.processes.map((child) => terminate(child)))
    const [how, damage] = Object.entries(damages)[(seed + round) % 4]!
    const { value } = random.pick([written.at(-1)!, random.pick(written)])
    for (const path of ['journal-0', 'journal-1'].map((name) => cluster.logPath(1, name))) {
      const bytes = await readFile(path)
      const damaged = damage(bytes, bytes.indexOf(value))
      await (damaged === undefined ? rm(path) : writeFile(path, damaged))
    }
    for (const [index, id] of order.entries()) {
      cluster.start([id])
      // Two nodes are a quorum, and get the time to fence the third and to elect leaders.
      if (index < 2) await sleep(index === 0 ? 500 : 8_000)
    }
    await eventually('the replicated partitions are in sync', () => isInSync(cluster))
    await terminate(cluster.process(1), 'SIGTERM')
    const { logs } = JSON.parse(
      await outputOf([process.execPath, program, 'salvage', '--json', '--config', cluster.configPath(1)]),
    ) as { logs: SalvagedLog[] }
    const salvaged = logs.find(({ name }) => name.endsWith(`-${single}`))
    const isNamed = (offset: number): boolean =>
      salvaged === undefined ||
      salvaged.lost.some(({ from, to }) => from <= offset && offset < to) ||
      (salvaged.mayHaveLostMore && offset >= salvaged.endOffset)
    cluster.start([1])
    await cluster.settled()
    const stored = await eventuallyRead(cluster)
    acknowledged = acknowledged.filter(({ partition, offset, value }) => {
      if (stored.get(`${partition} ${offset}`) === value) return true
      if (partition === single && isNamed(offset)) figures['unreplicated records named as lost']++
      else
        violations.push(
          `lost: ${value} at partition ${partition}, offset ${offset}; journal ${how}, order ${order.join()}`,
        )
      return false
    })
    report(`journal ${how}, restart in the order ${order.join(', ')}: recovered`)
  }
  return { figures, violations }
}

async function produce({ brokers }: ProcessCluster, round: number): Promise<Placed[]> {
  const producer = clientOf(brokers).producer({ createPartitioner: Partitioners.DefaultPartitioner })
  const written: Placed[] = []
  await producer.connect()
  for (let index = 0; index < 200; index++) {
    const [partition, value] = [(index + round) % (single + 1), `<${round}.${index}>`]
    await eventually('a record is acknowledged', async () => {
      const [result] = await producer.send({
        topic: topicOf(partition),
        acks: -1,
        messages: [{ partition, value }],
      })
      return written.push({ partition, value, offset: Number(result!.baseOffset) })
    })
    // The first half reaches the segments.
    if (index === 100) await sleep(1_500)
  }
  await producer.disconnect()
  return written
}

function partitionsOf({ brokers }: ProcessCluster, topic = topicOf(0)) {
  return withAdmin(
    brokers,
    async (admin) => (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!.partitions,
  )
}

async function isInSync(cluster: ProcessCluster): Promise<boolean> {
  return (await partitionsOf(cluster)).filter(({ isr }) => isr.length === 3).length === single
}

/** The values of the whole topic, by partition and offset. */
async function eventuallyRead(cluster: ProcessCluster): Promise<Map<string, string>> {
  const stored = new Map<string, string>()
  for (const partition of [0, 1, 2, single])
    await eventually(`partition ${partition} is read`, async () => {
      const topic = topicOf(partition)
      const { leader } = (await partitionsOf(cluster, topic)).find(
        ({ partitionId }) => partitionId === partition,
      )!
      using client = await wireClient(cluster.brokers[leader - 1]!)
      const topics = [{ topic, partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1 << 22 }] }]
      const { errorCode, records } = (await client.request(Fetch, { topics }, 12)).responses[0]!
        .partitions[0]!
      for (const { offset, value } of splitBatches(records!).flatMap((batch) => readRecords(batch)))
        stored.set(`${partition} ${offset}`, String(value))
      return errorCode === 0
    })
  return stored
}
