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
 * logs. The survivor keeps running, starts with them, or returns much later.
 *
 * This ends a run: records that only the lost disks had are gone.
 */
export async function loseMajority(
  { cluster, random, electionTimeoutMs }: FaultContext,
  forcedAbsence?: (typeof absences)[number],
): Promise<void> {
  const { monitor, time, firstVoters } = cluster
  const voters = cluster.nodes.filter(({ id }) => firstVoters.some((voter) => voter.id === id))
  const withLog = voters.filter((node) => node.isUp && node.disk.durable.endOffset > 0)
  if (voters.length === 1 || withLog.length === 0) return
  const survivor = random.pick(withLog)
  const absence = forcedAbsence ?? random.pick(absences)
  const network = random.pick(networks)
  cluster.traceFault(
    survivor.id,
    `the only bootstrap voter that keeps its disk, absence: ${absence}, network: ${network}`,
  )
  monitor.endChecks()
  // The bounds below leave no time for slow transfers.
  for (const { id } of cluster.nodes) cluster.network.links?.throttle(id, 1e6)
  monitor.reach.majoritiesLost += 1
  const checkSurvivor = watchSurvivor(cluster, survivor)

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
  check(
    !(await cluster.run(40 * electionTimeoutMs, () => empty.some(leads))),
    'no second quorum is bootstrapped while a log exists',
    () => `node ${empty.find(leads)?.id} leads, and node ${survivor.id} has a log`,
  )
  await cluster.run(40 * electionTimeoutMs)
  checkSurvivor()
}

/**
 * All bootstrap voters lose their disks, which equals a first start. A node that was added later must keep its log, and not follow their
 * new quorum. This ends a run too.
 */
export async function loseAllListed({ cluster, electionTimeoutMs }: FaultContext): Promise<void> {
  const listed = cluster.nodes.filter(({ id }) => cluster.firstVoters.some((voter) => voter.id === id))
  const survivor = cluster.nodes.find((node) => !listed.includes(node) && node.status?.quorumId !== undefined)
  if (survivor === undefined) return
  cluster.monitor.endChecks()
  // It would otherwise keep a quorum of added voters running.
  for (const node of cluster.nodes) if (node !== survivor) node.kill()
  const checkSurvivor = watchSurvivor(cluster, survivor)
  for (const node of listed) {
    node.replaceDisk({ joins: false })
    node.staysDown = false
  }
  for (const node of listed) await node.start()
  await cluster.run(40 * electionTimeoutMs)
  if (listed.some((node) => node.isLeader)) cluster.reach.secondQuorums += 1
  checkSurvivor()
}

/** @returns a check that `survivor` still has its present log, and that no node follows another quorum */
function watchSurvivor({ nodes }: Cluster, survivor: SimulatedNode): () => void {
  const { endOffset, chain } = survivor.disk.durable
  return () => {
    check(
      survivor.disk.durable.chainAt(endOffset) === chain,
      'a log outlives the quorum that lost its disks',
      () => `node ${survivor.id} had a log that ended at ${endOffset}`,
    )
    for (const node of nodes) {
      const leader = nodes.find(({ id }) => id === node.status?.leaderId)
      check(
        isSameQuorum(node.status?.quorumId, leader?.status?.quorumId),
        'a node follows no leader of another quorum',
        () => `node ${node.id} follows node ${leader?.id}`,
      )
    }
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
