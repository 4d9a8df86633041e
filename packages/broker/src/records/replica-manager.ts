import { type Clock, type Logger, sleep } from '@quorate/base'
import { limitRepeats, maxPayloadBytes } from '@quorate/base/internal'
import { clusterConfig } from '@quorate/controller/internal'
import { type BrokerData, type DataHost, noSuspensions } from '../broker-data.ts'
import { Maintenance } from './cleanup/maintenance.ts'
import { partitionKey, type PartitionName } from '../delta-applier/local-partitions.ts'
import { storageFailed } from '../errors.ts'
import { keptLogs } from './failures/kept-logs.ts'
import { LocalFailures } from './failures/local-failures.ts'
import { reportWaitingPartitions } from './failures/waiting-partitions.ts'
import { DirectoryAssignments } from '../isr/directory-assignments.ts'
import { storageRegistration } from './registration.ts'
import { fetchSessions } from './replication/handlers.ts'
import { effectiveRate, Throttle, throttledRate } from './replication/throttle.ts'
import { memoryBudget } from './memory/memory-budget.ts'
import { OrderedPool } from './memory/memory-pool.ts'
import { RecordWork } from './memory/record-work.ts'
import { largestBatchBytes } from './partition/topic-config.ts'
import { clientRequests } from './replicas/client-requests.ts'
import { LeaderReviews } from './replicas/leader-reviews.ts'
import { LeadershipWatches } from './replicas/leadership-watches.ts'
import { noReplica, type RequestContext } from './replicas/led-replica.ts'
import type { ParsedReplicationOptions } from './replication/options.ts'
import { endOfTurn } from './replicas/replica-log.ts'
import { ReplicaSet } from './replicas/replica-set.ts'
import type { Replica } from './replicas/replica.ts'
import type { Replicas, ReplicasHealth } from './replicas/replicas.ts'
import { reviewReaders } from './replicas/review-readers.ts'
import { Waits } from './replicas/waits.ts'
import { WriteBuffer } from './replicas/write-buffer.ts'
import { BalancerCopies } from './replication/balancer-copies.ts'
import { Coordinators } from './replication/coordinator-link.ts'
import { FetchSessions } from './replication/fetch-sessions.ts'
import type { IsrProposer } from '../isr/in-sync-sets.ts'
import { isActive, isAway } from '../isr/isr-proposal.ts'
import type { PeerAddress } from './replication/peer-clients.ts'
import { ReplicaFetchers } from './replication/replica-fetchers.ts'
import { withIndexLogs } from './storage/index-logs.ts'
import { Stamper } from '../stamps/stamper.ts'
import { stampStorage } from './storage/ownership.ts'

type ReplicaManagerOptions = DataHost & Required<ParsedReplicationOptions>

/** The longest time by which a leader's review follows its deadline. */
const reviewIntervalMs = 250
/** Enough to keep the thread pool busy. */
const concurrentReads = 4
const stallCheckIntervalMs = 1_000

/** Connects the parts that hold a broker's records: replicas, client requests, both sides of replication, and cleanup. */
export class ReplicaManager implements BrokerData<Replicas> {
  readonly proposer: IsrProposer = this.#proposer()
  readonly directories: DirectoryAssignments
  readonly registration: BrokerData['registration']
  readonly publishers: BrokerData['publishers']
  readonly readers: BrokerData['readers']
  readonly rules: BrokerData['rules'] = {
    toleratesFailures: false,
    isSlowToOpen: true,
    hasLostOrigin: () => false,
  }
  readonly replicas: Replicas & { readonly [fetchSessions]: FetchSessions }
  readonly suspensions: BrokerData['suspensions'] = noSuspensions
  readonly #sessions: FetchSessions
  readonly #stamper: Stamper
  readonly #failures: LocalFailures
  readonly #options: ReplicaManagerOptions
  readonly #closing = new AbortController()
  readonly #set: ReplicaSet
  readonly #reviews: LeaderReviews
  readonly #waits: Waits
  readonly #watches: LeadershipWatches
  readonly #copies: BalancerCopies
  readonly #fetchers: ReplicaFetchers
  readonly #coordinators: Coordinators
  readonly #maintenance: Maintenance
  #maintaining: Promise<unknown> | undefined

  constructor(options: ReplicaManagerOptions) {
    const { brokerId, clock, isServing, replicaFetchWaitMs, replicaLagTimeMaxMs: maxLagMs } = options
    const { maxFrameBytes, inSyncSets } = options
    const maxBatchBytes = Math.min(largestBatchBytes, maxPayloadBytes(maxFrameBytes))
    const logger = limitProblems(options.logger, clock)
    const storage = withIndexLogs(options.storage)
    this.#stamper = new Stamper({ ...options, logger }, (history) => stampStorage(options.storage, history))
    const buffer = new WriteBuffer(options.maxBufferedBytes)
    const memory = memoryBudget(options.memoryBudgetBytes)
    const work = new RecordWork(clock, memory.decompressed, options.maxDecompressedBytes)
    const fail = (error: unknown): void => options.onFailure(error as Error)
    const reviews = new LeaderReviews(
      clock,
      Math.min(reviewIntervalMs, maxLagMs / 2),
      this.#closing.signal,
      fail,
    )
    const onFailure = (log: string, error: unknown): void =>
      options.onFailure(storageFailed(set.get(log)?.name ?? log, error))
    const failures: LocalFailures = new LocalFailures({
      ...options,
      storage,
      logger,
      onFailure,
      replicas: () => set,
      sendDirectories: () => this.directories.send(),
    })
    const throttle = (side: 'leader' | 'follower'): Throttle =>
      new Throttle(clock, () => effectiveRate(set.image, brokerId, side))
    const copies: BalancerCopies = new BalancerCopies({
      ...options,
      logger,
      room: failures.disk.forCopies,
      replicas: () => set.values(),
    })
    const set: ReplicaSet = new ReplicaSet({
      brokerId,
      failures,
      restoredAt: () => options.store.restoredAt ?? 0,
      throttledRate: (side) => throttledRate(set.image, brokerId, side),
      onLoaded: () => copies.count(),
      storage,
      clock,
      logger,
      maxLagMs,
      wallTime: () => clock.wallTime(),
      buffer: (bytes) => buffer.add(bytes),
      isEligible: (id, epoch) => isActive(set.image, id) && set.image.brokers.get(id)?.brokerEpoch === epoch,
      isAway: (id) => isAway(set.image, id),
      onWritten: (usesReserve) => {
        if (!usesReserve) failures.disk.written()
        this.#stamper.changed()
      },
      onDiskFull: (error) => failures.disk.refused(error),
      onDamage: (replica, error) => failures.repairs.begin(replica, error),
      onFailure,
      onRoleChange: (replica) => this.#roleChanged(replica),
      onProposal: ({ partition }) => inSyncSets.submit(partition),
      onUrgentProposal: ({ partition }) => {
        inSyncSets.expedite(partition)
        // The controller may have accepted it before the producer arrived.
        this.#anticipateIsr(partition)
      },
      onDeadline: (replica, deadlineMs) => reviews.add(replica, deadlineMs),
    })
    this.#options = options
    this.#failures = failures
    this.#set = set
    this.#copies = copies
    this.#reviews = reviews
    this.#waits = new Waits(clock, options.maxWaitingRequests)
    this.#watches = new LeadershipWatches(isServing, fail)
    this.#sessions = new FetchSessions(
      { clock, logger, maxFrameBytes, throttle: throttle('leader'), find: (key) => set.get(key) },
      (id) => set.image.brokers.get(id)?.brokerEpoch,
    )
    this.#fetchers = new ReplicaFetchers({
      ...options,
      logger,
      throttle: throttle('follower'),
      copies,
      keep: (key, pieces) => failures.aside.keep(key, pieces),
      maxWaitMs: replicaFetchWaitMs,
      // A follower must be able to replace a dead connection before it leaves the ISR.
      transferTimeoutMs: maxLagMs / 3,
      addressOf: (id) => this.#addressOf(id),
    })
    this.#coordinators = new Coordinators(
      { ...options, logger, addressOf: (id) => this.#addressOf(id) },
      maxBatchBytes,
    )
    const producerExpirationMs = (): number => Number(clusterConfig(set.image, 'producer.id.expiration.ms'))
    const onCompacted = (replica: Replica): void => this.#fetchers.compacted(replica)
    this.#maintenance = new Maintenance(
      {
        ...options,
        logger,
        work,
        maxBatchBytes,
        replicas: () => set.values(),
        index: set.index,
        producerExpirationMs,
        onCompacted,
      },
      this.#closing.signal,
    )
    const requests: RequestContext = {
      ...options,
      logger,
      buffer,
      memory,
      readSlots: new OrderedPool(concurrentReads),
      work,
      maxBatchBytes,
      stallReasonOf: (replica) => this.#fetchers.stallReasonOf(replica),
      waits: this.#waits,
      isDiskFull: () => failures.disk.isFull,
      find: (partition) => this.#find(partition),
      exists: ({ topicId, partitionId }) => set.image.partitions.get([topicId, partitionId]) !== undefined,
    }
    this.directories = new DirectoryAssignments({ ...options, offline: failures })
    this.registration = storageRegistration(options, this.#stamper, failures, this.#closing.signal)
    this.publishers = { before: [set], after: [] }
    this.readers = { before: [], after: reviewReaders(set, options) }
    this.replicas = {
      [fetchSessions]: this.#sessions,
      ...clientRequests(requests),
      compact: async (partition) => {
        const replica = this.#find(partition)
        return replica === undefined ? noReplica(requests, partition) : this.#maintenance.cleanUpNow(replica)
      },
      coordinators: this.#coordinators,
      keptLogs: keptLogs(failures.aside, logger),
      health: () => this.#health(),
      watchLeadership: (topicName, listener) => {
        const unwatch = this.#watches.add(topicName, listener)
        this.#watches.refreshTopics((name) => set.ofTopic(name))
        return unwatch
      },
    }
  }

  start(): void {
    const { signal } = this.#closing
    const loops = [
      ...this.#maintenance.run(),
      this.#failures.disk.run(signal),
      this.#copies.keepCounting(signal),
      this.#copies.keepReporting(signal),
      this.#measureTransactions(),
      this.#measureStalls(),
      reportWaitingPartitions(this.#options, signal),
    ]
    const report = (error: unknown): void => {
      if (error !== signal.reason) this.#options.onFailure(error as Error)
    }
    this.#maintaining = Promise.all(loops.map((loop) => loop.catch(report)))
  }

  servingChanged(): void {
    this.#waits.recheck()
    this.#watches.refreshTopics((name) => this.#set.ofTopic(name))
  }

  async close(stopReaders: () => Promise<unknown>, isOrderly: () => boolean): Promise<void> {
    await stopReaders()
    this.#closing.abort(new Error('the broker is stopping'))
    this.#sessions.close()
    this.#failures.close()
    await Promise.allSettled([this.#stamper.idle(), this.#maintaining])
    await this.#maintenance.idle()
    await this.#set.close()
    await Promise.all([this.#fetchers.close(), this.#coordinators.close(), this.#stamper.close(isOrderly())])
  }

  /** The ISR changes that the leaders have decided on. */
  #proposer(): IsrProposer {
    return {
      proposal: ({ topicId, partitionId }) => {
        const change = this.#find({ topicId, partitionId })?.leader?.proposal
        return change && { topicId, partitionId, ...change }
      },
      urgentAccepted: (proposal) => this.#anticipateIsr(proposal),
      rejected: (proposal) => {
        const replica = this.#find(proposal)
        if (replica?.leader === undefined) return
        replica.leader.rejected(proposal)
        this.#reviews.add(replica, -Infinity)
      },
    }
  }

  #find({ topicId, partitionId }: PartitionName): Replica | undefined {
    return this.#set.get(partitionKey(topicId, partitionId))
  }

  /** It waits for the end of the turn, because the replica may be in a review. */
  #anticipateIsr(partition: PartitionName): void {
    const { store, onFailure } = this.#options
    const replica = this.#find(partition)
    if (replica === undefined) return
    endOfTurn()
      .then(() => this.#set.anticipateIsr(replica, store.image))
      .catch(onFailure)
  }

  #health(): ReplicasHealth {
    const { aside, disk, held, repairs } = this.#failures
    const { count: stalledReplicas, reason: stallReason } = this.#fetchers.stalls
    return {
      underMinIsrPartitions: this.#set.index.underMinIsr.size,
      isDiskFull: disk.isFull,
      failedWrites: disk.failedWrites,
      damagedReplicas: repairs.replicas.size,
      heldReplicas: held.size,
      keptLogs: aside.kept().length,
      oldestTransactionMs: this.#oldestTransactionMs(),
      stalledReplicas,
      ...(stallReason !== undefined && { stallReason }),
      ...(disk.space?.totalBytes !== undefined && { totalBytes: disk.space.totalBytes }),
      ...(disk.space && { freeBytes: disk.space.freeBytes }),
    }
  }

  #oldestTransactionMs(): number {
    return this.#set.index.oldestTransactionMs(this.#options.clock.wallTime())
  }

  async #measureTransactions(): Promise<never> {
    const { clock, checkpointIntervalMs, gauges } = this.#options
    for (;;) {
      gauges.set('broker_oldest_transaction_ms', this.#oldestTransactionMs())
      await sleep(clock, checkpointIntervalMs, this.#closing.signal)
    }
  }

  async #measureStalls(): Promise<never> {
    const { clock, logger, storage, gauges } = this.#options
    for (let wasStalled = false, reportedMs = 0; ;) {
      const waitMs = Math.floor(storage.writeWaitMs ?? 0)
      if (waitMs > reportedMs) gauges.increment('broker_write_wait_ms', waitMs - reportedMs)
      reportedMs = waitMs
      const { count, reason } = this.#fetchers.stalls
      gauges.set('broker_stalled_replicas', count)
      if (count > 0 && !wasStalled) logger.warn({ count, reason }, 'followed replicas are stalled')
      if (count === 0 && wasStalled) logger.info({}, 'no followed replica is stalled any more')
      wasStalled = count > 0
      await sleep(clock, stallCheckIntervalMs, this.#closing.signal)
    }
  }

  #roleChanged(replica: Replica): void {
    if (replica.leader === undefined) this.#reviews.remove(replica)
    this.#fetchers.replicaChanged(replica)
    this.#sessions.replicaChanged(replica)
    this.#watches.refresh([replica])
    this.#failures.replicaChanged(replica)
  }

  #addressOf(brokerId: number): PeerAddress {
    const { listenerName } = this.#options
    const endPoint = this.#set.image.brokers
      .get(brokerId)
      ?.endPoints.find(({ name }) => name === listenerName)
    if (endPoint !== undefined) return endPoint
    throw new Error(
      `broker ${brokerId} has no end point named ${listenerName}; give every broker the same listenerName`,
    )
  }
}

/** Clients and peers can cause the same warning or error without limit. */
function limitProblems(logger: Logger, clock: Clock): Logger {
  return { ...limitRepeats(logger, clock), info: (fields, message) => logger.info(fields, message) }
}
