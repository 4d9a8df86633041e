import type { ChildProcess } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, terminate } from '@quorate/testkit'
import { type Random, seededRandom } from '../random.ts'
import { Clients, topic } from './clients.ts'
import { ProcessCluster, quorate, withAdmin } from './cluster.ts'
import { damageReplica, fillDisk } from './disk-faults.ts'
import { checkHistory, type Placed } from './history.ts'

/** Options of {@link runCampaign}. */
export interface CampaignOptions {
  readonly seconds: number
  /** Selects the faults, but not their timing. */
  readonly seed: number
  readonly directory: string
  readonly report: (line: string) => void
}

const sessionTimeoutMs = 3_000

/** Each ends with all nodes running. Outages are shorter or longer than a broker's session. */
const faults: Readonly<
  Record<string, (cluster: ProcessCluster, id: number, ms: number, random: Random) => Promise<void>>
> = {
  async SIGKILL(cluster, id, ms) {
    await terminate(cluster.process(id))
    await sleep(ms)
    cluster.start([id])
  },
  async SIGSTOP(cluster, id, ms) {
    cluster.process(id).kill('SIGSTOP')
    await sleep(ms)
    cluster.process(id).kill('SIGCONT')
  },
  async 'wiped disk'(cluster, id) {
    await terminate(cluster.process(id))
    await cluster.wipe(id)
    cluster.start([id])
  },
  'full disk': fillDisk,
  'damaged replica': (cluster, id, _, random) => damageReplica(cluster, id, random),
  async 'SIGKILL of all nodes'(cluster) {
    await Promise.all(cluster.processes.map((child) => terminate(child)))
    cluster.start()
  },
}

/** Injects faults into four brokers under two producers and a group of two consumers. @throws Error if the cluster does not recover */
export async function runCampaign(
  options: CampaignOptions,
): Promise<{ readonly figures: Record<string, number>; readonly violations: readonly string[] }> {
  const { directory } = options
  const properties = {
    'min.insync.replicas': 2,
    'broker.session.timeout.ms': sessionTimeoutMs,
    'broker.heartbeat.interval.ms': 500,
    'replica.lag.time.max.ms': 5_000,
  }
  await using cluster = await ProcessCluster.format({
    server: quorate(),
    directory,
    nodes: 4,
    canFillDisks: true,
    properties,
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
    const injected = await injectFaults(cluster, clients, [...producers, ...consumers], options)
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

/** @returns how often each fault was injected */
async function injectFaults(
  cluster: ProcessCluster,
  clients: Clients,
  processes: readonly ChildProcess[],
  { seconds, seed, report }: CampaignOptions,
): Promise<Record<string, number>> {
  const random = seededRandom(seed)
  const counts = Object.fromEntries(Object.keys(faults).map((name) => [name, 0]))
  const recover = async (): Promise<void> => {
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
  await eventually('the group commits', () => clients.commits > 0)
  for (const deadline = Date.now() + seconds * 1000; Date.now() < deadline;) {
    const [name, id, ms] = [
      rarest(counts, random),
      random.pick(cluster.ids),
      random.between(0, 3 * sessionTimeoutMs),
    ]
    const startMs = Date.now()
    counts[name]! += 1
    await faults[name]!(cluster, id, ms, random)
    await recover()
    report(
      `${name}${name.endsWith('nodes') ? '' : `, node ${id}`}: recovered after ${Date.now() - startMs} ms`,
    )
  }
  return counts
}

/** Even a short campaign should have every kind of fault. */
function rarest(counts: Readonly<Record<string, number>>, random: Random): string {
  const least = Math.min(...Object.values(counts))
  return random.pick(Object.keys(counts).filter((name) => counts[name] === least))
}

async function committedOffsets({ brokers }: ProcessCluster): Promise<ReadonlyMap<number, number>> {
  const [offsets] = await withAdmin(brokers, (admin) =>
    admin.fetchOffsets({ groupId: topic, topics: [topic] }),
  )
  return new Map(offsets!.partitions.map(({ partition, offset }) => [partition, Number(offset)]))
}
