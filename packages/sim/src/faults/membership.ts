import type { NodeId, Voter } from '@quorate/raft'
import type { ExpectedLog } from '../checks/expected-log.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from './fault-context.ts'
import { changeVoters } from './operators.ts'

/** Every voter set that is or may come into effect: the committed one, later ones in any log, and requested ones. */
export function votersInPlay(cluster: Cluster): (readonly Voter[])[] {
  return [
    ...votersInLogs(cluster),
    ...cluster.nodes.flatMap((node) => [...(node.process?.plannedVoters ?? [])]),
  ]
}

/** Every set of voters that may be in effect: the committed one, and later ones in any log. */
export function votersInLogs(cluster: Cluster): (readonly Voter[])[] {
  const { committed } = cluster.safety
  const logs = cluster.nodes.map((node) => logOf(node))
  const later = logs.filter(({ votersEnd }) => votersEnd > committed.votersEnd)
  return [committed.voters, ...later.map(({ voters }) => voters)]
}

/** What is in the log of `node`, or will be when it is started. */
export function logOf(node: SimulatedNode): ExpectedLog {
  return node.isUp ? node.disk.appended : node.disk.durable
}

/** Whether a majority of `voters` has the disk it is known by, undamaged, and is among `nodes`. */
export function hasMajority(voters: readonly Voter[], nodes: Iterable<SimulatedNode>): boolean {
  const whole = [...nodes].filter((node) => isWholeVoter(voters, node))
  return whole.length * 2 > voters.length
}

/** Whether `node` is among `voters` and still has everything that it acknowledged. */
export function isWholeVoter(voters: readonly Voter[], node: SimulatedNode): boolean {
  const voter = voters.find(({ id }) => id === node.id)
  if (voter === undefined || node.isDamaged) return false
  return voter.directoryId === undefined ? !node.hasNewDisk : voter.directoryId === node.directoryId
}

/** Whether the quorum can do without what is on the disk of `node`. */
export function isExpendable(cluster: Cluster, node: SimulatedNode): boolean {
  const others = cluster.nodes.filter((other) => other !== node)
  return votersInPlay(cluster).every((voters) => hasMajority(voters, others)) && canElect(others)
}

/**
 * Whether one of `nodes` has a log with which the others would elect it.
 *
 * A majority of every voter set is not enough. The only up-to-date voter may have an uncommitted set in its log that includes
 * an observer which is further ahead. That observer refuses its vote, and starts no election because it does not know the set.
 */
export function canElect(nodes: Iterable<SimulatedNode>): boolean {
  const all = [...nodes]
  return all.some((candidate) => {
    const log = logOf(candidate)
    const granting = all.filter((node) => isWholeVoter(log.voters, node) && !isAhead(logOf(node), log))
    if (!granting.includes(candidate)) return false
    if (granting.length === log.voters.length) return true
    // The first election needs every voter, and so does one that depends on a voter whose directory is unknown.
    const named = granting.filter((node) => node === candidate || isNamed(log.voters, node))
    return log.votersEnd > 0 && hasMajority(log.voters, named)
  })
}

/** Whether `voters` lacks the id of `node`, or has a directory for it. */
function isNamed(voters: readonly Voter[], node: SimulatedNode): boolean {
  return voters.every(({ id, directoryId }) => id !== node.id || directoryId !== undefined)
}

function isAhead(log: ExpectedLog, other: ExpectedLog): boolean {
  if (log.lastEpoch !== other.lastEpoch) return log.lastEpoch > other.lastEpoch
  return log.endOffset > other.endOffset
}

/** The leader is asked to make one of the other nodes a voter. */
export function addVoter({ cluster, random, electionTimeoutMs }: FaultContext): void {
  const { leader } = cluster
  const voters = leader?.status?.voters ?? []
  const observers = cluster.nodes.filter(
    (node) => node.isUp && !node.isDamaged && !voters.some(({ id }) => id === node.id),
  )
  if (leader === undefined || observers.length === 0) return
  const { id, directoryId } = random.pick(observers)
  const added = { id, directoryId }
  const planned = [...voters, added]
  if (!hasMajority(planned, cluster.nodes)) return
  const timeoutMs = random.between(1, 10) * electionTimeoutMs
  changeVoters(cluster, { kind: 'add', voter: added, planned, timeoutMs })
}

/** The leader is asked to remove a voter: one whose disk is gone, if there is one, or any. */
export function removeVoter(context: FaultContext): void {
  const { cluster, random } = context
  const voters = cluster.leader?.status?.voters ?? []
  const gone = voters.filter((voter) => cluster.nodes.every((node) => !isWholeVoter([voter], node)))
  if (voters.length > 1)
    remove(context, random.pick(gone.length > 0 && random.chance(0.8) ? gone : voters).id)
}

/** The leader is asked to remove itself. */
export function removeLeader(context: FaultContext): void {
  const { leader } = context.cluster
  if (leader !== undefined) remove(context, leader.id)
}

function remove({ cluster, random, electionTimeoutMs }: FaultContext, id: NodeId): void {
  const { leader } = cluster
  const voters = leader?.status?.voters ?? []
  const removed = voters.find((voter) => voter.id === id)
  if (removed?.directoryId === undefined) return
  const planned = voters.filter((voter) => voter !== removed)
  if (!hasMajority(planned, cluster.nodes)) return
  const voter = { id, directoryId: removed.directoryId }
  const timeoutMs = random.between(1, 10) * electionTimeoutMs
  changeVoters(cluster, { kind: 'remove', voter, planned, timeoutMs })
}

/** Asks an isolated leader to change the voters, so that only its own log may have the record. */
export function changeCutOff(context: FaultContext): void {
  const { cluster, random } = context
  const { leader } = cluster
  if (leader === undefined) return
  cluster.traceFault(leader.id, 'partitioned during a voter change')
  for (const { id } of cluster.nodes) {
    if (id === leader.id) continue
    cluster.network.block(leader.id, id)
    cluster.network.block(id, leader.id)
  }
  if (random.chance(0.5)) addVoter(context)
  else removeVoter(context)
}

/** Whether the disk of `node` may be lost permanently: every voter set keeps a majority without it. */
export function isReplaceable(cluster: Cluster, node: SimulatedNode): boolean {
  return votersInPlay(cluster).every((voters) => isNamed(voters, node)) && isExpendable(cluster, node)
}

/** A disk is lost permanently, and the node returns with an empty one. */
export function replaceDisk({ cluster, random, electionTimeoutMs }: FaultContext): void {
  const node = random.pick(cluster.nodes)
  if (!isReplaceable(cluster, node)) return
  node.replaceDisk()
  cluster.time.setTimer(random() * 3 * electionTimeoutMs, () => void node.start())
}

/**
 * A disk is lost permanently, and its node restarts with its bootstrap configuration. Another first voter must keep a log, because
 * all of them on empty disks are a first start.
 */
export function formatVoter({ cluster, random, electionTimeoutMs }: FaultContext): void {
  const node = random.pick(cluster.nodes.filter(({ id }) => cluster.voterIds.includes(id)))
  const first = cluster.nodes.filter(({ id }) => cluster.firstVoters.some((voter) => voter.id === id))
  const keepsLog = first.some((other) => other !== node && other.disk.durable.endOffset > 0)
  if (!keepsLog || !isReplaceable(cluster, node)) return
  cluster.reach.votersFormatted += 1
  node.replaceDisk({ joins: false })
  cluster.time.setTimer(random() * 3 * electionTimeoutMs, () => void node.start())
}

/**
 * Whether a node knows a peer through which it can find a later leader. One that does not stays isolated, which is not a
 * violation.
 */
export function canFindQuorum(
  cluster: Cluster,
  node: SimulatedNode,
  alive: ReadonlySet<SimulatedNode>,
): boolean {
  const log = logOf(node)
  // Only it considers itself a voter. It contacts the nodes that it knows, and they may all be gone.
  if (isWholeVoter(log.voters, node)) return false
  const known = new Set([...log.voters, ...cluster.firstVoters].map(({ id }) => id))
  return [...alive].some((other) => other !== node && known.has(other.id))
}
