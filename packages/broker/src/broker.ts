import { childLogger, type Logger, randomId } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import type { Change, ChangeReader } from '@quorate/store'
import type { InternalReader } from '@quorate/store/internal'
import { RpcError } from '@quorate/transport'
import type { ControllerChannel } from './controller-channel.ts'
import { deltaApplierReader } from './delta-applier/store-reader.ts'
import { BrokerError, type BrokerErrorCode } from './errors.ts'
import { LifecycleDriver, storeFailed } from './lifecycle/lifecycle-driver.ts'
import type { BrokerStateName } from './lifecycle/lifecycle.ts'
import { isHeartbeatWanted } from './lifecycle/heartbeat-wanted.ts'
import { Gauges } from './observing/gauges.ts'
import { type BrokerOptions, type ParsedBrokerOptions, parseBrokerOptions } from './options.ts'
import { ReplicaManager } from './replica-manager.ts'
import type { Replicas } from './replicas/replicas.ts'
import { fetchSessions } from './replication/handlers.ts'
import type { FetchSessions } from './replication/fetch-sessions.ts'
import { ConfirmedIsrs } from './replication/confirmed-isrs.ts'
import { DirectoryAssignments } from './replication/directory-assignments.ts'
import { InSyncSets } from './replication/in-sync-sets.ts'
import type { LocalPartitions } from './delta-applier/local-partitions.ts'
import { PartitionTable } from './replication/partition-table.ts'

/** A broker: it registers with the controllers, follows the metadata and holds the replicas that are assigned to it. */
export interface Broker extends AsyncDisposable {
  readonly id: number
  /** The life cycle state. `BrokerStateName` lists the transitions. */
  readonly state: BrokerStateName
  /** The epoch of its registration; `undefined` while it has none. */
  readonly brokerEpoch: number | undefined
  /** The partitions it has a replica of, and its role in each. It stays current while a publisher keeps throwing. */
  readonly partitions: LocalPartitions
  /** The records of those partitions; `undefined` without the `replication` option. */
  readonly replicas: Replicas | undefined
  /**
   * Whether it may serve clients: it is unfenced, and the controller has answered a heartbeat within `sessionTimeoutMs`. An
   * isolated broker therefore stops serving before the controller gives its partitions to others.
   */
  readonly serving: boolean
  /**
   * A guard for the handlers of client requests.
   *
   * @throws RpcError BROKER_NOT_SERVING, which is retriable, unless `serving`
   */
  throwIfNotServing(): void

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
   * BROKER_REGISTRATION_TIMEOUT, BROKER_STORE_FAILED, BROKER_STORAGE_FAILED, BROKER_STORAGE_MISMATCH or INVARIANT_BROKEN.
   * It stays pending after `close`.
   */
  readonly failed: Promise<Error>

  /**
   * Stops the broker, and waits for its publishers, readers and writes. Idempotent.
   *
   * By default it first asks the controller to move its leaderships to other brokers. That takes at most
   * `controlledShutdownTimeoutMs`, or half a second if no controller quorum is running. With `controlled: false` it stops at
   * once, even during a controlled shutdown, and the controller fences it when its session expires.
   */
  close(options?: { readonly controlled?: boolean }): Promise<void>
}

/**
 * Starts a broker. It registers and catches up in the background; `ready` waits for both.
 *
 * @throws TypeError for invalid options, or if the store's definition does not have the controller's parts at its top level
 */
export async function openBroker<D extends Controller = Controller>(
  options: BrokerOptions<ControllerChannel<D>, NoInfer<D>>,
): Promise<Broker> {
  return new ClusterBroker(parseBrokerOptions(options))
}

class ClusterBroker implements Broker {
  readonly id: number
  readonly #logger: Logger
  readonly #partitions: PartitionTable
  readonly #records: ReplicaManager | undefined
  readonly #confirmed: ConfirmedIsrs | undefined
  readonly #inSyncSets: InSyncSets
  readonly #driver: LifecycleDriver
  readonly #gauges: Gauges
  readonly #failed = Promise.withResolvers<Error>()
  readonly #closed = Promise.withResolvers<void>()
  /** Starts after the registration, as in Kafka, so that readers do not act on the history that the store replays. */
  #following: ReturnType<ControllerChannel['follow']> | undefined
  /** The number of metadata records that every reader has received. */
  #readOffset = 0
  #error: Error | undefined

  constructor(options: ParsedBrokerOptions) {
    const { id, store, clock, random, isCaughtUp, minRetryBackoffMs, maxRetryBackoffMs } = options
    const logger = childLogger(options.logger, { broker: id })
    const incarnationId = randomId(random)
    this.id = id
    this.#logger = logger
    this.#gauges = new Gauges(options.metrics, logger)
    this.#driver = new LifecycleDriver({
      registration: {
        brokerId: id,
        clusterId: options.clusterId,
        incarnationId,
        listeners: options.endPoints,
        rack: options.rack ?? null,
        logDirs: options.logDirs,
        confirmsIsr: isCaughtUp !== undefined,
        storage: options.replication && {
          claim: (claim) => this.#records!.claimStorage(claim),
          hasKeptLogs: () => this.#records!.replicas.keptLogs.list().length > 0,
        },
      },
      timing: options,
      store,
      clock,
      random,
      logger,
      readOffset: () => this.#readOffset,
      caughtUp: (offset) => this.#following!.reached(offset),
      onRegistered: () => (this.#following = store.follow(readers, { readLog: false })),
      onChange: () => this.#servingChanged(),
      onStop: (error) => void this.#shutDown(error),
    })
    this.#partitions = new PartitionTable({
      brokerId: id,
      logDirs: options.logDirs,
      clock,
      onIsrResized: (change) =>
        this.#gauges.increment(change > 0 ? 'broker_isr_expands' : 'broker_isr_shrinks'),
    })
    this.#records = this.#replicaManager(options, () => directories.send())
    const retryBackoff = { minMs: minRetryBackoffMs, maxMs: maxRetryBackoffMs }
    const isrOptions = { brokerId: id, clock, random, logger, retryBackoff }
    this.#confirmed =
      isCaughtUp &&
      new ConfirmedIsrs({ ...isrOptions, isCaughtUp, onProposal: (name) => this.#inSyncSets.submit(name) })
    this.#inSyncSets = new InSyncSets({
      ...isrOptions,
      proposer: this.#records?.proposer ?? this.#confirmed,
      brokerEpoch: () => this.#driver.brokerEpoch,
      partitions: this.#partitions,
      store,
    })
    const directories: DirectoryAssignments = new DirectoryAssignments({
      offline: this.#records?.failures,
      brokerId: id,
      incarnationId,
      logDirs: options.logDirs,
      partitions: this.#partitions,
      store,
    })
    const last: ChangeReader<Controller> = {
      name: 'broker life cycle',
      read: (change) => this.#wasRead(change),
    }
    const publishers = [
      this.#partitions,
      ...(this.#records ? [this.#records.publisher] : []),
      ...options.publishers,
      ...(this.#confirmed ? [this.#confirmed] : []),
    ]
    const applier = deltaApplierReader({ brokerId: id, clock, publishers })
    // A reader that calls the controller comes late, so that the others do not wait for it.
    const readers: readonly InternalReader<Controller>[] = [
      // The first image opens every log, and the broker is not ready until then.
      { ...applier, startsSlowly: true },
      // Servers check their roles against the partition table, which must not wait for their failing publishers.
      ...(options.publishers.length > 0 ? [applier.duringBackoff] : []),
      ...(this.#records?.readers ?? [this.#confirmed ?? this.#inSyncSets]),
      ...options.readers,
      directories,
      last,
    ]
    // Validates the readers now, although they start later.
    void store.follow(readers, { signal: AbortSignal.abort() }).close()
    void store.failed.then((cause) => this.#driver.stop(storeFailed(cause)))
    this.#driver.start()
    this.#inSyncSets.start()
    this.#records?.start()
  }

  get state(): BrokerStateName {
    return this.#driver.name
  }

  get brokerEpoch(): number | undefined {
    return this.#driver.brokerEpoch
  }

  get partitions(): LocalPartitions {
    return this.#partitions
  }

  get replicas(): Replicas | undefined {
    return this.#records?.replicas
  }

  get [fetchSessions](): FetchSessions | undefined {
    return this.#records?.sessions
  }

  get failed(): Promise<Error> {
    return this.#failed.promise
  }

  get serving(): boolean {
    return this.#driver.isServing
  }

  throwIfNotServing(): void {
    if (this.serving) return
    const { id, state } = this
    const code: BrokerErrorCode = 'BROKER_NOT_SERVING'
    const message = `broker ${id} is ${state} and cannot serve clients; use another broker`
    throw new RpcError(code, message, { brokerId: id, state }, { retriable: true })
  }

  states({ signal }: { readonly signal?: AbortSignal } = {}): AsyncIterable<BrokerStateName> {
    return this.#driver.names(signal)
  }

  async ready({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    for await (const state of this.#driver.names(signal)) {
      if (state === 'running') return
    }
    signal?.throwIfAborted()
    throw this.#error ?? new BrokerError('BROKER_CLOSED', `broker ${this.id} is closed`)
  }

  close({ controlled = true }: { readonly controlled?: boolean } = {}): Promise<void> {
    if (controlled) this.#driver.beginControlledShutdown()
    else this.#driver.stop()
    return this.#closed.promise
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #replicaManager(
    options: ParsedBrokerOptions,
    sendDirectories: () => Promise<void>,
  ): ReplicaManager | undefined {
    const { replication, endPoints, clock, random, minRetryBackoffMs, maxRetryBackoffMs } = options
    if (replication === undefined) return undefined
    return new ReplicaManager({
      onOldestTransaction: (ageMs) => this.#gauges.set('broker_oldest_transaction_ms', ageMs),
      onStalledReplicas: (count) => this.#gauges.set('broker_stalled_replicas', count),
      onWriteWait: (ms) => this.#gauges.increment('broker_write_wait_ms', ms),
      ...replication,
      maxFrameBytes: replication.maxFrameBytes,
      listenerName: replication.listenerName ?? endPoints[0]!.name,
      brokerId: this.id,
      brokerEpoch: () => this.#driver.brokerEpoch,
      store: options.store,
      sendDirectories,
      isServing: () => this.serving,
      onProposal: (partition) => this.#inSyncSets.submit(partition),
      onUrgentProposal: (partition) => this.#inSyncSets.expedite(partition),
      onFailover: (isRunning) => this.#inSyncSets.pauseOrdinary(isRunning),
      onFailure: (error) => this.#driver.stop(error),
      retryBackoff: { minMs: minRetryBackoffMs, maxMs: maxRetryBackoffMs },
      clock,
      random,
      logger: this.#logger,
    })
  }

  #servingChanged(): void {
    this.#gauges.set('broker_serving', Number(this.serving))
    this.#records?.servingChanged()
  }

  /** Every reader has received `change`. */
  #wasRead(change: Change<Controller>): void {
    this.#readOffset = change.offset
    this.#gauges.set('broker_metadata_offset', change.offset)
    this.#gauges.set('broker_led_partitions', this.#partitions.led)
    this.#gauges.set('broker_followed_partitions', this.#partitions.size - this.#partitions.led)
    this.#gauges.set('broker_under_replicated_partitions', this.#partitions.incompleteCount)
    this.#gauges.set('broker_degraded_partitions', this.#partitions.degradedCount)
    if (isHeartbeatWanted(this.id, change)) this.#driver.sendHeartbeat()
  }

  async #shutDown(reason: Error | undefined): Promise<void> {
    this.#error = reason
    if (reason !== undefined) this.#logger.error({ err: reason }, 'broker stopped after an error')
    await Promise.all([this.#following?.close(), this.#inSyncSets.close()])
    this.#confirmed?.close()
    await this.#records?.close()
    this.#driver.stopped()
    if (reason !== undefined) this.#failed.resolve(reason)
    this.#closed.resolve()
  }
}
