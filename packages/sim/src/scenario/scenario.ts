import { seededRandom } from '@quorate/base/testing'
import { check } from '../checks/violation.ts'
import type { ApplicationFactory } from '../cluster/application.ts'
import { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import { readFromLeaders, writeSome } from '../cluster/workload.ts'
import { faultActions } from '../faults/actions.ts'
import { copyDirectory } from '../faults/copied-directory.ts'
import { liar } from '../faults/liar.ts'
import { crashAfterSending } from '../faults/crash-after-sending.ts'
import type { FaultContext } from '../faults/fault-context.ts'
import { flap } from '../faults/flapping.ts'
import { beginWithoutSome } from '../faults/joining-halfway.ts'
import {
  canElect,
  canFindQuorum,
  hasMajority,
  isWholeVoter,
  votersInLogs,
  votersInPlay,
} from '../faults/membership.ts'
import { loseMajority } from '../faults/lost-majority.ts'
import { messageFaults } from '../faults/message-faults.ts'
import type { Reach } from '../reach.ts'
import { registers } from '../registers/registers.ts'
import type { Profile } from './profiles.ts'
import { type SwarmConfiguration, swarm } from './swarm.ts'

/** What a run was, for the reader of a failure and for counting what was reached. */
export interface ScenarioReport {
  readonly seed: number
  readonly profile: Profile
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
  /** Derives the configuration from a seed, which may name another application. @default swarm */
  readonly configure?: (seed: number) => SwarmConfiguration & Pick<ScenarioOptions, 'application'>
}

/**
 * Runs the cluster that `seed` decides: first anything may fail, then a random majority is repaired and must make progress,
 * while all others stay down.
 *
 * @throws Violation, where a rule is broken
 */
export async function runScenario(
  seed: number,
  { configure = swarm, ...options }: ScenarioOptions = {},
): Promise<ScenarioReport> {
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
    if (configuration.profile === 'flapping') await flap(context, configuration)
    else await injectFaults(context, configuration)
    await recover(context)
  }
  if (hasLiar) await copyDirectory(context)
  if (configuration.losesMajority) await loseMajority(context)
  cluster.reach.elections = cluster.safety.elections
  return {
    seed,
    profile: configuration.profile,
    voters: configuration.cluster.voters,
    observers: configuration.cluster.observers,
    virtualMs: cluster.time.nowMs,
    events: cluster.monitor.events.events,
    traceHash: cluster.monitor.events.hash,
    reach: cluster.reach,
  }
}

async function injectFaults(context: FaultContext, configuration: SwarmConfiguration): Promise<void> {
  const { cluster, random } = context
  const { profile, steps, stepMs, faultRate, faults, maxWrites } = configuration
  if (profile === 'joining') await beginWithoutSome(context)
  const clients = [1, 2, 3].map(() => cluster.application.openClient(random))
  for (let step = 0; step < steps; step += 1) {
    writeSome(cluster, random, maxWrites)
    for (const client of clients) if (random.chance(0.5)) client.step()
    if (random.chance(0.5)) random.pick(cluster.nodes).read()
    if (random.chance(0.3)) readFromLeaders(cluster)
    if (random.chance(faultRate)) faultActions[random.pick(faults)](context)
    await cluster.run(random() * 2 * stepMs)
  }
}

/** Repairs a random majority of voters with intact disks, which must make progress. All other nodes stay down. */
async function recover(context: FaultContext): Promise<void> {
  const { cluster, electionTimeoutMs } = context
  const { reach, network, nodes } = cluster
  cluster.traceFault(0, 'healing')
  cluster.monitor.listener = undefined
  cluster.application.heal?.()
  const survivors = chooseSurvivors(context)
  if (network.tampering !== undefined) dropObserversAhead(cluster, survivors)
  network.tampering = undefined
  for (const node of nodes) {
    if (survivors.has(node)) continue
    node.kill(true)
    node.staysDown = true
  }
  if (survivors.size < nodes.length) reach.deadMinorities += 1
  network.heal()
  network.faults = messageFaults({ minDelayMs: 0.1, maxDelayMs: 2 })
  // First let the graceful restarts, slow disks, pauses and firewalls in progress end.
  await cluster.run(30 * electionTimeoutMs + 1_000)
  network.heal()
  for (const node of survivors) {
    node.speed = { minSyncMs: 0.05, maxSyncMs: 1 }
    node.resume()
    await node.start()
  }
  await makeProgress(cluster, [...survivors], electionTimeoutMs)
}

/** A random majority of every set of voters that may be in effect, and some observers. */
function chooseSurvivors({ cluster, random }: FaultContext): Set<SimulatedNode> {
  const sets = votersInPlay(cluster)
  const survivors = new Set<SimulatedNode>()
  const extraRate = random()
  for (const node of random.shuffled(cluster.nodes)) {
    const isEnough = sets.every((voters) => hasMajority(voters, survivors)) && canElect(survivors)
    const isVoter = sets.some((voters) => isWholeVoter(voters, node))
    if (isVoter && (!isEnough || random.chance(extraRate))) survivors.add(node)
  }
  for (const node of cluster.nodes) {
    const isObserver = !node.isDamaged && canFindQuorum(cluster, node, survivors)
    if (isObserver && random.chance(0.5)) survivors.add(node)
  }
  // A pending voter that knows no node which could promote it never becomes one.
  const inEffect = votersInLogs(cluster)
  for (const node of survivors) {
    const isVoter = inEffect.some((voters) => isWholeVoter(voters, node))
    if (!isVoter && !canFindQuorum(cluster, node, survivors)) survivors.delete(node)
  }
  return survivors
}

/**
 * A voter can pass a false epoch on to an observer. If that voter stays down, the observer waits until the quorum reaches the
 * epoch, which is a documented limit.
 */
function dropObserversAhead(cluster: Cluster, survivors: Set<SimulatedNode>): void {
  const epochOf = (node: SimulatedNode): number => node.status?.epoch ?? node.disk.hardState?.epoch ?? 0
  const voters = [...survivors].filter((node) => isWholeVoter(cluster.firstVoters, node))
  const highest = Math.max(...voters.map(epochOf))
  for (const node of survivors) if (!voters.includes(node) && epochOf(node) > highest) survivors.delete(node)
}

/** How often, within the time they have, survivors that stopped are started again. */
const limitParts = 200

/** Milliseconds in which a node that may fetch one record at a time gets another one. */
const catchUpMs = 10

/** How much the time counts in which a snapshot is in transfer, or the application copies. A chunk may have as few as 20 bytes. */
const transferWeight = 0.25

async function makeProgress(
  cluster: Cluster,
  survivors: readonly SimulatedNode[],
  electionTimeoutMs: number,
): Promise<void> {
  const limitMs = 100 * electionTimeoutMs + 5_000 + catchUpMs * cluster.safety.committed.endOffset
  const isAgreed = (): boolean => {
    // Uncommitted records of earlier leaders may fill this leader's buffer. It accepts writes once they are committed.
    const { highWatermark, endOffset } = cluster.leader?.status ?? {}
    if (highWatermark === undefined || highWatermark !== endOffset) return false
    const leaders = new Set(survivors.map((node) => node.status?.leaderId))
    const end = cluster.safety.committed.endOffset
    const hasAll = (node: SimulatedNode): boolean => node.appliedOffset === end
    return leaders.size === 1 && !leaders.has(undefined) && survivors.every(hasAll)
  }
  const expect = async (isReached: () => boolean, what: () => string): Promise<void> => {
    let isInTime = false
    for (let part = 0; part < limitParts && !isInTime;) {
      const { chunkRequests } = cluster.monitor
      // A full disk or a misdirected read may show only now. A node that stopped for it is restarted once more.
      for (const node of survivors) if (!node.isUp) await node.start()
      isInTime = await cluster.run(limitMs / limitParts, isReached)
      const isCopying = cluster.monitor.chunkRequests > chunkRequests || cluster.application.isCopying?.()
      part += isCopying === true ? transferWeight : 1
    }
    check(isInTime, 'a healed majority makes progress', what)
  }
  await expect(isAgreed, () => 'the cluster does not form')
  const before = cluster.reach.proposalsAcknowledged
  await expect(
    () => {
      if (cluster.reach.proposalsAcknowledged > before) return true
      // A leader may refuse a write or stop because of it; the client then retries.
      if (survivors.every((node) => node.openWrites === 0)) cluster.leader?.write(0)
      return false
    },
    () => 'the cluster accepts no writes',
  )
  const missing = (): string | undefined => cluster.application.missing?.()
  await expect(
    () => missing() === undefined,
    () => `the cluster does not converge: ${missing()}`,
  )
  await expect(isAgreed, () => 'the cluster does not stay converged')
  const waiting = survivors.find((node) => node.openWrites > 0)
  check(
    waiting === undefined,
    'every proposal has an outcome',
    () => `node ${waiting?.id} has not reported the outcome of ${waiting?.openWrites}`,
  )
}
