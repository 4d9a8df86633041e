/**
 * What one record costs if its Java consumer has 10,000 partitions, on one broker. The CPU time covers the write and the fetch.
 * Each consumer warms up for 15 times `--seconds`, and is measured for as long. The peer is Apache Kafka, or `--release PATH`.
 */
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { launch, terminate } from '@quorate/testkit'
import { apacheKafka, type ProcessCluster, quorate, withAdmin } from '../torture/kafka/cluster.ts'
import { javaOptions, prepareKafkaJars } from '../torture/kafka/java.ts'
import { releaseServer, withCluster } from './kafka/systems.ts'
import { cpuSeconds } from './kafka/usage.ts'
import type { Benchmark } from './table.ts'

/** The cost of one record. */
interface Cost {
  readonly bytes: number
  readonly cpuMs: number
}

const partitions = 10_000
const partitionsPerTopic = 100
const program = join(import.meta.dirname, 'peers', 'kafka', 'WideConsumer.java')

export const benchmark: Benchmark = async function* ({ seconds, release }) {
  if (!prepareKafkaJars()) return
  const [peer, server] =
    release === undefined ? ['Kafka', apacheKafka] : ['the release', releaseServer(release)]
  const durationMs = Math.ceil(15_000 * seconds)
  const ours = await withCluster(quorate(), 1, (cluster) => measure(cluster, durationMs))
  const theirs = await withCluster(server, 1, (cluster) => measure(cluster, durationMs))
  const bytes = { row: 'traffic for one record; 10,000 partitions', unit: 'bytes', value: ours.wide.bytes }
  const cpu = { row: 'broker CPU for one record; 10,000 partitions', unit: 'ms', value: ours.wide.cpuMs }
  yield { ...bytes, peer, peerValue: theirs.wide.bytes }
  yield { ...bytes, peer: '1 KB', peerValue: 1_000, target: 1, promise: 'at most' }
  yield { ...cpu, peer, peerValue: theirs.wide.cpuMs }
  yield { ...cpu, peer: 'one partition', peerValue: ours.narrow.cpuMs, target: 2.5, promise: 'at most' }
  yield {
    row: 'broker CPU for one record; one partition',
    unit: 'ms',
    value: ours.narrow.cpuMs,
    peer,
    peerValue: theirs.narrow.cpuMs,
  }
}

async function measure(cluster: ProcessCluster, durationMs: number): Promise<{ narrow: Cost; wide: Cost }> {
  cluster.start()
  await cluster.settled()
  const topics = Array.from({ length: partitions / partitionsPerTopic }, (_, index) => ({
    topic: `wide-${index}`,
    numPartitions: partitionsPerTopic,
  }))
  const timeout = 300_000
  // Kafka's controller takes at most 10,000 records in one operation.
  while (topics.length > 0)
    await withAdmin(
      cluster.brokers,
      (admin) => admin.createTopics({ topics: topics.splice(0, 50), timeout, waitForLeaders: false }),
      timeout,
    )
  const java = launch(['java', ...javaOptions(), program, cluster.brokers[0]!], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  await using _ = { [Symbol.asyncDispose]: () => terminate(java) }
  const lines = createInterface(java.stdout!)[Symbol.asyncIterator]()
  const send = async (command: string): Promise<Cost> => {
    const before = cpuSeconds(cluster).working
    java.stdin!.write(`${command}\n`)
    const line = await lines.next()
    if (line.done === true) throw new Error(`Java ended during "${command}"`)
    const [records, bytes] = line.value.split(' ').map(Number) as [number, number]
    return { bytes: bytes / records, cpuMs: (1_000 * (cpuSeconds(cluster).working - before)) / records }
  }
  const costWith = async (count: number): Promise<Cost> => {
    await send(`assign ${count}`)
    await send(`run ${durationMs}`)
    return send(`run ${durationMs}`)
  }
  // This waits until every partition has its leader.
  await send(`assign ${partitions}`)
  return { narrow: await costWith(1), wide: await costWith(partitions) }
}
