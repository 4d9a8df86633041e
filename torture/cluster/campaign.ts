import type { CampaignOptions } from '../campaign/options.ts'
import { seededRandom } from '../random.ts'
import { runClients, stateOf } from './clients.ts'
import { Cluster } from './cluster.ts'
import { breakCluster, type BreakOptions, type ClusterFaults } from './faults.ts'
import { Images } from './images.ts'
import type { KnownTopic, TopicCall, Violation } from './known-topic.ts'
import { untilSettled } from './settled.ts'

const times = {
  /** Less than by default, so that brokers are fenced often. */
  sessionTimeoutMs: 3_000,
  heartbeatIntervalMs: 500,
  /** A broker that begins while others are broken gives up later than the campaign. */
  initialRegistrationTimeoutMs: 3_600_000,
}

/** Milliseconds in which a cluster must have come to rest that nothing breaks any more: seconds, but for a machine with a lot to do. */
const settleWithinMs = 300_000

/** What came of it. */
export interface Result {
  readonly topics: readonly KnownTopic[]
  readonly calls: readonly TopicCall[]
  /** Offsets at which the metadata of some node was looked at. */
  readonly images: number
  /** Milliseconds from the last fault until all brokers were in, and all nodes had the same metadata. */
  readonly settledMs: number
  readonly violations: readonly Violation[]
}

/** Runs controllers and brokers as processes, breaks them and their links under writes, and checks every response. */
export function runCampaign(
  options: CampaignOptions & Pick<BreakOptions, 'required'> & { readonly clients?: number },
): Promise<Result & ClusterFaults> {
  return runUnderWrites(options, (target) =>
    breakCluster({
      ...target,
      required: options.required,
      signal: AbortSignal.timeout(options.minutes * 60_000),
    }),
  )
}

/** Has clients create, change and delete topics until `disturb` returns, then compares the cluster with their responses. */
export async function runUnderWrites<Counts>(
  options: CampaignOptions & {
    readonly clients?: number
    readonly bin?: string
    readonly hasKafka?: boolean
  },
  disturb: (target: Omit<BreakOptions, 'signal'>) => Promise<Counts>,
): Promise<Result & Counts> {
  const { nodes, seed, directory, bin, hasKafka = false, clients = 8 } = options
  const random = seededRandom(seed)
  const violations: Violation[] = []
  await using cluster = await Cluster.start({
    directory,
    controllers: nodes,
    brokers: nodes,
    hasLinks: true,
    hasKafka,
    ...(bin !== undefined && { bin }),
    times,
    onCrash: ({ id }) => void violations.push({ rule: 'ended by itself', what: `node ${id}` }),
  })
  const client = cluster.client()
  const images = new Images(cluster)
  const done = new AbortController()
  const { signal } = done
  const [topics, faults] = await Promise.all([
    runClients({ cluster, clients, random, signal }),
    disturb({
      cluster,
      client,
      activeId: () => images.activeId,
      random: seededRandom(random.seed()),
    }).finally(() => done.abort()),
    images.watch(signal),
  ])
  const settled = await untilSettled(cluster, { client, images, withinMs: settleWithinMs })
  if (settled.missing !== undefined) violations.push({ rule: 'not settled', what: settled.missing })
  const found = new Map(settled.topics.map((topic) => [topic.name, topic]))
  for (const topic of topics) topic.check(stateOf(found.get(topic.name)))
  violations.push(...images.violations, ...topics.flatMap((topic) => topic.violations))

  return {
    ...faults,
    topics,
    calls: topics.flatMap((topic) => topic.calls),
    images: images.count,
    settledMs: settled.tookMs,
    violations,
  }
}
