import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, terminate } from '@quorate/testkit'
import { Partitioners } from 'kafkajs'
import { clientOf, type Server, withAdmin } from '../../torture/kafka/cluster.ts'
import { median } from '../table.ts'
import { type System, withCluster } from './systems.ts'
import type { Load, PerformanceTools } from './tools.ts'
import { anonymousMegabytes, cpuSeconds, residentMegabytes } from './usage.ts'

/** A topic and its records. */
export interface Shape {
  readonly bytes: number
  readonly partitions: number
  readonly replicas: number
  readonly records: number
  /** Sets `flush.messages=1`. */
  readonly flushes?: boolean
}

/** MB of values per second, and the brokers' CPU seconds per GB without the JVM's compiler threads. */
export interface Speeds {
  readonly produce: number
  readonly produceCpu: number
  readonly fetch: number
  readonly fetchCpu: number
  /** The share of those threads in the brokers' CPU time. It falls as the JVMs warm up. */
  readonly compilerShare: number
}

const timeout = 60_000
/** Quorate writes its segments up to a second after the acknowledgement. That work belongs to the producer's CPU time. */
const settleMs = 1_200
let topicCount = 0

/** Runs `use` on a new topic, and deletes the topic. */
async function withTopic<Result>(
  { brokers }: System,
  { partitions, replicas, flushes, ...shape }: Shape,
  use: (load: Load) => Promise<Result>,
): Promise<Result> {
  const topic = `bench-${topicCount++}`
  const configEntries = flushes ? [{ name: 'flush.messages', value: '1' }] : []
  // A single partition is always led by broker 1, so the warm-up reaches the process that is measured.
  const replicaAssignment = Array.from({ length: partitions }, (_, partition) => ({
    partition,
    replicas: Array.from({ length: replicas }, (__, index) => 1 + ((partition + index) % brokers.length)),
  }))
  const topics = [{ topic, replicaAssignment, configEntries }]
  await withAdmin(brokers, (admin) => admin.createTopics({ topics, timeout, waitForLeaders: false }), timeout)
  await eventually(`every leader of ${topic} serves`, () =>
    withAdmin(brokers, async (admin) => (await admin.fetchTopicOffsets(topic)).length === partitions),
  )
  const result = await use({ ...shape, brokers, topic })
  await withAdmin(brokers, (admin) => admin.deleteTopics({ topics: [topic], timeout }), timeout)
  return result
}

export function nameOf({ bytes, partitions, replicas }: Shape): string {
  return `${bytes} B, ${partitions} partition${partitions === 1 ? '' : 's'}, RF ${replicas}`
}

/** Kafka's followers need a second or two to begin fetching a new topic, so some records go to every partition first. @returns their number */
async function prime(tools: PerformanceTools, load: Load, { partitions }: Shape): Promise<number> {
  const records = 10 * partitions
  await tools.produce({ ...load, records }, { properties: 'batch.size=1' })
  return records
}

/** Produces to a new topic. @returns MB of values per second */
export async function produceRate(tools: PerformanceTools, system: System, shape: Shape): Promise<number> {
  const { recordsPerSecond } = await withTopic(system, shape, async (load) => {
    await prime(tools, load, shape)
    return tools.produce(load)
  })
  // The removal of the topic's files must not overlap with the next measurement.
  await sleep(settleMs)
  return (recordsPerSecond * shape.bytes) / 1e6
}

/** Produces to a new topic, and fetches it all. */
export function throughput(tools: PerformanceTools, system: System, shape: Shape): Promise<Speeds> {
  return withTopic(system, shape, async (load) => {
    const gigabytes = (load.records * load.bytes) / 1e9
    const primer = await prime(tools, load, shape)
    const start = cpuSeconds(system)
    const { recordsPerSecond } = await tools.produce(load)
    if (!shape.flushes) await sleep(settleMs)
    const produced = cpuSeconds(system)
    const fetchedPerSecond = shape.flushes
      ? NaN
      : await tools.consume({ ...load, records: primer + load.records })
    const end = cpuSeconds(system)
    const compiling = end.compiling - start.compiling
    return {
      produce: (recordsPerSecond * load.bytes) / 1e6,
      fetch: (fetchedPerSecond * load.bytes) / 1e6,
      produceCpu: (produced.working - start.working) / gigabytes,
      fetchCpu: (end.working - produced.working) / gigabytes,
      compilerShare: compiling / (compiling + end.working - start.working),
    }
  })
}

/** Percentiles in whole milliseconds, at 1,000 records per second with three replicas. */
export function latency(
  tools: PerformanceTools,
  system: System,
  seconds: number,
  flushes: boolean,
): Promise<{ readonly p50Ms: number; readonly p99Ms: number }> {
  const shape = { bytes: 256, partitions: 1, replicas: 3, records: Math.ceil(seconds * 1_000), flushes }
  return withTopic(system, shape, async (load) => {
    await prime(tools, load, shape)
    return tools.produce(load, { rate: 1_000, properties: 'linger.ms=0' })
  })
}

/** Starts one formatted node: the time until it acknowledges a record for a new topic, and its memory three seconds later. */
export function startup(server: Server): Promise<{ readonly ms: number; readonly megabytes: number }> {
  return withCluster(server, 1, async (cluster) => {
    const send = async (): Promise<boolean> => {
      const producer = clientOf(cluster.brokers).producer({
        createPartitioner: Partitioners.DefaultPartitioner,
      })
      try {
        await producer.connect()
        await producer.send({ topic: 'first', messages: [{ value: 'first' }] })
        return true
      } finally {
        await producer.disconnect()
      }
    }
    const startMs = performance.now()
    cluster.start()
    await eventually('a record is acknowledged', send, { maxPauseMs: 10 })
    const ms = performance.now() - startMs
    await sleep(3_000)
    return { ms, megabytes: residentMegabytes(cluster) }
  })
}

/** What a node costs with some data. */
export interface Footprint {
  /** Its peak memory while it stored the last `gigabytes`. */
  readonly megabytes: number
  /** The time until it serves the partition again after SIGKILL; the median of three. */
  readonly restartMs: number
}

/** One node with `gigabytes` of records, and with ten times as many. */
export function growth(tools: PerformanceTools, server: Server, gigabytes: number): Promise<Footprint[]> {
  const shape = { bytes: 1_024, partitions: 1, replicas: 1, records: Math.ceil((gigabytes * 1e9) / 1_024) }
  return withCluster(server, 1, async (cluster) => {
    cluster.start()
    await cluster.settled()
    return withTopic(cluster, shape, async (load) => {
      const produce = (records: number): Promise<unknown> =>
        tools.produce({ ...load, records }, { properties: 'batch.size=524288' })
      const restart = async (): Promise<number> => {
        // Each start must have a journal to replay.
        await produce(Math.ceil(load.records / 20))
        await terminate(cluster.process(1))
        const startMs = performance.now()
        cluster.start()
        const isServed = () => withAdmin(cluster.brokers, (admin) => admin.fetchTopicOffsets(load.topic))
        await eventually('the partition is served', isServed, { maxPauseMs: 10 })
        return performance.now() - startMs
      }
      const measure = async (): Promise<Footprint> => {
        let peak = 0
        const sampling = setInterval(() => (peak = Math.max(peak, anonymousMegabytes(cluster))), 100)
        await produce(load.records).finally(() => clearInterval(sampling))
        const megabytes = Math.max(peak, anonymousMegabytes(cluster))
        return { megabytes, restartMs: median([await restart(), await restart(), await restart()]) }
      }
      const first = await measure()
      await produce(8 * load.records)
      return [first, await measure()]
    })
  })
}
