import type { Logger } from '@quorate/base'
import { childLogger, randomId } from '@quorate/base/internal'
import type { Controller, ControllerImage } from '@quorate/controller'
import type { Change } from '@quorate/store'
import type { InternalReader } from '@quorate/store/internal'
import { RpcError } from '@quorate/transport'
import type { Broker } from './broker-api.ts'
import type { BrokerData, DataHost } from './broker-data.ts'
import type { ControllerChannel } from './controller-channel.ts'
import type { LocalPartitions, PartitionName } from './delta-applier/local-partitions.ts'
import type { DeltaPublisher } from './delta-applier/publisher.ts'
import { deltaApplierReader } from './delta-applier/store-reader.ts'
import { BrokerError, type BrokerErrorCode } from './errors.ts'
import { CurrentPartitions } from './isr/current-partitions.ts'
import { InSyncSets } from './isr/in-sync-sets.ts'
import { hasSuccessor } from './isr/isr-proposal.ts'
import { PartitionTable } from './isr/partition-table.ts'
import type { Situation } from './lifecycle/catch-ups.ts'
import { Displacement } from './lifecycle/displacement.ts'
import { isPrompted, isShutdownWaiting } from './lifecycle/heartbeat-wanted.ts'
import { LifecycleDriver, storeFailed } from './lifecycle/lifecycle-driver.ts'
import type { BrokerStateName } from './lifecycle/lifecycle-state.ts'
import { Gauges } from './observing/gauges.ts'
import type { ParsedBrokerOptions } from './options.ts'

type CommonOptions = Omit<ParsedBrokerOptions, 'isCaughtUp' | 'replication'>
type AnyData = BrokerData<Broker['replicas']>

/** Connects the life cycle to the readers of the metadata. */
export class ClusterBroker implements Broker {
  readonly id: number
  readonly #logger: Logger
  readonly #partitions: PartitionTable
  readonly #current: LocalPartitions
  /** Undefined without the application's publishers. */
  readonly #ahead: CurrentPartitions | undefined
  readonly #options: CommonOptions
  readonly #displacement: Displacement
  readonly #data: AnyData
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

  constructor(options: CommonOptions, openData: (host: DataHost) => AnyData) {
    const { id, store, clock, random, logDirs } = options
    const logger = childLogger(options.logger, { broker: id })
    const incarnationId = randomId(random)
    this.id = id
    this.#logger = logger
    this.#gauges = new Gauges(options.metrics, logger)
    this.#options = options
    this.#displacement = new Displacement(id, incarnationId, clock)
    this.#partitions = new PartitionTable({
      brokerId: id,
      logDirs,
      clock,
      onIsrResized: (change) =>
        this.#gauges.increment(change > 0 ? 'broker_isr_expands' : 'broker_isr_shrinks'),
    })
    this.#ahead =
      options.publishers.length > 0
        ? new CurrentPartitions(id, this.#partitions, () => this.#newest)
        : undefined
    this.#current = this.#displacement.partitions(
      this.#ahead ?? this.#partitions,
      () => this.#newest ?? this.#partitions.image!,
    )
    const retryBackoff = { minMs: options.minRetryBackoffMs, maxMs: options.maxRetryBackoffMs }
    const brokerEpoch = (): number | undefined => this.brokerEpoch
    const ports = { brokerId: id, brokerEpoch, store, clock, random, logger, retryBackoff }
    this.#inSyncSets = new InSyncSets({ ...ports, proposer: () => this.#data.proposer })
    this.#data = openData({
      ...ports,
      incarnationId,
      logDirs,
      partitions: this.#partitions,
      inSyncSets: this.#inSyncSets,
      isServing: () => this.serving,
      isDisplaced: (image) => this.#displacement.isIn(image),
      isRestored: () => this.#isRestored,
      barrier: () => this.#barrier(),
      readerOf: (publisher) => ({ ...this.#applier([this.#watched(publisher)]), name: publisher.name }),
      onFailure: (error) => this.#driver.stop(error),
      sessionTimeoutMs: options.sessionTimeoutMs,
      gauges: this.#gauges,
    })
    const readers = this.#readers()
    this.#driver = this.#lifecycleDriver(incarnationId, readers)
    const fail = (cause: unknown): void => this.#driver.stop(storeFailed(cause))
    // Validates the readers now, although they start later.
    Promise.resolve(store.follow(readers, { signal: AbortSignal.abort() }).close()).catch(fail)
    store.failed.then(fail, fail)
    this.#driver.start()
    this.#inSyncSets.start()
    this.#data.start?.()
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

  get replicas(): Broker['replicas'] {
    return this.#data.replicas
  }

  get failed(): Promise<Error> {
    return this.#failed.promise
  }

  get serving(): boolean {
    if (!this.#driver.isServing || this.#data.rules.hasLostOrigin()) return false
    return !this.#displacement.isIn(this.#options.store.image)
  }

  throwIfNotServing(): void {
    if (this.serving) return
    const { id, state } = this
    const code: BrokerErrorCode = 'BROKER_NOT_SERVING'
    const message = `broker ${id} is ${state} and cannot serve clients; use another broker`
    throw new RpcError(code, message, { brokerId: id, state }, { retriable: true })
  }

  suspend(partition: PartitionName, options: object = {}): Promise<void> {
    return this.#data.suspensions.suspend(partition, options)
  }

  resume(partition: PartitionName): void {
    this.#data.suspensions.resume(partition)
  }

  isSuspended(partition: PartitionName): boolean {
    return this.#data.suspensions.has(partition)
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

  /** The image that may run ahead of the publishers. */
  get #newest(): ControllerImage | undefined {
    const hasEnded = this.#stopping.signal.aborted || this.#data.rules.hasLostOrigin()
    return hasEnded ? undefined : this.#options.store.image
  }

  #lifecycleDriver(incarnationId: string, allReaders: InternalReader<Controller>[]): LifecycleDriver {
    const { id, clusterId, endPoints, rack = null, logDirs, store, clock, random, readers } = this.#options
    const { registration, rules } = this.#data
    return new LifecycleDriver({
      registration: { brokerId: id, clusterId, incarnationId, listeners: endPoints, rack, logDirs },
      data: {
        ...registration,
        claim: (claim) => {
          if (claim.isOwnCluster && this.#following === undefined) this.#restoredAt = claim.restoredAt
          return registration.claim(claim)
        },
      },
      timing: this.#options,
      store,
      clock,
      random,
      logger: this.#logger,
      reached: (offset) => this.#following!.reached(offset),
      barrier: () => this.#barrier(),
      toleratesFailures: () => rules.toleratesFailures && readers.length === 0 && !this.#isRestored,
      blocksPartitions: () => this.#blocksPartitions(),
      onRegistered: (brokerEpoch) => {
        this.#displacement.firstEpoch = brokerEpoch
        this.#following = store.follow(allReaders, { readLog: false })
      },
      onChange: () => {
        this.#gauges.set('broker_serving', Number(this.serving))
        this.#data.servingChanged?.()
      },
      onStop: (error) => void this.#shutDown(error),
    })
  }

  /** A reader that calls the controller comes late, so that the others do not wait for it. */
  #readers(): InternalReader<Controller>[] {
    const { publishers: own, readers } = this.#options
    const data = this.#data
    const { before, after } = data.publishers
    const mayLag = [...before, ...own].map((one) => this.#watched(one))
    const applier = this.#applier([this.#partitions, ...mayLag, ...after])
    return [
      // A slow publisher must not delay the heartbeat.
      { name: 'prompts of the controller', read: ({ image }) => this.#answerPrompt(image) },
      ...data.readers.before,
      // The first image opens every log, and the broker is not ready until then.
      { ...applier, startsSlowly: true },
      // The later readers use the partition table, which must not wait for failing publishers.
      ...(own.length > 0 ? [applier.duringBackoff] : []),
      ...data.readers.after,
      ...readers,
      data.directories,
      { name: 'broker life cycle', read: (change) => this.#wasRead(change) },
    ]
  }

  #watched(publisher: DeltaPublisher): DeltaPublisher {
    return this.#ahead?.watch(publisher) ?? publisher
  }

  #applier(given: readonly DeltaPublisher[]): ReturnType<typeof deltaApplierReader> {
    const publishers = given.map((one) => this.#displacement.publisher(one))
    return deltaApplierReader({ brokerId: this.id, clock: this.#options.clock, publishers })
  }

  #blocksPartitions(): Situation['blocksPartitions'] {
    const { id, store, publishers } = this.#options
    if (store.image.partitions.rows.leaderships(id) === 0) return 'never'
    const mayHang = !this.#data.rules.isSlowToOpen || publishers.length > 0
    return mayHang && hasSuccessor(store.image, id) ? 'if-slow' : 'if-failing'
  }

  async #barrier(): Promise<number> {
    const { store } = this.#options
    await store.barrier({ signal: this.#stopping.signal })
    return store.offset
  }

  #answerPrompt(image: ControllerImage): void {
    if (isPrompted(this.id, image)) this.#driver.sendHeartbeat()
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
    const stop = (): Promise<unknown> => Promise.all([this.#closeFollowing(), this.#inSyncSets.close()])
    await this.#data.close(stop, () => this.#isOrderly)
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
