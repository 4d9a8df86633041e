import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, terminate } from '@quorate/testkit'
import { type Random, seededRandom } from '../random.ts'
import { type ProcessCluster, withAdmin } from './cluster.ts'
import { damageReplica, fillDisk } from './disk-faults.ts'

/** The length and the files of a campaign. */
export interface CampaignOptions {
  readonly seconds: number
  /** Selects the faults, but not their timing. */
  readonly seed: number
  readonly directory: string
  readonly report: (line: string) => void
}

const sessionTimeoutMs = 3_000

/** Broker settings with which a cluster notices a fault quickly. */
export const quickFailover = {
  'min.insync.replicas': 2,
  'broker.session.timeout.ms': sessionTimeoutMs,
  'broker.heartbeat.interval.ms': 500,
  'replica.lag.time.max.ms': 5_000,
}

type Fault = (cluster: ProcessCluster, id: number, ms: number, random: Random) => Promise<void>

/** Each ends with all nodes running. Outages are shorter or longer than a broker's session. */
export const faults = {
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
  async 'power cut of all nodes'(cluster, id, _, random) {
    await cluster.cutPower(new Map([[id, random.pick(['data', 'header'] as const)]]))
    const away = random.pick(cluster.ids)
    cluster.start(cluster.ids.filter((other) => other !== away))
    // Of three replicas, at least one is back and intact.
    await eventually(`all partitions have a leader without broker ${away}`, () =>
      withAdmin(cluster.brokers.toSpliced(away - 1, 1), async (admin) => {
        const partitions = (await admin.fetchTopicMetadata()).topics.flatMap((topic) => topic.partitions)
        return partitions.every(({ leader }) => leader > 0 && leader !== away)
      }),
    )
    cluster.start([away])
  },
} satisfies Record<string, Fault>

/** Injects one fault at a time, and waits for `recover` after each. @returns how often each fault was injected */
export async function injectFaults(
  cluster: ProcessCluster,
  chosen: Readonly<Record<string, Fault>>,
  recover: () => Promise<void>,
  { seconds, seed, report }: CampaignOptions,
): Promise<Record<string, number>> {
  const random = seededRandom(seed)
  const counts = Object.fromEntries(Object.keys(chosen).map((name) => [name, 0]))
  for (const deadline = Date.now() + seconds * 1000; Date.now() < deadline;) {
    const [name, id, ms] = [
      rarest(counts, random),
      random.pick(cluster.ids),
      random.between(0, 3 * sessionTimeoutMs),
    ]
    const startMs = Date.now()
    counts[name]! += 1
    await chosen[name]!(cluster, id, ms, random)
    await recover()
    report(
      `${name}${name.endsWith('nodes') ? '' : `, node ${id}`}: recovered after ${Date.now() - startMs} ms`,
    )
  }
  return counts
}

/** Even a short campaign should have every kind of fault. */
export function rarest(counts: Readonly<Record<string, number>>, random: Random): string {
  const least = Math.min(...Object.values(counts))
  return random.pick(Object.keys(counts).filter((name) => counts[name] === least))
}
