import { check } from '../checks/violation.ts'
import type { LastingFault } from '../cluster/application.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import { synchronizeClocks } from '../faults/clocks.ts'
import type { FaultContext } from '../faults/fault-context.ts'
import { impair, keepImpaired, shutDownImpaired, silenceConnections } from '../faults/lasting-faults.ts'
import {
  canElect,
  canFindQuorum,
  hasMajority,
  isWholeVoter,
  votersInLogs,
  votersInPlay,
} from '../faults/membership.ts'
import { messageFaults } from '../faults/message-faults.ts'
import { checkDiagnosis } from './diagnosis.ts'
import { checkSignals } from './signals.ts'

/**
 * Repairs a random majority of voters with intact disks, which must make progress. Every other node keeps a fault for good.
 *
 * @param endsRun - whether no later part of the run needs that majority
 */
export async function recover(context: FaultContext, endsRun = false): Promise<void> {
  const { cluster, electionTimeoutMs } = context
  const { reach, network, nodes } = cluster
  cluster.traceFault(0, 'healing')
  cluster.monitor.listener = undefined
  cluster.application.heal?.()
  // A store reports clocks that differ.
  if (cluster.application.outlastsFaults === true) synchronizeClocks(cluster)
  const survivors = chooseSurvivors(context)
  if (network.tampering !== undefined) dropObserversAhead(cluster, survivors)
  network.tampering = undefined
  impair(
    context,
    nodes.filter((node) => !survivors.has(node)),
  )
  if (survivors.size < nodes.length) reach.deadMinorities += 1
  network.heal()
  keepImpaired(context)
  network.faults = messageFaults({ minDelayMs: 0.1, maxDelayMs: 2 })
  // First let the graceful restarts, slow disks, pauses and firewalls in progress end.
  await cluster.run(30 * electionTimeoutMs + 1_000)
  network.heal()
  keepImpaired(context)
  for (const node of survivors) {
    node.speed = { minSyncMs: 0.05, maxSyncMs: 1 }
    node.resume()
    await node.start()
  }
  await silenceConnections(context)
  await makeProgress(cluster, [...survivors], electionTimeoutMs)
  await checkSignals(context)
  if (endsRun) await checkDiagnosis(context)
  shutDownImpaired(context)
}

/** A random majority of every set of voters that may be in effect, and some observers. */
function chooseSurvivors({ cluster, random }: FaultContext): Set<SimulatedNode> {
  const sets = votersInPlay(cluster)
  const survivors = new Set<SimulatedNode>()
  const extraRate = Math.min(1, 1.25 * random())
  for (const node of random.shuffled(cluster.nodes)) {
    const isEnough = sets.every((voters) => hasMajority(voters, survivors)) && canElect(survivors)
    const isVoter = sets.some((voters) => isWholeVoter(voters, node))
    if (isVoter && (!isEnough || random.chance(extraRate))) survivors.add(node)
  }
  for (const node of cluster.nodes) {
    const isObserver = !node.isDamaged && canFindQuorum(cluster, node, survivors)
    if (isObserver && random.chance(extraRate === 1 ? 1 : 0.5)) survivors.add(node)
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

/** Without a pause, a leader that refuses every write would fill the memory before the run reports it. */
const retryBackoffMs = 5

/** How much the time counts in which a snapshot is in transfer, or the application copies. A chunk may have as few as 20 bytes. */
const transferWeight = 0.25

/** The faults that a leader notices only when it has something to sync or to apply. An idle leader rightly stays. */
const faultsOfWrites: ReadonlySet<LastingFault | undefined> = new Set(['slow', 'stuck'])

/** Milliseconds in which one link carries the whole log and two snapshots to every other node. */
function transferMs({ network, nodes, monitor }: Cluster): number {
  const snapshotBytes = Math.max(...nodes.map(({ disk }) => disk.snapshots.latest?.bytes ?? 0))
  return network.links?.crossingMs((nodes.length - 1) * (monitor.appendedBytes + 2 * snapshotBytes)) ?? 0
}

/**
 * Runs until `survivors` agree on a leader that works, commit a write and converge.
 *
 * @throws Violation if one of these takes too long
 */
export async function makeProgress(
  cluster: Cluster,
  survivors: readonly SimulatedNode[],
  electionTimeoutMs: number,
): Promise<void> {
  // A leader that keeps a majority stays, although a link to one of the survivors is blocked. That survivor must report it.
  const connected = (): SimulatedNode[] => survivors.filter((node) => !node.isImpaired)
  const limitMs =
    100 * electionTimeoutMs + 5_000 + catchUpMs * cluster.safety.committed.endOffset + transferMs(cluster)
  const isAgreed = (): boolean => {
    // Uncommitted records of earlier leaders may fill this leader's buffer. It accepts writes once they are committed.
    const { leader } = cluster
    const { highWatermark, endOffset } = leader?.status ?? {}
    if (leader === undefined || highWatermark === undefined || highWatermark !== endOffset) return false
    if (![undefined, 'patchy'].includes(leader.lastingFault)) {
      if (faultsOfWrites.has(leader.lastingFault) && leader.openWrites === 0) leader.write(0)
      return false
    }
    const leaders = new Set([leader, ...connected()].map((node) => node.status?.leaderId))
    const end = cluster.safety.committed.endOffset
    const hasAll = (node: SimulatedNode): boolean => node.appliedOffset === end
    return leaders.size === 1 && !leaders.has(undefined) && connected().every(hasAll)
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
  let retryMs = 0
  await expect(
    () => {
      if (cluster.reach.proposalsAcknowledged > before) return true
      // A leader may refuse a write or stop because of it; the client then retries.
      const isIdle = [cluster.leader, ...connected()].every((node) => node?.openWrites === 0)
      if (!isIdle || cluster.time.nowMs < retryMs) return false
      retryMs = cluster.time.nowMs + retryBackoffMs
      cluster.leader?.write(0)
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
  const waiting = connected().find((node) => node.openWrites > 0)
  check(
    waiting === undefined,
    'every proposal has an outcome',
    () => `node ${waiting?.id} has not reported the outcome of ${waiting?.openWrites}`,
  )
}
