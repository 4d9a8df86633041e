import { seededRandom } from '@quorate/base/testing'
import type { ApplicationFactory } from '../cluster/application.ts'
import { Cluster } from '../cluster/cluster.ts'
import { readFromLeaders, writeSome } from '../cluster/workload.ts'
import { faultActions } from '../faults/actions.ts'
import { copyDirectory } from '../faults/copied-directory.ts'
import { liar } from '../faults/liar.ts'
import { crashAfterSending } from '../faults/crash-after-sending.ts'
import type { FaultContext } from '../faults/fault-context.ts'
import { flap } from '../faults/flapping.ts'
import { beginWithoutSome } from '../faults/joining-halfway.ts'
import { loseAllListed, loseMajority } from '../faults/lost-majority.ts'
import { messageFaults } from '../faults/message-faults.ts'
import { wipeBesideStaleVoter } from '../faults/wiped-beside-stale-voter.ts'
import { wipeWithPrefix } from '../faults/wiped-with-prefix.ts'
import type { Reach } from '../reach.ts'
import { registers } from '../registers/registers.ts'
import type { Profile } from './profiles.ts'
import { recover } from './recover.ts'
import { type SwarmConfiguration, swarm } from './swarm.ts'
import { checkTransfers } from './unequal-transfers.ts'

/** What a run was, for the reader of a failure and for counting what was reached. */
export interface ScenarioReport {
  readonly seed: number
  readonly profile: Profile | 'shared-log'
  readonly voters: number
  readonly observers: number
  /** Simulated time. */
  readonly virtualMs: number
  readonly events: number
  readonly traceHash: string
  readonly reach: Reach
}

/** How to run a seed. */
export interface ScenarioOptions {
  /** Receives one line per event, under `traceHeading`. */
  readonly print?: (line: string) => void
  /** What runs on the nodes. @default registers */
  readonly application?: ApplicationFactory
  /** Runs the seed instead, for what is no cluster of Raft nodes. */
  readonly instead?: (seed: number, print?: (line: string) => void) => Promise<ScenarioReport>
  /** Derives the configuration from a seed, which may name another application. @default swarm */
  readonly configure?: (seed: number) => SwarmConfiguration & Pick<ScenarioOptions, 'application'>
}

/**
 * Runs the cluster that `seed` decides: first anything may fail, then a random majority is repaired and must make progress,
 * while all others keep a fault for good.
 *
 * @throws Violation, where a rule is broken
 */
export async function runScenario(
  seed: number,
  { configure = swarm, instead, ...options }: ScenarioOptions = {},
): Promise<ScenarioReport> {
  if (instead !== undefined) return instead(seed, options.print)
  const configuration: ReturnType<Required<ScenarioOptions>['configure']> = configure(seed)
  const application = configuration.application ?? options.application ?? registers
  const cluster = new Cluster({ ...configuration.cluster, ...options, application })
  cluster.monitor.listener = crashAfterSending(cluster, configuration.crashes)
  const { electionTimeoutMs } = configuration
  const context = { cluster, random: seededRandom(seed + 0x5eed), electionTimeoutMs }
  const { hasLiar = false } = configuration.cluster
  if (hasLiar) cluster.network.tampering = liar(context)
  for (const node of cluster.nodes) await node.start()
  if (cluster.application.play !== undefined) await cluster.application.play(cluster, context.random)
  else {
    // The first election needs every voter, so faults from the start leave many runs without a quorum until they are healed.
    if (configuration.profile !== 'joining' && context.random.chance(0.8)) await electFirstLeader(context)
    if (configuration.profile === 'flapping') await flap(context, configuration)
    else await injectFaults(context, configuration)
    await recover(context, !hasLiar && !configuration.losesMajority)
  }
  if (hasLiar) await copyDirectory(context)
  if (configuration.losesMajority) await loseMajority(context)
  if (configuration.losesMajority && context.random.chance(0.5)) await loseAllListed(context)
  await cluster.application.afterRun?.()
  if (configuration.losesMajority && context.random.chance(0.25)) await wipeWithPrefix(context)
  if (configuration.losesMajority && context.random.chance(0.5)) await wipeBesideStaleVoter(context)
  const transferEvents = application === registers && !hasLiar ? await checkTransfers(context) : 0
  cluster.reach.elections = cluster.safety.elections
  const report = reportOf(seed, configuration.profile, cluster)
  return { ...report, events: report.events + transferEvents }
}

/** The report of a run that has ended. */
export function reportOf(seed: number, profile: Profile, cluster: Cluster): ScenarioReport {
  return {
    seed,
    profile,
    voters: cluster.options.voters,
    observers: cluster.options.observers,
    virtualMs: cluster.time.nowMs,
    events: cluster.monitor.events.events,
    traceHash: cluster.monitor.events.hash,
    reach: cluster.reach,
  }
}

async function electFirstLeader({ cluster, electionTimeoutMs }: FaultContext): Promise<void> {
  const { network, monitor } = cluster
  const [{ faults }, { listener }] = [network, monitor]
  network.faults = messageFaults({ minDelayMs: faults.minDelayMs, maxDelayMs: faults.maxDelayMs })
  monitor.listener = undefined
  await cluster.run(20 * electionTimeoutMs, () => cluster.leader !== undefined)
  network.faults = faults
  monitor.listener = listener
}

async function injectFaults(context: FaultContext, configuration: SwarmConfiguration): Promise<void> {
  const { cluster, random } = context
  const { profile, steps, stepMs, faultRate, faults, maxWrites, maxEvents = Infinity } = configuration
  if (profile === 'joining') await beginWithoutSome(context)
  const clients = [1, 2, 3].map(() => cluster.application.openClient(random))
  for (let step = 0; step < steps && cluster.monitor.events.events < maxEvents; step += 1) {
    if (configuration.until?.(cluster.reach) === true) return
    writeSome(cluster, random, maxWrites)
    for (const client of clients) if (random.chance(0.5)) client.step()
    if (random.chance(0.5)) random.pick(cluster.nodes).read()
    if (random.chance(0.3)) readFromLeaders(cluster)
    if (random.chance(faultRate)) faultActions[random.pick(faults)](context)
    await cluster.run(random() * 2 * stepMs)
  }
}
