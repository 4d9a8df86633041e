import { apacheKafka, quorate, type Server } from '../../torture/kafka/cluster.ts'
import { prepareKafkaJars } from '../../torture/kafka/java.ts'
import { latency, produceRate } from '../kafka/measure.ts'
import { buildPackage, type System, withCluster } from '../kafka/systems.ts'
import { PerformanceTools } from '../kafka/tools.ts'
import { type Benchmark, median, repeated } from '../table.ts'

const peers = { synced: 'Kafka, flush.messages=1', unsynced: 'Kafka, unsynced' }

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
