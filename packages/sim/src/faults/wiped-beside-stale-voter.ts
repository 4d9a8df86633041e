import { check } from '../checks/violation.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import { makeProgress } from '../scenario/recover.ts'
import type { FaultContext } from './fault-context.ts'
import { electInNewCluster } from './new-cluster.ts'

/**
 * A minority stops within a quorum's first records, and the others commit. Then all stop, and a follower that has the commits loses
 * its disk. It restarts with its bootstrap configuration beside that minority, so together they are a majority that lacks the commits.
 * They must wait, and the quorum must continue without an operator when the other voters return.
 */
export async function wipeBesideStaleVoter(context: FaultContext): Promise<void> {
  const { random } = context
  const omitsDirectories = random.chance(0.3)
  const { cluster, leader } = await electInNewCluster(context, { omitsDirectories })
  const followers = random.shuffled(cluster.nodes.filter((node) => node !== leader))
  const [stale, [wiped]] = [followers.slice(0, followers.length / 2), followers.slice(followers.length / 2)]
  const endOffset = random.upTo(3)
  const hasStopped = (node: SimulatedNode): boolean => {
    if (node.disk.durable.endOffset >= endOffset) node.kill()
    return !node.isUp
  }
  await cluster.run(2_000, () => stale.filter(hasStopped).length === stale.length)
  for (let count = 0; count < 5; count += 1) leader.write(1)
  await cluster.run(1_000)
  for (const node of cluster.nodes) node.kill()

  wiped!.replaceDisk({ joins: false })
  for (const node of [wiped!, ...stale]) await node.start()
  context.cluster.reach.wipedBesideStaleVoter += 1
  check(
    !(await cluster.run(random.between(2_000, 25_000), () => cluster.leader !== undefined)),
    'no second quorum is bootstrapped while a log exists',
    () => `node ${cluster.leader?.id} leads with the vote of node ${wiped!.id}, which has lost its disk`,
  )

  for (const node of cluster.nodes) await node.start()
  // A voter that never fetched is known by id alone, and only a recovery tells it from another lost disk.
  const isKnown = ({ id }: SimulatedNode): boolean =>
    leader.disk.durable.voters.some((voter) => voter.id === id && voter.directoryId !== undefined)
  if (!omitsDirectories || stale.every(isKnown)) await makeProgress(cluster, cluster.nodes, 1_000)
}
