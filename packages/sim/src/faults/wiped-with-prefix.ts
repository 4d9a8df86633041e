import { check } from '../checks/violation.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from './fault-context.ts'
import { electInNewCluster } from './new-cluster.ts'

/**
 * A voter starts late, so the log names it by id alone at first. It commits writes that a stale minority lacks, loses its disk, fetches
 * as much as that minority has, crashes, and restarts where it reaches only them.
 */
export async function wipeWithPrefix(context: FaultContext): Promise<void> {
  const { cluster, leader } = await electInNewCluster(context, { omitsDirectories: true })
  const followers = context.random.shuffled(cluster.nodes.filter((node) => node !== leader))
  const [late, stale] = [followers[0]!, followers.slice(followers.length / 2)]
  late.kill()
  await cluster.run(500)
  for (const node of stale) node.kill()
  const staleEnd = leader.disk.durable.endOffset
  // Every fiftieth write is large, and ends a fetch.
  for (let count = 0; count < 50; count += 1) leader.write(1)
  await late.start()
  await cluster.run(1_000)
  cluster.monitor.endChecks()

  late.replaceDisk({ joins: false })
  await late.start()
  if (!(await cluster.run(1_000, () => late.disk.durable.endOffset >= staleEnd))) return
  for (const node of cluster.nodes) node.kill()
  for (const node of [late, ...stale]) await node.start()
  if (isNamedByIdAlone(late)) context.cluster.reach.wipedWithPrefix += 1
  check(
    !(await cluster.run(5_000, () => cluster.leader !== undefined)),
    'no second quorum is bootstrapped while a log exists',
    () =>
      `node ${cluster.leader?.id} leads with a prefix of the log, after node ${late.id} has lost its disk`,
  )
}

function isNamedByIdAlone({ id, disk }: SimulatedNode): boolean {
  return disk.durable.voters.some((voter) => voter.id === id && voter.directoryId === undefined)
}
