import type { Replica } from './replica.ts'
import type { FetchPartition, FetchRequest } from './replicas.ts'

/**
 * Tells its watchers whenever a role or an offset may have changed.
 *
 * @internal
 */
export type Watched = Pick<Replica, 'unwatch' | 'watch'>

/**
 * Supplies the partitions of a fetch, also while it waits. The fetch watches the feed instead of their replicas.
 *
 * @internal
 */
export interface PartitionFeed {
  readonly changes: Watched
  /** Whether there are partitions to take. */
  readonly hasMore: boolean
  /** The feed has withheld a partition because of an error, so the response is due. */
  readonly hasFailed: boolean
  /** Returns the partitions that the fetch does not have yet. The results have the order in which they were taken. */
  take(find: (partition: FetchPartition) => Watched | undefined): readonly FetchPartition[]
}

/**
 * What a Kafka listener may pass to `replicas.fetch`, beside the public fields.
 *
 * @internal
 */
export interface ListenerFetch extends FetchRequest {
  readonly feed?: PartitionFeed
  /** The fetch returns at once, with offsets and errors but no records. */
  readonly isThrottled?: boolean
  /** Called whenever the fetch has found too few records, and begins to wait. */
  readonly onWait?: () => void
}
