import type { NodeId } from '@quorate/raft'
import type { StoreProblem, StoreStatus } from '@quorate/store'
import { check } from '../checks/violation.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from '../faults/fault-context.ts'
import { isWholeVoter } from '../faults/membership.ts'

/** Milliseconds in which the slowest clock passes each bound of a problem, and a check follows. */
const waitMs = { outage: 20_000, stall: 45_000, long: 165_000 }

/** What a damaged disk may cause on its node. */
const ofDamage = new Set([
  'STORE_CONSUMER_STALLED',
  'STORE_LOG_DAMAGED',
  'STORE_INDEX_FAILED',
  'STORE_INDEX_PENDING',
  'STORE_PROJECTION_STALLED',
])

/** Compares the status of each store with the faults that are in place: each is reported, and nothing else is. */
export async function checkSignals({ cluster, electionTimeoutMs }: FaultContext): Promise<void> {
  const { application, nodes, reach } = cluster
  if (application.outlastsFaults !== true || nodes.every((node) => !node.process?.service.status)) return
  // With short timeouts, minutes would take most of the run's events.
  const isLong = electionTimeoutMs >= 1_000 || cluster.options.seed % 4 === 0
  const leader = cluster.leader
  if (isLong) await cluster.run(waitMs.long - waitMs.stall)
  // A node that applies nothing still advances when it loads a snapshot.
  const earlier = new Map(isLong ? nodes.map((node) => [node, node.appliedOffset]) : [])
  if (isLong) await cluster.run(waitMs.stall - waitMs.outage)
  // The bound of an outage starts when the voter goes away, and again with each epoch, even if the same node leads it.
  const epoch = cluster.leader?.status?.epoch
  const wereAway = awayVoters(cluster)
  const wereLasting = lastingProblems(cluster)
  await cluster.run(waitMs.outage)
  let statuses = await statusesOf(cluster)
  // Repeated trouble stays a problem for 15 checks after its last lapse, which a short run may not have waited for.
  if (!isLong && [...statuses].some(([node, status]) => hasPastLapses(cluster, node, status))) {
    await cluster.run(waitMs.outage)
    statuses = await statusesOf(cluster)
  }
  if (leader === undefined || cluster.leader !== leader || leader.status?.epoch !== epoch) return
  const absent = awayVoters(cluster).filter((id) => wereAway.includes(id))
  const lasting = lastingProblems(cluster).filter((code) => wereLasting.includes(code))
  reach.signalsChecked += 1
  reach.healthyClusters += Number(nodes.every((node) => !node.isImpaired))
  for (const [node, status] of statuses) {
    reach.problemsReported += status.problems.length
    if (node.isImpaired) checkImpaired(cluster, node, status, earlier.get(node) === node.appliedOffset)
    else {
      checkHealthy(cluster, node, status, absent.length)
      checkLasting(node, status, lasting)
    }
  }
  const away = statuses.get(leader)?.problems.filter(({ code }) => code === 'STORE_VOTER_AWAY')
  // The fetches of a voter that only cannot receive still arrive. That voter reports its trouble itself.
  const stillSends = (id: number): boolean =>
    nodes.some((node) => node.id === id && node.isUp && cluster.network.isOneWay(id, leader.id))
  for (const id of away === undefined ? [] : absent)
    check(
      stillSends(id) || away!.some(({ details }) => details['nodeId'] === id),
      'stalled work is reported',
      () => `leader ${leader.id} does not report that voter ${id} is away`,
    )
}

async function statusesOf(cluster: Cluster): Promise<Map<SimulatedNode, StoreStatus>> {
  const statuses = new Map<SimulatedNode, StoreStatus>()
  const asked = cluster.nodes.filter((node) => {
    const status = node.isStopped ? undefined : node.process?.service.status?.()
    void status?.then((known) => statuses.set(node, known))
    return status !== undefined
  })
  const silent = (): SimulatedNode | undefined => asked.find((node) => node.isUp && !statuses.has(node))
  await cluster.run(1_500, () => silent() === undefined)
  check(silent() === undefined, 'stalled work is reported', () => `node ${silent()?.id} gives no status`)
  return statuses
}

function checkHealthy(
  cluster: Cluster,
  node: SimulatedNode,
  status: StoreStatus,
  absentVoters: number,
): void {
  const unfounded = status.problems.find((problem) => !hasCause(cluster, node, problem))
  check(
    unfounded === undefined,
    'a problem has a cause',
    () => `node ${node.id} reports ${unfounded?.code}: ${unfounded?.message}`,
  )
  check(
    status.ready || status.problems.length > 0,
    'stalled work is reported',
    () => `node ${node.id} is not ready, and has no problem`,
  )
  const voters = cluster.safety.committed.voters
  const present = voters.length - absentVoters
  check(
    status.spareVoters! <= Math.max(0, present - Math.floor(voters.length / 2) - 1),
    'stalled work is reported',
    () => `node ${node.id} counts ${status.spareVoters} spare voters, and ${present} of ${voters.length} run`,
  )
}

function hasPastLapses(cluster: Cluster, node: SimulatedNode, { problems }: StoreStatus): boolean {
  const patterns = problems.filter(({ code }) => /VOTER_AWAY|FLAPPING|DISK_STALLED|LOOP_BLOCKED/.test(code))
  return !node.isImpaired && patterns.some((problem) => !hasCause(cluster, node, problem))
}

function lastingProblems({ leader }: Cluster): readonly string[] {
  return leader?.process?.service.lastingProblems?.() ?? []
}

function checkLasting(node: SimulatedNode, { problems }: StoreStatus, codes: readonly string[]): void {
  const unlisted = codes.find((code) => problems.every((problem) => problem.code !== code))
  check(unlisted === undefined, 'stalled work is reported', () => `node ${node.id} does not list ${unlisted}`)
}

function checkImpaired(cluster: Cluster, node: SimulatedNode, status: StoreStatus, isIdle: boolean): void {
  const isCutOff = !cluster.network.connects(node.id, cluster.leader!.id)
  const isStale = node.lastingFault === 'stuck' && node.appliedOffset < (node.status?.highWatermark ?? 0)
  check(
    !(isCutOff || (isStale && isIdle)) || (!status.ready && status.problems.length > 0),
    'stalled work is reported',
    () =>
      `node ${node.id} is ${node.lastingFault ?? 'cut off'}; ready: ${status.ready}, problems: ${status.problems.length}`,
  )
}

function hasCause(cluster: Cluster, node: SimulatedNode, { code, details }: StoreProblem): boolean {
  const isFaulty = (id: unknown): boolean =>
    isAway(cluster, id) || cluster.nodes.some((other) => other.id === id && other.isImpaired)
  if (node.process?.service.explains?.(code) === true) return true
  if (lastingProblems(cluster).includes(code)) return true
  if (code === 'STORE_VOTER_AWAY' || code === 'STORE_NODE_BEHIND') return isFaulty(details['nodeId'])
  // These need every member.
  if (code === 'STORE_PURGE_INCOMPLETE' || code === 'STORE_UPGRADE_PENDING')
    return cluster.nodes.some((other) => isFaulty(other.id) || other.disk.hasDamage)
  if (code === 'STORE_LOG_DAMAGED' && node.disk.hasFailedRead) return true
  return ofDamage.has(code) && (node.disk.hasDamage || node.disk.snapshots.hasDamage)
}

/** None while there is no leader. */
function awayVoters(cluster: Cluster): NodeId[] {
  return cluster.leader === undefined ? [] : cluster.voterIds.filter((id) => isAway(cluster, id))
}

/** Whether `id` is a voter that cannot fetch from the leader with the disk that it is known by. */
function isAway({ nodes, safety, network, leader }: Cluster, id: unknown): boolean {
  const { voters } = safety.committed
  const node = nodes.find((each) => each.id === id)
  if (node === undefined || node === leader || voters.every((voter) => voter.id !== id)) return false
  const isLost = !node.isDamaged && !isWholeVoter(voters, node)
  return !node.isUp || node.isStopped || isLost || !network.connects(node.id, leader!.id)
}
