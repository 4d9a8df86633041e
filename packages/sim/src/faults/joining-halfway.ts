import type { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from './fault-context.ts'
import { isReplaceable, logOf } from './membership.ts'

/**
 * Isolates the largest tolerable minority of bootstrap voters at the first election. As soon as a committed record names
 * a follower's disk, that disk is lost, and {@link joinHalfway} connects its node to the isolated voters.
 */
export async function beginWithoutSome(context: FaultContext): Promise<void> {
  const { cluster, random, electionTimeoutMs } = context
  await cluster.run(20 * electionTimeoutMs, () => cluster.leader !== undefined)
  keepAway(context)
  // The log must continue after its first voters record.
  cluster.leader?.write(0, 3)
  await cluster.run(20 * electionTimeoutMs, () => replaceableVoters(cluster).length > 0)
  joinHalfway(context)
  await cluster.run(random.between(2, 8) * electionTimeoutMs)
}

function keepAway({ cluster, random }: FaultContext): void {
  const { voters, leader } = cluster
  const followers = random.shuffled(voters.filter((node) => node !== leader))
  const away = followers.slice(0, Math.floor((voters.length - 1) / 2))
  for (const { id } of away) cluster.traceFault(id, 'kept away')
  part(
    cluster,
    away,
    cluster.nodes.filter((node) => !away.includes(node)),
  )
}

/**
 * A voter returns on an empty disk and rejoins. Once it has read a voters record, it is partitioned from every node with a
 * longer log. If that record names voters by id alone, it may mistake itself for its former self, without the records that its
 * lost disk acknowledged.
 */
export function joinHalfway(context: FaultContext): void {
  const { cluster, random, electionTimeoutMs } = context
  const { time } = cluster
  const replaceable = replaceableVoters(cluster)
  if (replaceable.length === 0) return
  const joining = random.pick(replaceable)
  joining.replaceDisk()
  // Before the leader resigns because of the lost disk.
  time.setTimer(random() * 0.5 * electionTimeoutMs, () => void joining.start())
  cutOffHalfway(context, joining, time.nowMs + 4 * electionTimeoutMs)
}

/** The followers whose disk may be lost, or has been; none if there is no leader. */
function replaceableVoters(cluster: Cluster): SimulatedNode[] {
  const { leader, voterIds } = cluster
  if (leader === undefined) return []
  return cluster.nodes.filter(
    (node) => node !== leader && voterIds.includes(node.id) && isReplaceable(cluster, node),
  )
}

/** Partitions `joining` from the others once it knows voters, unless `deadlineMs` passes first. */
function cutOffHalfway(context: FaultContext, joining: SimulatedNode, deadlineMs: number): void {
  const { cluster, random, electionTimeoutMs } = context
  const { network, reach, time } = cluster
  const { endOffset, votersEnd } = logOf(joining)
  if (votersEnd === 0) {
    const pauseMs = network.faults.maxDelayMs / 4
    if (time.nowMs < deadlineMs) time.setTimer(pauseMs, () => cutOffHalfway(context, joining, deadlineMs))
    return
  }
  const ahead = cluster.nodes.filter((node) => logOf(node).endOffset > endOffset)
  if (ahead.length === 0) return
  cluster.traceFault(joining.id, 'partitioned while joining')
  reach.joinsCutOff += 1
  network.heal()
  part(
    cluster,
    ahead,
    cluster.nodes.filter((node) => !ahead.includes(node)),
  )
  time.setTimer(random.between(2, 8) * electionTimeoutMs, () => network.heal())
}

/** Nothing passes between `some` and `others`, either way. */
function part({ network }: Cluster, some: readonly SimulatedNode[], others: readonly SimulatedNode[]): void {
  for (const { id } of some) {
    for (const other of others) {
      network.block(id, other.id)
      network.block(other.id, id)
    }
  }
}
