import type { LocalPartitions, PartitionName } from './delta-applier/local-partitions.ts'
import type { BrokerStateName } from './lifecycle/lifecycle-state.ts'
import type { Replicas } from './records/replicas/replicas.ts'

/** A broker: it registers with the controllers, follows the metadata and holds the replicas that are assigned to it. */
export interface Broker extends AsyncDisposable {
  readonly id: number
  /** The life cycle state. `BrokerStateName` lists the transitions. */
  readonly state: BrokerStateName
  /** The epoch of its registration; `undefined` while it has none. */
  readonly brokerEpoch: number | undefined
  /** The partitions it has a replica of, and its role in each. It stays current behind a slow or failing publisher. */
  readonly partitions: LocalPartitions
  /** The records of those partitions; `undefined` without the `replication` option. */
  readonly replicas: Replicas | undefined
  /**
   * Whether it may serve clients: it is unfenced, and the controller has answered a heartbeat within `sessionTimeoutMs`. An
   * isolated broker therefore stops serving before the controller fences it, unless it is a server of `shards` with `watchesPeers`.
   * A move or a preferred election does not wait for that either, so a read that must not be stale calls `store.barrier()` before it checks the leader in `store.image`.
   */
  readonly serving: boolean
  /**
   * A guard for the handlers of client requests.
   *
   * @throws RpcError BROKER_NOT_SERVING, which is retriable, unless `serving`
   */
  throwIfNotServing(): void

  /**
   * Takes a local replica out of service: it leaves the ISR, and another replica leads. The suspension lasts until `resume`, until the
   * replica leaves this broker, or until the broker stops. Repeat it in the first call of a publisher, which may await it.
   *
   * It resolves when the controller has recorded it and the broker's image has it, and retries until then.
   * With `hasLostData`, the replica then counts as empty,
   * and the caller may erase it. Without it, the controller may elect the replica again after `resume`. `signal` ends only the wait.
   * A caller that erases nothing may ignore the promise.
   *
   * @throws TypeError at once, without `isCaughtUp` or for invalid arguments. It rejects with BROKER_REPLICA_RESUMED, BROKER_CLOSED
   *   or the signal's reason. With `hasLostData`, a shard server also waits for the replica's running callback, and rejects with
   *   BROKER_SHARD_BUSY after `maxLagMs`
   */
  suspend(
    partition: PartitionName,
    options?: { readonly hasLostData?: boolean; readonly signal?: AbortSignal },
  ): Promise<void>

  /** Ends a suspension, if there is one, after the controller has recorded it. The leader then asks `isCaughtUp` about the replica. */
  resume(partition: PartitionName): void

  /** Yields the current state and each change, until the broker stops or the signal aborts. A slow consumer skips states. */
  states(options?: { readonly signal?: AbortSignal }): AsyncIterable<BrokerStateName>

  /**
   * Resolves once the broker is unfenced and serving.
   *
   * @throws the error of `failed`, BROKER_CLOSED, or the signal's reason
   */
  ready(options?: { readonly signal?: AbortSignal }): Promise<void>

  /**
   * Resolves with the error that stopped the broker, after it has released its resources: BROKER_REGISTRATION_REFUSED,
   * BROKER_REGISTRATION_TIMEOUT, BROKER_STORE_FAILED, BROKER_STORAGE_FAILED, BROKER_STORAGE_MISMATCH, INVARIANT_BROKEN or, with
   * `isCaughtUp`, BROKER_METADATA_RESTORED. In `shards`, also the failure of the storage. It stays pending after a `close` in which nothing fails.
   */
  readonly failed: Promise<Error>

  /**
   * Stops the broker, and waits for its publishers, readers and writes. Idempotent.
   *
   * By default it first asks the controller to move its leaderships to other brokers. That takes at most
   * `controlledShutdownTimeoutMs`, or half a second if no controller quorum is running. With `controlled: false` it stops at
   * once, even during a controlled shutdown, and the controller fences it when its session expires, or when its peers report it.
   */
  close(options?: { readonly controlled?: boolean }): Promise<void>
}
