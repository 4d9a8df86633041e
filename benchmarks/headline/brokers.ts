import { apacheKafka, quorate, type Server } from '../../torture/kafka/cluster.ts'
import { prepareKafkaJars } from '../../torture/kafka/java.ts'
import { latency, nameOf, produceRate } from '../kafka/measure.ts'
import { buildPackage, type System, withCluster } from '../kafka/systems.ts'
import { PerformanceTools } from '../kafka/tools.ts'
import { type Benchmark, median, paired, repeated, type Row } from '../table.ts'

const peers = { synced: 'Kafka, flush.messages=1', unsynced: 'Kafka, unsynced' }

/** Of the eight shapes of the benchmark "kafka", those with our best and our worst ratio to each peer. */
const workloads = [
  { peer: peers.synced, bytes: 1_024, partitions: 100, replicas: 3, megabytes: 80 },
  { peer: peers.synced, bytes: 100, partitions: 1, replicas: 3, megabytes: 20 },
  { peer: peers.unsynced, bytes: 100, partitions: 100, replicas: 1, megabytes: 160 },
  { peer: peers.unsynced, bytes: 1_024, partitions: 100, replicas: 1, megabytes: 160 },
]

/** Both clusters stay up, and get the same records in turn. */
export const produceRows: Benchmark = async function* ({ runs, seconds: scale }) {
  if (!prepareKafkaJars()) return
  const program = buildPackage()
  await using tools = new PerformanceTools()
  const shapes = workloads.map(({ peer, bytes, partitions, replicas, megabytes }) => ({
    peer,
    bytes,
    partitions,
    replicas,
    records: Math.ceil((megabytes * 1e6 * scale) / bytes),
  }))
  const warmUp = async (system: System, seconds: number): Promise<void> => {
    const endMs = performance.now() + seconds * scale * 1_000
    for (let turn = 0; performance.now() < endMs; turn++)
      await produceRate(tools, system, shapes[turn % shapes.length]!)
  }
  yield* await withThreeNodes(apacheKafka, (theirs) =>
    withThreeNodes(quorate(program), async (ours) => {
      await warmUp(theirs, 100)
      await warmUp(ours, 20)
      const rows: Row[] = []
      for (const { peer, ...shape } of shapes) {
        const pairs = await repeated<[number, number]>(runs, async () => [
          await produceRate(tools, ours, shape),
          await produceRate(tools, theirs, { ...shape, flushes: peer === peers.synced }),
        ])
        rows.push({ row: `produce; ${nameOf(shape)}`, unit: 'MB/s', peer, ...paired(pairs) })
      }
      return rows
    }),
  )
}

/** A broker extends its journal inside writes until it has written 128 MiB. */
const journalFill = { bytes: 1_024, partitions: 100, replicas: 3, records: 200_000 }

/** Only one cluster runs at a time, because one pause of the other could decide a percentile. Kafka runs first, so it also warms the client. */
export const latencyRows: Benchmark = async function* ({ runs, seconds: scale }) {
  if (!prepareKafkaJars()) return
  const program = buildPackage()
  await using tools = new PerformanceTools()
  const measure = async (name: string, system: System, seconds = 60): ReturnType<typeof latency> => {
    const result = await latency(tools, system, seconds * scale, name === peers.synced)
    process.stderr.write(`${name}: p50 ${result.p50Ms} ms, p99 ${result.p99Ms} ms\n`)
    return result
  }
  const theirs = await withThreeNodes(apacheKafka, async (system) => {
    await produceRate(tools, system, journalFill)
    await measure('Kafka, warming up', system, 40)
    return repeated(runs, async () => ({
      synced: await measure(peers.synced, system),
      unsynced: await measure(peers.unsynced, system),
    }))
  })
  const ours = await withThreeNodes(quorate(program), async (system) => {
    await produceRate(tools, system, journalFill)
    await measure('Quorate, warming up', system, 20)
    return repeated(runs, () => measure('Quorate', system))
  })
  for (const mode of ['synced', 'unsynced'] as const)
    for (const percentile of ['p50', 'p99'] as const)
      yield {
        row: `${percentile} latency at 1,000 records/s; RF 3`,
        unit: 'ms',
        value: median(ours.map((run) => run[`${percentile}Ms`])),
        peer: peers[mode],
        peerValue: median(theirs.map((run) => run[mode][`${percentile}Ms`])),
      }
}

function withThreeNodes<Result>(server: Server, use: (system: System) => Promise<Result>): Promise<Result> {
  return withCluster(server, 3, async (cluster) => {
    cluster.start()
    await cluster.settled()
    return use(cluster)
  })
}
