import { command } from '@quorate/store/core'
import { cluster } from '../state/cluster.ts'
import { drainedBrokers } from '../state/balancer-rows.ts'
import type { ConfigsImage } from '../state/configs.ts'

/** Returns the cluster id, the brokers and controllers, and the counts that need no scan of the partitions. */
export const describeCluster = command(cluster, {}, (tx) => ({
  clusterId: tx.clusterId.get(),
  brokers: Array.from(tx.brokers, (broker) => ({
    ...broker,
    /** Partitions. */
    leads: tx.partitions.rows.leaderships(broker.brokerId),
  })),
  controllers: [...tx.controllers],
  features: [...tx.features],
  topics: tx.topics.size,
  partitions: tx.partitions.size,
  /** Partitions without a leader. */
  leaderless: tx.partitions.rows.leaderships(-1),
  /** Partitions with a reassignment in progress. */
  reassigning: tx.partitions.rows.reassigning,
  ...drainsOf(tx),
}))

/** The field is absent without a drain. */
function drainsOf(image: ConfigsImage): { readonly drainedBrokers?: readonly number[] } {
  const ids = drainedBrokers(image)
  return ids.length === 0 ? {} : { drainedBrokers: ids }
}
