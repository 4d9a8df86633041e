import type { Logger } from '@quorate/base'
import { childLogger, randomId } from '@quorate/base/internal'
import type { Controller, ControllerImage } from '@quorate/controller'
import type { Change } from '@quorate/store'
import type { InternalReader } from '@quorate/store/internal'
import { RpcError } from '@quorate/transport'
import type { Broker } from './broker-api.ts'
import type { ControllerChannel } from './controller-channel.ts'
import type { DeltaPublisher } from './delta-applier/publisher.ts'
import { deltaApplierReader } from './delta-applier/store-reader.ts'
import { BrokerError, type BrokerErrorCode, metadataRestored } from './errors.ts'
import { RepeatedRequest } from './repeated-request.ts'
import { type SuspendOptions, Suspensions } from './own-data/suspensions.ts'
import { Displacement } from './lifecycle/displacement.ts'
import { LifecycleDriver, storeFailed } from './lifecycle/lifecycle-driver.ts'
import type { BrokerStateName } from './lifecycle/lifecycle-state.ts'
import { isPrompted, isShutdownWaiting } from './lifecycle/heartbeat-wanted.ts'
import type { Registration } from './lifecycle/registration.ts'
import { Gauges } from './observing/gauges.ts'
import { type BrokerOptions, type ParsedBrokerOptions, parseBrokerOptions } from './options.ts'
import { ReplicaManager } from './records/replica-manager.ts'
import type { Replicas } from './records/replicas/replicas.ts'
import { fetchSessions } from './records/replication/handlers.ts'
import type { FetchSessions } from './records/replication/fetch-sessions.ts'
import { ConfirmedIsrs } from './own-data/confirmed-isrs.ts'
import { DirectoryAssignments } from './isr/directory-assignments.ts'
import { InSyncSets } from './isr/in-sync-sets.ts'
import {
  localPartitionIn,
  type LocalPartitions,
  type PartitionName,
} from './delta-applier/local-partitions.ts'
import { CurrentPartitions } from './isr/current-partitions.ts'
import { hasSuccessor } from './isr/isr-proposal.ts'
import { PartitionTable } from './isr/partition-table.ts'
import type { LabelledDisk } from './own-data/shards/labelled-disk.ts'
import type { LocalShards } from './own-data/shards/local-shards.ts'

/**
 * Starts a broker. It registers and catches up in the background; `ready` waits for both.
 *
 * @throws TypeError for invalid options, or if the store's definition does not have the controller's parts at its top level
 * @example
 * ```ts
 * import { openBroker } from '@quorate/broker'
 * import { controller } from '@quorate/controller'
 * import { openStore } from '@quorate/store'
 *
 * await using store = await openStore(controller, { path: './cluster' })
 * await store.attempt.beginCluster({ clusterId: crypto.randomUUID() }) // refused after the first start
 * const endPoints = [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }]
 * await using broker = await openBroker({ store, id: 1, endPoints, logDirs: ['directory-1'] })
 * await broker.ready()
 * ```
 */
export async function openBroker<D extends Controller = Controller>(
  options: BrokerOptions<ControllerChannel<D>, NoInfer<D>>,
): Promise<Broker> {
  return new ClusterBroker(parseBrokerOptions(options))
}

/** What `openShardServer` adds to a broker. */
interface ShardParts {
  readonly shards?: LocalShards
  readonly disk?: LabelledDisk
}

/** Connects the life cycle to the readers of the metadata. */
export class ClusterBroker implements Broker {
  readonly id: number
  readonly #logger: Logger
  readonly #partitions: PartitionTable
  readonly #current: LocalPartitions
  /** Undefined without the application's publishers. */
  readonly #ahead: CurrentPartitions | undefined
  readonly #options: ParsedBrokerOptions
  readonly #displacement: Displacement
  readonly #suspensions: Suspensions | undefined
  /** Reports suspensions beside the readers, because a publisher may wait for one. */
  readonly #reports: RepeatedRequest
  readonly #shards: LocalShards | undefined
  readonly #disk: LabelledDisk | undefined
  readonly #records: ReplicaManager | undefined
  readonly #confirmed: ConfirmedIsrs | undefined
  readonly #inSyncSets: InSyncSets
  readonly #driver: LifecycleDriver
  readonly #gauges: Gauges
  readonly #stopping = new AbortController()
  readonly #failed = Promise.withResolvers<Error>()
  readonly #closed = Promise.withResolvers<void>()
  /** Starts after the registration, as in Kafka, so that readers do not act on the history that the store replays. */
  #following: ReturnType<ControllerChannel['follow']> | undefined
  /** The store's, at the first registration. */
  #restoredAt: number | undefined
  #error: Error | undefined
  #isOrderly = false

  constructor(options: ParsedBrokerOptions, { shards, disk }: ShardParts = {}) {
    const { id, store, clock, random } = options
    const logger = childLogger(options.logger, { broker: id })
    const incarnationId = randomId(random)
    this.id = id
    this.#logger = logger
    this.#gauges = new Gauges(options.metrics, logger)
    this.#options = options
    this.#shards = shards
    this.#disk = disk
    this.#displacement = new Displacement(id, incarnationId, clock)
    this.#driver = this.#lifecycleDriver(this.#registration(incarnationId), () => readers)
    this.#partitions = this.#partitionTable()
    this.#ahead =
      options.publishers.length > 0
        ? new CurrentPartitions(id, this.#partitions, () => this.#newest)
        : undefined
    this.#current = this.#displacement.partitions(
      this.#ahead ?? this.#partitions,
      () => this.#newest ?? this.#partitions.image!,
    )
    this.#records = this.#replicaManager(options, () => directories.send())
    this.#confirmed = this.#confirmedIsrs()
    this.#inSyncSets = new InSyncSets({
      ...this.#isrOptions,
      proposer: this.#records?.proposer ?? this.#confirmed,
      brokerEpoch: () => this.#driver.brokerEpoch,
      partitions: this.#partitions,
      store,
    })
    this.#suspensions = this.#suspensionsOfReplicas()
    const directories = this.#directoryAssignments(incarnationId)
    this.#reports = new RepeatedRequest(() => directories.read(store), { clock, logger })
    const readers = this.#readers(directories)
    const fail = (cause: unknown): void => this.#driver.stop(storeFailed(cause))
    // Validates the readers now, although they start later.
    Promise.resolve(store.follow(readers, { signal: AbortSignal.abort() }).close()).catch(fail)
    store.failed.then(fail, fail)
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
    return this.#current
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
    return (
      this.#driver.isServing && !this.#hasLostOrigin && !this.#displacement.isIn(this.#options.store.image)
    )
  }

  throwIfNotServing(): void {
    if (this.serving) return
    const { id, state } = this
    const code: BrokerErrorCode = 'BROKER_NOT_SERVING'
    const message = `broker ${id} is ${state} and cannot serve clients; use another broker`
    throw new RpcError(code, message, { brokerId: id, state }, { retriable: true })
  }

  suspend(partition: PartitionName, options: SuspendOptions = {}): Promise<void> {
    if (this.#suspensions === undefined)
      throw new TypeError('suspend: the broker needs the option isCaughtUp')
    return this.#suspensions.suspend(partition, options)
  }

  resume(partition: PartitionName): void {
    this.#suspensions?.resume(partition)
  }

  isSuspended(partition: PartitionName): boolean {
    return this.#suspensions?.has(partition) === true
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
    this.#isOrderly = controlled
    if (controlled) this.#driver.beginControlledShutdown()
    else this.#driver.stop()
    return this.#closed.promise
  }

  /** Makes `error` the reason of its stop, unless it has one. */
  blame(error: Error): void {
    this.#error ??= error
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  get #isRestored(): boolean {
    return this.#restoredAt !== undefined && (this.#options.store.restoredAt ?? 0) !== this.#restoredAt
  }

  /** The difference from the lost metadata would have the publishers delete shards that exist nowhere else. */
  get #hasLostOrigin(): boolean {
    return this.#options.isCaughtUp !== undefined && this.#isRestored
  }

  /** The image that may run ahead of the publishers. */
  get #newest(): ControllerImage | undefined {
    return this.#stopping.signal.aborted || this.#hasLostOrigin ? undefined : this.#options.store.image
  }

  get #isrOptions() {
    const { id, clock, random, minRetryBackoffMs: minMs, maxRetryBackoffMs: maxMs } = this.#options
    return { brokerId: id, clock, random, logger: this.#logger, retryBackoff: { minMs, maxMs } }
  }

  /** The partitions as suspensions need them: from the newest image, because a publisher may wait for one. */
  get #reported() {
    const { id, store } = this.#options
    const table = this.#partitions
    return {
      get: (topicId: string, partitionId: number) => localPartitionIn(store.image, id, topicId, partitionId),
      misplaced: { [Symbol.iterator]: () => table.misplaced[Symbol.iterator]() },
    }
  }

  #registration(incarnationId: string): Registration {
    const { id, clusterId, endPoints, rack = null, logDirs, isCaughtUp, replication } = this.#options
    return {
      brokerId: id,
      clusterId,
      incarnationId,
      listeners: endPoints,
      rack,
      logDirs,
      confirmsIsr: isCaughtUp !== undefined,
      checkOrigin: (restoredAt) => {
        if (this.#following === undefined) this.#restoredAt = restoredAt
        if (this.#hasLostOrigin) throw metadataRestored(restoredAt)
      },
      label: this.#disk,
      stampLater: () => (this.#disk ?? this.#records!).stamper.changed(),
      storage: replication && {
        claim: (given) => this.#records!.claimStorage(given),
        hasKeptLogs: () => this.#records!.replicas.keptLogs.list().length > 0,
      },
    }
  }

  #lifecycleDriver(
    registration: Registration,
    allReaders: () => InternalReader<Controller>[],
  ): LifecycleDriver {
    const { store, clock, random, replication, readers } = this.#options
    return new LifecycleDriver({
      registration,
      timing: this.#options,
      store,
      clock,
      random,
      logger: this.#logger,
      reached: (offset) => this.#following!.reached(offset),
      barrier: () => this.#barrier(),
      toleratesFailures: () => replication === undefined && readers.length === 0 && !this.#isRestored,
      blocksPartitions: (isFailing) => this.#blocksPartitions(isFailing),
      onRegistered: (brokerEpoch) => {
        this.#displacement.firstEpoch = brokerEpoch
        this.#following = store.follow(allReaders(), { readLog: false })
      },
      onChange: () => this.#servingChanged(),
      onStop: (error) => void this.#shutDown(error),
    })
  }

  #partitionTable(): PartitionTable {
    const { id, logDirs, clock } = this.#options
    return new PartitionTable({
      brokerId: id,
      logDirs,
      clock,
      onIsrResized: (change) =>
        this.#gauges.increment(change > 0 ? 'broker_isr_expands' : 'broker_isr_shrinks'),
    })
  }

  #confirmedIsrs(): ConfirmedIsrs | undefined {
    const { isCaughtUp } = this.#options
    if (isCaughtUp === undefined) return undefined
    return new ConfirmedIsrs({
      ...this.#isrOptions,
      isCaughtUp,
      isDisplaced: (image) => this.#displacement.isIn(image),
      onProposal: (name) => this.#inSyncSets.submit(name),
    })
  }

  #suspensionsOfReplicas(): Suspensions | undefined {
    if (this.#options.isCaughtUp === undefined) return undefined
    return new Suspensions({
      brokerId: this.id,
      partitions: this.#reported,
      onChange: (partition) => this.#suspensionChanged(partition),
      untilUnused: (partition) => this.#shards?.untilUnused(partition),
    })
  }

  #directoryAssignments(incarnationId: string): DirectoryAssignments {
    const { id, store, logDirs, isCaughtUp } = this.#options
    return new DirectoryAssignments({
      offline: this.#records?.failures ?? this.#suspensions,
      brokerId: id,
      incarnationId,
      logDirs,
      partitions: isCaughtUp ? this.#reported : this.#partitions,
      // By an earlier image, a replica that has been erased and resumed would still lead, or be in sync.
      untilInImage: isCaughtUp && (() => this.#barrier()),
      store,
    })
  }

  /** A reader that calls the controller comes late, so that the others do not wait for it. */
  #readers(directories: DirectoryAssignments): InternalReader<Controller>[] {
    const { id: brokerId, clock, publishers: own, readers, isCaughtUp } = this.#options
    const watched = (one: DeltaPublisher): DeltaPublisher => this.#ahead?.watch(one) ?? one
    const publishers = [
      this.#partitions,
      this.#records && watched(this.#records.publisher),
      ...own.map(watched),
      this.#suspensions,
      this.#confirmed,
    ].flatMap((one) => (one === undefined ? [] : this.#displacement.publisher(one)))
    const applier = deltaApplierReader({ brokerId, clock, publishers })
    const all: (InternalReader<Controller> | undefined)[] = [
      // A slow publisher must not delay the heartbeat.
      { name: 'prompts of the controller', read: ({ image }) => this.#answerPrompt(image) },
      isCaughtUp && { name: 'origin of the metadata', read: () => this.#beforePublishers() },
      this.#shards && {
        ...deltaApplierReader({
          brokerId,
          clock,
          publishers: [this.#displacement.publisher(watched(this.#shards))],
        }),
        name: this.#shards.name,
      },
      // The first image opens every log, and the broker is not ready until then.
      { ...applier, startsSlowly: true },
      // The later readers use the partition table, which must not wait for failing publishers.
      own.length > 0 ? applier.duringBackoff : undefined,
      ...(this.#records?.readers ?? [this.#confirmed ?? this.#inSyncSets]),
      ...readers,
      directories,
      { name: 'broker life cycle', read: (change) => this.#wasRead(change) },
    ]
    return all.filter((reader) => reader !== undefined)
  }

  #blocksPartitions(isFailing: boolean): boolean {
    const { id, store, replication, publishers } = this.#options
    if (store.image.partitions.rows.leaderships(id) === 0) return false
    // All brokers of a large cluster are slow to open their logs, and would pass the leaderships around.
    const mayHang = replication === undefined || publishers.length > 0
    return isFailing || (mayHang && hasSuccessor(store.image, id))
  }

  async #barrier(): Promise<number> {
    const { store } = this.#options
    await store.barrier({ signal: this.#stopping.signal })
    return store.offset
  }

  #answerPrompt(image: ControllerImage): void {
    if (isPrompted(this.id, image)) this.#driver.sendHeartbeat()
  }

  #beforePublishers(): void {
    if (this.#hasLostOrigin) this.#driver.stop(metadataRestored(this.#options.store.restoredAt ?? 0))
    else if (this.#suspensions!.size > 0) this.#reports.wake()
  }

  #suspensionChanged(partition: PartitionName): void {
    this.#shards?.suspensionChanged(partition)
    this.#reports.wake()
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
      sessionTimeoutMs: options.sessionTimeoutMs,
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
    this.#shards?.servingChanged()
  }

  /** Every reader has received `change`. */
  #wasRead(change: Change<Controller>): void {
    this.#driver.readersAdvanced(change.offset)
    this.#gauges.set('broker_metadata_offset', change.offset)
    const led = this.#displacement.isIn(change.image) ? 0 : this.#partitions.led
    this.#gauges.set('broker_led_partitions', led)
    this.#gauges.set('broker_followed_partitions', this.#partitions.size - led)
    this.#gauges.set('broker_under_replicated_partitions', this.#partitions.incompleteCount)
    this.#gauges.set('broker_degraded_partitions', this.#partitions.degradedCount)
    if (isShutdownWaiting(change)) this.#driver.sendHeartbeat()
  }

  async #shutDown(given: Error | undefined): Promise<void> {
    const reason = (this.#error ??= given)
    if (reason !== undefined) this.#logger.error({ err: reason }, 'broker stopped after an error')
    this.#stopping.abort()
    this.#reports.close()
    this.#suspensions?.close()
    await Promise.all([this.#closeFollowing(), this.#inSyncSets.close(), this.#shards?.close()])
    this.#confirmed?.close()
    await Promise.all([this.#records?.close(this.#isOrderly), this.#disk?.stamper.close(this.#isOrderly)])
    this.#driver.stopped()
    if (this.#error !== undefined) this.#failed.resolve(this.#error)
    this.#closed.resolve()
  }

  /** A channel that fails here must not keep the broker from releasing its storage. */
  async #closeFollowing(): Promise<void> {
    try {
      await this.#following?.close()
    } catch (cause) {
      const err = storeFailed(cause)
      this.#logger.error({ code: err.code, err }, 'cannot close the feed of metadata')
      this.#error ??= err
    }
  }
}
