/** The topics whose keys are routed by the number of partitions. Growing one moves no data, and cannot be undone. */
import { type Failure, failure } from '../../failure.ts'
import type { Cluster } from '../../state/cluster.ts'
import { confirmsIsr } from '../../state/isr-confirmation.ts'

const coordinatorTopics: ReadonlySet<string> = new Set(['__consumer_offsets', '__transaction_state'])

/**
 * Why a topic must not grow; `undefined` if it may.
 *
 * @param hasAssignments - the caller places the new partitions itself, and so declares that it does not route by their number
 */
export function refusalOfGrowth(
  tx: Cluster,
  { name, topicId }: { readonly name: string; readonly topicId: string },
  hasAssignments: boolean,
): Failure | undefined {
  if (coordinatorTopics.has(name))
    return failure(
      'INVALID_REQUEST',
      `topic ${name} cannot grow: the coordinators would lose their state; to spread their load, reassign its partitions`,
    )
  if (hasAssignments || !hasShards(tx, topicId)) return undefined
  return failure(
    'INVALID_PARTITIONS',
    `topic ${name} has shards, and growing it would hide the keys that are routed by their number; create a larger topic and copy the data, or call createPartitions with assignments if no key is routed that way`,
  )
}

/** Whether a topic has a replica on a shard server, which is a broker with `isCaughtUp`. */
function hasShards({ brokers, partitions }: Cluster, topicId: string): boolean {
  if (!Array.from(brokers).some(confirmsIsr)) return false
  let hasOtherBroker = false
  for (const { replicas } of partitions.rows.of(topicId))
    for (const id of replicas) {
      const broker = brokers.get(id)
      if (broker === undefined) continue
      if (confirmsIsr(broker)) return true
      hasOtherBroker = true
    }
  // The metadata does not say what an unregistered broker was, and a shard server can return with its data.
  return !hasOtherBroker
}
