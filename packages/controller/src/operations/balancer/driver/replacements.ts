import { drains, type Replacement, replacements } from '../../../state/balancer-rows.ts'
import type { Cluster } from '../../../state/cluster.ts'
import type { BrokerRole } from '../planner/input.ts'

/** Finished replacements stay listed, so that a voter which samples the image also sees a short one. */
const maxFinished = 20

/**
 * Logs which brokers are being replaced. A replacement lasts through a pause, an outage and a failover, until the broker has no
 * replica or may keep them.
 *
 * @param held - the number of replicas on each broker that has any
 */
export function noteReplacements(
  tx: Cluster,
  roles: readonly BrokerRole[],
  held: ReadonlyMap<number, number>,
): void {
  const isDrained = (id: number): boolean => drains.get(tx, id) === true
  const staying = new Set(roles.flatMap(({ brokerId, isLeaving }) => (isLeaving ? [] : [brokerId])))
  const listed = (replacements.get(tx) ?? []).filter(
    ({ brokerId }) => tx.brokers.get(brokerId)?.fenced !== false || isDrained(brokerId),
  )
  const isListed = (id: number): boolean => listed.some(({ brokerId }) => brokerId === id)
  const begun = [...held.keys()]
    .filter((id) => !staying.has(id) && !isListed(id))
    .map((brokerId) => ({ brokerId, cause: isDrained(brokerId) ? 'drained' : 'lost' }) as const)
  const all = [...listed, ...begun].map(({ brokerId, cause }): Replacement => ({
    brokerId,
    cause,
    isDone: !held.has(brokerId),
  }))
  const next = [
    ...all.filter(({ isDone }) => isDone).slice(-maxFinished),
    ...all.filter(({ isDone }) => !isDone),
  ]
  if (next.length === 0) replacements.delete(tx)
  else replacements.set(tx, '', next)
}
