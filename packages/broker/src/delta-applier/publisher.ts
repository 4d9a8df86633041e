import type { Controller, ControllerImage } from '@quorate/controller'
import type { Image } from '@quorate/store'
import type { LocalPartition } from './local-partitions.ts'

/** A partition with a replica on this broker, after a change. */
export interface AssignedPartition extends LocalPartition {
  /** The broker had no replica of the partition before this change, or a failed call has listed it in `deletes`. */
  readonly isNew: boolean
}

/** A config that was set, changed or removed. */
export interface ConfigChange {
  /** `ConfigResource.topic` or `ConfigResource.broker`. */
  readonly resourceType: number
  /** A topic's name, this broker's id, or the empty string for the default of all brokers. */
  readonly resourceName: string
  readonly name: string
  /** `undefined` if the config was removed. */
  readonly value: string | undefined
}

/**
 * What changed for one broker since the publisher's last successful call. A partition is in at most one list. `D` is the store's
 * definition, which may have an application's parts beside the controller's.
 */
export interface LocalChanges<D extends Controller = Controller> {
  /** The number of records folded into `image`. */
  readonly offset: number
  readonly image: ControllerImage & Image<D>
  /** The changes start from an empty image: discard any local state that `image` does not list. */
  readonly reset: boolean
  /** Partitions that were deleted or moved to other brokers, as they were before. After a failed call, the publisher may not have them. */
  readonly deletes: readonly LocalPartition[]
  /** Partitions that this broker now leads: it was elected, or the leader epoch changed. */
  readonly leaders: readonly AssignedPartition[]
  /** Partitions that this broker now follows: the replica is new, or the leader or its epoch changed. */
  readonly followers: readonly AssignedPartition[]
  /** Partitions whose ISR, replicas or directories changed under the same leader and leader epoch. */
  readonly isrChanges: readonly AssignedPartition[]
  /** Changed configs of all topics, of this broker, and of the default for all brokers. */
  readonly configs: readonly ConfigChange[]
}

/** Acts on the local changes of a broker, such as opening the log of a new partition. */
export interface DeltaPublisher<D extends Controller = Controller> {
  /** Names the publisher in errors. Unique within one delta applier. */
  readonly name: string
  /**
   * Set this to scan a full image yourself, which needs less memory for hundreds of thousands of partitions. The partition
   * lists are then empty when `reset` is true, and `reset` is also true for the first image that has partitions.
   *
   * @default false
   */
  readonly scansImage?: boolean
  /**
   * Called once for each applied delta or image, also when every list is empty, as when only an application's table has changed.
   * Calls never overlap. After a failure, the next call also has every partition and config of the failed calls, in its present state.
   * Each step of a publisher must therefore be idempotent.
   */
  publish(changes: LocalChanges<D>, options: { readonly signal: AbortSignal }): void | Promise<void>
}
