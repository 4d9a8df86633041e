import { check } from '../checks/violation.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from './fault-context.ts'

/** For how long the voter that keeps its disk is away. */
export const absences = ['none', 'short', 'long'] as const

/** A late network connects the nodes long after their start. An interrupted one connects the empty voters briefly before that. */
const networks = ['healthy', 'late', 'interrupted'] as const

/**
 * All bootstrap voters but one lose their disks together, and restart with their original configuration as a majority of empty
 * logs. The survivor keeps running, starts with them, or returns after they have stopped waiting for it.
 *
 * This ends a run: the old quorum's guarantees cannot be kept, and two quorums may coexist.
 */
export async function loseMajority(
  { cluster, random, electionTimeoutMs }: FaultContext,
  forcedAbsence?: (typeof absences)[number],
): Promise<void> {
  const { monitor, time, firstVoters } = cluster
  const voters = cluster.nodes.filter(({ id }) => firstVoters.some((voter) => voter.id === id))
  const withLog = voters.filter((node) => node.isUp)
  if (voters.length === 1 || withLog.length === 0) return
  const survivor = random.pick(withLog)
  const absence = forcedAbsence ?? random.pick(absences)
  const network = absence === 'long' ? 'healthy' : random.pick(networks)
  cluster.traceFault(
    survivor.id,
    `the only bootstrap voter that keeps its disk, absence: ${absence}, network: ${network}`,
  )
  monitor.endChecks()
  // The bounds below leave no time for slow transfers.
  for (const { id } of cluster.nodes) cluster.network.links?.throttle(id, 1e6)
  monitor.reach.majoritiesLost += 1
  const { endOffset, chain } = survivor.disk.durable

  const empty = voters.filter((node) => node !== survivor)
  for (const node of empty) {
    node.replaceDisk({ joins: false })
    node.staysDown = false
  }
  if (absence !== 'none') survivor.kill()
  if (network !== 'healthy') isolate(cluster, network === 'late' ? voters : [survivor])
  for (const node of empty) await node.start()
  const absenceMs = electionTimeoutMs * (absence === 'long' ? random.between(15, 25) : random.between(0, 5))
  time.setTimer(absenceMs, () => void survivor.start())
  if (network !== 'healthy') {
    await cluster.run(electionTimeoutMs * random.between(1, 5))
    isolate(cluster, voters)
    await cluster.run(electionTimeoutMs * random.between(12, 20))
    cluster.network.heal()
  }

  const leads = (node: SimulatedNode): boolean => node.isLeader
  const hasSecondQuorum = await cluster.run(40 * electionTimeoutMs, () => empty.some(leads))
  if (hasSecondQuorum) monitor.reach.secondQuorums += 1
  // The survivor may hit a misdirected read while it restarts. It then stops, which counts as being absent.
  check(
    !hasSecondQuorum || absence === 'long' || !survivor.isUp,
    'no second quorum is bootstrapped while a log exists',
    () => `node ${empty.find(leads)?.id} leads, and node ${survivor.id} has a log`,
  )
  await cluster.run(40 * electionTimeoutMs)
  check(
    survivor.disk.durable.chainAt(endOffset) === chain,
    'a log outlives the quorum that lost its disks',
    () => `node ${survivor.id} had a log that ended at ${endOffset}`,
  )
  for (const node of voters) {
    const leader = voters.find(({ id }) => id === node.status?.leaderId)
    check(
      isSameQuorum(node.status?.quorumId, leader?.status?.quorumId),
      'a node follows no leader of another quorum',
      () => `node ${node.id} follows node ${leader?.id}`,
    )
  }
}

function isolate({ network, nodes }: Cluster, isolated: readonly SimulatedNode[]): void {
  for (const { id } of isolated)
    for (const other of nodes) {
      network.block(id, other.id)
      network.block(other.id, id)
    }
}

/** Whether two nodes may belong to one quorum: a node that knows of nothing committed belongs to none. */
function isSameQuorum(one: string | undefined, other: string | undefined): boolean {
  return one === undefined || other === undefined || one === other
}
