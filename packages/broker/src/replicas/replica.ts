import type { Clock, Logger } from '@quorate/base'
import { type LocalPartition, partitionKey } from '../delta-applier/local-partitions.ts'
import { type LeaderFacts, LeaderState } from '../partition/leader-state.ts'
import type { TopicConfig } from '../partition/topic-config.ts'
import { type LogContext, ReplicaLog } from './replica-log.ts'

/** What the replicas of one broker share. */
export interface ReplicaContext extends LogContext, Pick<LeaderFacts, 'isEligible' | 'maxLagMs'> {
  readonly clock: Clock
  readonly logger: Logger
  readonly configOf: (topicName: string) => TopicConfig
  /** The replica gave up its role or took one, or its metadata changed. */
  readonly onRoleChange: (replica: Replica) => void
  /** The replica has a new ISR change for the controller. */
  readonly onProposal: (replica: Replica) => void
  /** The replica must be reviewed again as time passes. */
  readonly onUnsettled: (replica: Replica) => void
}

/** One partition on this broker: connects its log with its role, and tells waiting requests when either changes. */
export class Replica {
  readonly key: string
  readonly log: ReplicaLog
  partition: LocalPartition
  /** Set while it leads. */
  leader: LeaderState | undefined
  /** Set while it follows a leader. Between two roles, neither is set. */
  following: Pick<LocalPartition, 'leader' | 'leaderEpoch'> | undefined
  readonly #context: ReplicaContext
  #watchers: Set<() => void> | undefined
  /** Counts role changes, so that one that waited for the log can tell that it is obsolete. */
  #roleChanges = 0
  #lastAppend: Promise<unknown> | undefined

  constructor(partition: LocalPartition, context: ReplicaContext) {
    this.key = partitionKey(partition.topicId, partition.partitionId)
    this.partition = partition
    this.#context = context
    this.log = new ReplicaLog(this.key, context, () => this.review())
  }

  /** The partition as people know it. */
  get name(): string {
    return `${this.partition.topicName}-${this.partition.partitionId}`
  }

  get config(): TopicConfig {
    return this.#context.configOf(this.partition.topicName)
  }

  /** Calls `watcher` whenever the role or an offset may have changed, until {@link Replica.unwatch}. */
  watch(watcher: () => void): void {
    ;(this.#watchers ??= new Set()).add(watcher)
  }

  unwatch(watcher: () => void): void {
    this.#watchers?.delete(watcher)
  }

  /** Runs `task` after those of earlier appends, so that a batch which is slow to validate keeps its place. */
  inAppendOrder<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#lastAppend?.then(task, task) ?? task()
    return (this.#lastAppend = result)
  }

  /** Takes the role that `partition` gives it, once the writes of its previous role are finished. */
  assign(partition: LocalPartition): void {
    this.partition = partition
    this.log.replicatedOffset = 0
    this.resign()
    const roleChanges = this.#roleChanges
    const begin = (): void => {
      if (roleChanges !== this.#roleChanges) return
      const { role, leader, leaderEpoch } = this.partition
      if (role === 'leader')
        this.leader = new LeaderState(this.partition, this.log, this.#context.clock.now())
      else if (leader >= 0) this.following = { leader, leaderEpoch }
      this.review()
      this.#context.onRoleChange(this)
    }
    if (this.log.busy === undefined) begin()
    else void this.log.busy.then(begin)
  }

  /** Applies a change within the same leader epoch. */
  update(partition: LocalPartition): void {
    if (partition.replicas.some((id) => !this.partition.replicas.includes(id))) this.log.replicatedOffset = 0
    this.partition = partition
    this.leader?.partitionChanged(partition, this.#context.clock.now())
    this.review()
    this.#context.onRoleChange(this)
  }

  /** Gives up its role. Waiting requests fail. */
  resign(): void {
    this.#roleChanges++
    if (this.leader === undefined && this.following === undefined) return
    this.leader = this.following = undefined
    this.review()
    this.#context.onRoleChange(this)
  }

  /** Lets the leader act on what has happened, and wakes the waiting requests. */
  review(): void {
    const { leader, log } = this
    if (leader !== undefined) {
      const { clock, isEligible, maxLagMs, onProposal, onUnsettled } = this.#context
      const { minInsyncReplicas, compacts } = this.config
      const nowMs = clock.now()
      leader.appended(log.endOffset, nowMs)
      if (leader.decide({ nowMs, maxLagMs, minInsyncReplicas, isEligible }) !== undefined) onProposal(this)
      log.highWatermark = leader.highWatermark
      log.replicatedOffset = compacts ? leader.replicatedOffset : 0
      if (!leader.isSettled) onUnsettled(this)
    }
    if (this.#watchers !== undefined) for (const watcher of this.#watchers) watcher()
  }
}
