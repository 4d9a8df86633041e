import type { ChildProcess } from 'node:child_process'
import { eventually, terminate } from '@quorate/testkit'
import type { Outcome } from '../runner/campaign.ts'
import { Clients, topic } from './clients.ts'
import { ProcessCluster, quorate, withAdmin } from './cluster.ts'
import { type CampaignOptions, faults, injectFaults, quickFailover } from './faults.ts'
import { checkHistory, type Placed } from './history.ts'

/** Injects faults into four brokers under two producers and a group of two consumers. @throws Error if the cluster does not recover */
export async function runCampaign(options: CampaignOptions): Promise<Outcome> {
  const { directory } = options
  await using cluster = await ProcessCluster.format({
    server: quorate(),
    directory,
    nodes: 4,
    hasDiskFaults: true,
    properties: quickFailover,
  })
  cluster.start()
  await cluster.settled()
  const topics = [{ topic, numPartitions: 8, replicationFactor: 3 }]
  await withAdmin(cluster.brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))

  const clients = new Clients(cluster.brokers, directory)
  const [consumed, log]: [Placed[], Placed[]] = [[], []]
  const producers = [clients.producer(), clients.producer()]
  const consumers = [clients.consumer(topic, consumed), clients.consumer(topic, consumed)]
  try {
    await eventually('the group commits', () => clients.commits > 0)
    const processes = [...producers, ...consumers]
    const injected = await injectFaults(cluster, faults, () => recover(cluster, clients, processes), options)
    await Promise.all(producers.map((child) => terminate(child, 'SIGTERM')))
    const ends = await withAdmin(cluster.brokers, (admin) => admin.fetchTopicOffsets(topic))
    const isComplete = (records: readonly Placed[]): boolean =>
      ends.every(
        ({ partition, high }) =>
          high === '0' ||
          records.some((one) => one.partition === partition && one.offset === Number(high) - 1),
      )
    consumers.push(clients.consumer('final-read', log))
    await eventually('the consumers reach the end', () => isComplete(log) && isComplete(consumed), {
      timeoutMs: 180_000,
    })
    const { acknowledged, committed, commits, failedSends } = clients
    const figures = {
      ...injected,
      'records acknowledged': acknowledged.length,
      'sends failed': failedSends,
      'records in the log': log.length,
      'records consumed': consumed.length,
      'offset commits': commits,
    }
    return {
      figures,
      violations: [...checkHistory({ acknowledged, consumed, log }), ...committed.violations],
    }
  } finally {
    await Promise.all([...producers, ...consumers].map((child) => terminate(child)))
  }
}

/** Waits until the cluster has settled and the clients make progress. @throws Error if one of the processes has ended */
async function recover(
  cluster: ProcessCluster,
  clients: Clients,
  processes: readonly ChildProcess[],
): Promise<void> {
  await eventually('the committed offsets can be read', async () => {
    await clients.committed.check(() => committedOffsets(cluster))
    return true
  })
  await cluster.settled()
  const [records, commits] = [clients.acknowledged.length, clients.commits]
  await eventually(
    'clients make progress',
    () => clients.acknowledged.length > records && clients.commits > commits,
  )
  const ended = [...processes, ...cluster.processes].find((child) => child.exitCode !== null)
  if (ended !== undefined) throw new Error(`${ended.spawnargs.join(' ')} ended with ${ended.exitCode}`)
}

async function committedOffsets({ brokers }: ProcessCluster): Promise<ReadonlyMap<number, number>> {
  const [offsets] = await withAdmin(brokers, (admin) =>
    admin.fetchOffsets({ groupId: topic, topics: [topic] }),
  )
  return new Map(offsets!.partitions.map(({ partition, offset }) => [partition, Number(offset)]))
}
