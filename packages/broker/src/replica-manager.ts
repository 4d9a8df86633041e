import { type BackoffLimits, type Clock, limitRepeats, type Logger, type Random } from '@quorate/base'
import { clusterConfig } from '@quorate/controller'
import { Maintenance } from './cleanup/maintenance.ts'
import { partitionKey, type PartitionName } from './delta-applier/local-partitions.ts'
import type { DeltaPublisher } from './delta-applier/publisher.ts'
import { storageFailed } from './errors.ts'
import { memoryBudget } from './memory/memory-budget.ts'
import { OrderedPool } from './memory/memory-pool.ts'
import { RecordWork } from './memory/record-work.ts'
import { clientRequests } from './replicas/client-requests.ts'
import { LeaderReviews } from './replicas/leader-reviews.ts'
import { LeadershipWatches } from './replicas/leadership-watches.ts'
import { noReplica, type RequestContext } from './replicas/led-replica.ts'
import type { ParsedReplicationOptions } from './replication/options.ts'
import { ReplicaSet } from './replicas/replica-set.ts'
import type { Replica } from './replicas/replica.ts'
import type { Replicas, ReplicasHealth } from './replicas/replicas.ts'
import { Waits } from './replicas/waits.ts'
import { WriteBuffer } from './replicas/write-buffer.ts'
import { FetchSessions } from './replication/fetch-sessions.ts'
import type { IsrProposer } from './replication/in-sync-sets.ts'
import { isActive } from './replication/isr-proposal.ts'
import { type PeerAddress, ReplicaFetchers } from './replication/replica-fetchers.ts'
import { type Claim, claimStorage } from './storage/ownership.ts'

/** What the replicas of a broker need from it. */
export interface ReplicaManagerOptions extends Required<ParsedReplicationOptions> {
  readonly brokerId: number
  readonly brokerEpoch: () => number | undefined
  readonly isServing: () => boolean
  /** A partition has an ISR change to send. */
  readonly onProposal: (partition: PartitionName) => void
  /** The broker must stop. */
  readonly onFailure: (error: Error) => void
  readonly retryBackoff: BackoffLimits
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

/** The longest time between two reviews of a leader whose ISR may have to change. */
const reviewIntervalMs = 250
/** Enough to keep the thread pool busy. */
const concurrentReads = 4

/** Connects the parts that hold a broker's records: replicas, client requests, both sides of replication, and cleanup. */
export class ReplicaManager {
  readonly replicas: Replicas
  readonly sessions: FetchSessions
  readonly #options: ReplicaManagerOptions
  readonly #logger: Logger
  readonly #closing = new AbortController()
  readonly #set: ReplicaSet
  readonly #waits: Waits
  readonly #watches: LeadershipWatches
  readonly #fetchers: ReplicaFetchers
  readonly #maintenance: Maintenance
  #isDiskFull = false
  #claim: Promise<unknown> | undefined
  #maintaining: Promise<void> | undefined

  constructor(options: ReplicaManagerOptions) {
    const { clock, isServing, replicaFetchWaitMs, replicaLagTimeMaxMs: maxLagMs } = options
    const logger = limitProblems(options.logger, clock)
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
    const set = new ReplicaSet({
      storage: options.storage,
      clock,
      logger,
      maxLagMs,
      wallTime: () => clock.wallTime(),
      buffer: (bytes) => buffer.add(bytes),
      isEligible: (id, epoch) => isActive(set.image, id) && set.image.brokers.get(id)?.brokerEpoch === epoch,
      onWritten: () => (this.#isDiskFull = false),
      onFailure: (log, error, isDiskFull) => this.#storageFailed(log, error, isDiskFull),
      onRoleChange: (replica) => this.#roleChanged(replica),
      onProposal: ({ partition }) => options.onProposal(partition),
      onUnsettled: (replica) => reviews.add(replica),
    })
    this.#options = options
    this.#logger = logger
    this.#set = set
    this.#waits = new Waits(clock, options.maxWaitingRequests)
    this.#watches = new LeadershipWatches(isServing, fail)
    this.sessions = new FetchSessions(
      { clock, logger, find: (key) => set.get(key) },
      (brokerId) => set.image.brokers.get(brokerId)?.brokerEpoch,
    )
    this.#fetchers = new ReplicaFetchers({
      ...options,
      logger,
      maxWaitMs: replicaFetchWaitMs,
      // A follower must be able to replace a dead connection before it leaves the ISR.
      requestTimeoutMs: replicaFetchWaitMs + maxLagMs / 3,
      addressOf: (brokerId) => this.#addressOf(brokerId),
    })
    const producerExpirationMs = (): number => Number(clusterConfig(set.image, 'producer.id.expiration.ms'))
    this.#maintenance = new Maintenance(
      { ...options, logger, work, replicas: () => set.values(), producerExpirationMs },
      this.#closing.signal,
    )
    const requests: RequestContext = {
      ...options,
      logger,
      buffer,
      memory,
      readSlots: new OrderedPool(concurrentReads),
      work,
      waits: this.#waits,
      find: (partition) => this.#find(partition),
      exists: ({ topicId, partitionId }) => set.image.partitions.get([topicId, partitionId]) !== undefined,
    }
    this.replicas = {
      ...clientRequests(requests),
      compact: async (partition) => {
        const replica = this.#find(partition)
        return replica === undefined ? noReplica(requests, partition) : this.#maintenance.cleanUpNow(replica)
      },
      health: () => this.#health(),
      watchLeadership: (topicName, listener) => {
        const unwatch = this.#watches.add(topicName, listener)
        this.#watches.refresh(set.values())
        return unwatch
      },
    }
  }

  get publisher(): DeltaPublisher {
    return this.#set
  }

  /** The ISR changes that the leaders have decided on. */
  get proposer(): IsrProposer {
    return {
      proposal: ({ topicId, partitionId }) => {
        const change = this.#find({ topicId, partitionId })?.leader?.proposal
        return change && { topicId, partitionId, ...change }
      },
      rejected: (proposal) => this.#find(proposal)?.leader?.rejected(proposal),
    }
  }

  start(): void {
    this.#maintaining = this.#maintenance.run()
  }

  /** See {@link claimStorage}. */
  claimStorage(claim: Claim): Promise<boolean> {
    return (this.#claim = claimStorage(this.#options.storage, claim))
  }

  /** The broker began or ceased to serve clients. */
  servingChanged(): void {
    this.#waits.recheck()
    this.#watches.refresh(this.#set.values())
  }

  /** Call it after the last publication. */
  async close(): Promise<void> {
    this.#closing.abort(new Error('the broker is stopping'))
    this.sessions.close()
    await Promise.allSettled([this.#claim, this.#maintaining])
    await this.#set.close()
    await this.#fetchers.close()
  }

  #find({ topicId, partitionId }: PartitionName): Replica | undefined {
    return this.#set.get(partitionKey(topicId, partitionId))
  }

  #health(): ReplicasHealth {
    let underMinIsrPartitions = 0
    for (const replica of this.#set.values())
      if (replica.leader?.isUnderMinIsr(replica.config.minInsyncReplicas)) underMinIsrPartitions++
    return { underMinIsrPartitions, isDiskFull: this.#isDiskFull }
  }

  #roleChanged(replica: Replica): void {
    this.#fetchers.replicaChanged(replica)
    this.sessions.replicaChanged(replica)
    this.#watches.refresh([replica])
  }

  #storageFailed(log: string, err: unknown, isDiskFull: boolean): void {
    const name = this.#set.get(log)?.name ?? log
    this.#isDiskFull ||= isDiskFull
    if (isDiskFull)
      this.#logger.error({ err, partition: name }, 'the disk is full; writes fail until space is freed')
    else this.#options.onFailure(storageFailed(name, err))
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
