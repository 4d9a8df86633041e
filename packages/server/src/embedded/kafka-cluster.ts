import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'
import type { FaultOptions, InjectedFault } from './faults.ts'

/** A broker of a {@link KafkaCluster}. */
export interface KafkaBroker {
  readonly id: number
  /** `host:port`. It does not change when the broker restarts. */
  readonly address: string
  readonly isRunning: boolean
}

/**
 * A Kafka cluster in this process. Calls that stop or start brokers run one after another.
 *
 * Methods throw a RangeError for an unknown broker id, and NODE_CLOSED after `close`.
 */
export interface KafkaCluster extends AsyncDisposable {
  readonly clusterId: string
  /** The `host:port` of every broker. */
  readonly bootstrapServers: string[]
  readonly brokers: readonly KafkaBroker[]
  /** The controller's metadata: read `store.image`, or run commands with `store.execute`. */
  readonly store: Store<Controller>
  /** The id of a partition's leader, or `undefined` if it has none or does not exist. */
  leaderOf(topic: string, partition?: number): number | undefined
  /** Stops a broker as a crash does. Its partitions get new leaders after `sessionTimeoutMs`. It retains its records. */
  kill(brokerId: number): Promise<void>
  /** Stops a broker after its partitions have moved to other leaders. */
  stop(brokerId: number): Promise<void>
  /** Starts a broker, and resolves when it serves clients. A running broker is stopped first. Isolation ends. */
  restart(brokerId: number): Promise<void>
  /** Cuts a broker off from the controller and the other brokers. Clients can still reach it. It is fenced after `sessionTimeoutMs`. */
  isolate(brokerId: number): void
  /** Ends all isolation, and resolves when every running broker serves clients again. */
  heal(): Promise<void>
  /**
   * Makes the next requests of an API fail or wait. A request gets the oldest fault that matches it. Faults outlast a broker's restart.
   *
   * @throws TypeError for invalid options
   */
  injectFault(options: FaultOptions): InjectedFault
  /** Cancels all injected faults. */
  clearFaults(): void
  /**
   * Makes another broker the leader and preferred replica of a partition, and resolves when every serving broker knows. A broker
   * that is not a replica replaces the leader, after it has copied the records.
   *
   * @param brokerId - @default another serving broker, preferably one in the ISR
   * @returns the id of the new leader
   * @throws RangeError for an unknown partition or a broker that is not serving; a RefusedError with LEADER_NOT_AVAILABLE, or with
   *   REQUEST_TIMED_OUT after a minute
   */
  moveLeader(topic: string, partition?: number, brokerId?: number): Promise<number>
  /**
   * Runs compaction and retention on a topic now, as its `cleanup.policy` says. It does not wait for `segment.ms`, `segment.bytes` or
   * `min.cleanable.dirty.ratio`, but respects `min.compaction.lag.ms` and `delete.retention.ms`.
   *
   * @throws RangeError for an unknown topic
   */
  compact(topic: string): Promise<void>
  /** Stops every node, and releases all ports, timers and files. Without `directory`, the data is discarded. Idempotent. */
  close(): Promise<void>
}
