import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { launch, terminate } from '@quorate/testkit'
import { apacheKafka, quorate, type Server, withAdmin } from '../../torture/kafka/cluster.ts'
import { javaOptions } from '../../torture/kafka/java.ts'
import { median, type Row } from '../table.ts'
import { withCluster } from './systems.ts'
import { cpuSeconds } from './usage.ts'

const source = join(import.meta.dirname, '..', 'peers', 'kafka', 'TransactionLoad.java')
const topic = 'transactions'
const producerCounts = [1, 64]
/** For each broker. Kafka runs first, so it also warms the client. */
const warmUpSeconds = { Kafka: 50, Quorate: 10 }

/** Transactions per second of the Java client with its defaults, on one broker and on three. `scale` shortens every phase. */
export async function* transactionRows(program: string, scale: number): AsyncGenerator<Row> {
  const java = launch(['java', ...javaOptions(), source], { stdio: ['pipe', 'pipe', 'inherit'] })
  await using _ = { [Symbol.asyncDispose]: () => terminate(java) }
  const lines = createInterface(java.stdout!)[Symbol.asyncIterator]()

  const measure = (name: keyof typeof warmUpSeconds, server: Server, nodes: number): Promise<number[]> =>
    withCluster(server, nodes, async (cluster) => {
      const rate = async (producers: number, seconds: number): Promise<number> => {
        const start = cpuSeconds(cluster)
        java.stdin!.write(
          `${cluster.brokers.join()} ${topic} ${producers} ${Math.ceil(seconds * scale * 1_000)}\n`,
        )
        const line = await lines.next()
        if (line.done === true) throw new Error(`a transaction failed on ${name}`)
        const { working, compiling } = cpuSeconds(cluster)
        const cpu = `${(working - start.working).toFixed(1)} CPU s, and ${(compiling - start.compiling).toFixed(1)} to compile`
        process.stderr.write(
          `${name}; ${nameOf(producers, nodes)}: ${Number(line.value).toFixed(0)}/s, ${cpu}\n`,
        )
        return Number(line.value)
      }
      cluster.start()
      await cluster.settled()
      const topics = [{ topic, numPartitions: 12, replicationFactor: nodes }]
      await withAdmin(
        cluster.brokers,
        (admin) => admin.createTopics({ topics, waitForLeaders: false }),
        60_000,
      )
      await rate(64, warmUpSeconds[name] * nodes)
      const rates = []
      for (const producers of producerCounts)
        rates.push(median([await rate(producers, 5), await rate(producers, 5), await rate(producers, 5)]))
      return rates
    })

  for (const nodes of [1, 3]) {
    const theirs = await measure('Kafka', apacheKafka, nodes)
    const ours = await measure('Quorate', quorate(program), nodes)
    for (const [index, producers] of producerCounts.entries())
      yield {
        row: `transactions, on disk; ${nameOf(producers, nodes)}`,
        unit: 'transactions/s',
        value: ours[index]!,
        peer: 'Kafka, unsynced',
        peerValue: theirs[index]!,
        target: 1,
      }
  }
}

function nameOf(producers: number, replicas: number): string {
  return `${producers} producer${producers === 1 ? '' : 's'}, RF ${replicas}`
}
