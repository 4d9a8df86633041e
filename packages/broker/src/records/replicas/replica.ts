import type { Clock, Logger } from '@quorate/base'
import { type ControllerImage, OfflineDirectory } from '@quorate/controller'
import { hasTarget, moveKey, ownMoves } from '@quorate/controller/internal'
import { directoryOf, type LocalPartition, partitionKey } from '../../delta-applier/local-partitions.ts'
import type { Repair } from '../partition/repair-plan.ts'
import { type LeaderFacts, LeaderState } from '../partition/leader-state.ts'
import type { TopicConfig } from '../partition/topic-config.ts'
import { Serial } from '../../serial.ts'
import { type LogContext, ReplicaLog } from './replica-log.ts'

/** What the replicas of one broker share. */
export interface ReplicaContext
  extends LogContext, Required<Pick<LeaderFacts, 'isAway' | 'isEligible' | 'maxLagMs'>> {
  readonly brokerId: number
  readonly clock: Clock
  readonly logger: Logger
  /** The metadata that was published last. */
  readonly image: () => ControllerImage
  /** The rate that an operator has set for this broker's throttled replicas, if any. */
  readonly throttledRate: (side: 'leader' | 'follower') => number | undefined
  readonly configOf: (topicName: string) => TopicConfig
  /** The replica gave up its role or took one, or its metadata changed. */
  readonly onRoleChange: (replica: Replica) => void
  /** The replica's log has lost data. */
  readonly onDamage: (replica: Replica, error: unknown) => void
  /** The replica has a new ISR change for the controller. */
  readonly onProposal: (replica: Replica) => void
  /** A producer waits for that change. */
  readonly onUrgentProposal: (replica: Replica) => void
  /** The replica's role or log may have changed. */
  readonly onReviewed: (replica: Replica) => void
  /** The replica must be reviewed again at this time. */
  readonly onDeadline: (replica: Replica, deadlineMs: number) => void
}

/** Waits for changes of a replica. `onChange` gets the watcher itself, so that many watchers can share one function. */
interface Watcher {
  onChange(watcher: this): void
}

/** One partition on this broker: connects its log with its role, and tells waiting requests when either changes. */
export class Replica {
  readonly key: string
  log: ReplicaLog
  partition: LocalPartition
  /** Set while it leads. */
  leader: LeaderState | undefined
  /** Set while it follows a leader. Between two roles, neither is set. */
  following: Pick<LocalPartition, 'leader' | 'leaderEpoch'> | undefined
  /** Set from when its log is found damaged until a new copy is in the ISR. */
  repair: Repair | undefined
  /** Set from its first {@link Replica.assign}, when its log is loaded, until it retires. */
  isAssigned = false
  /** Whether it has ever had a role in this process. */
  hasServed = false
  readonly #context: ReplicaContext
  #watchers: Set<Watcher> | undefined
  /** Counts role changes, so that one that waited for the log can tell that it is obsolete. */
  #roleChanges = 0
  #appends: Serial | undefined

  constructor(partition: LocalPartition, context: ReplicaContext) {
    this.key = partitionKey(partition.topicId, partition.partitionId)
    this.partition = partition
    this.#context = context
    this.log = this.renewLog()
  }

  /** The partition as people know it. */
  get name(): string {
    return `${this.partition.topicName}-${this.partition.partitionId}`
  }

  get config(): TopicConfig {
    return this.#context.configOf(this.partition.topicName)
  }

  get hasRole(): boolean {
    return this.leader !== undefined || this.following !== undefined
  }

  /** Whether it leads, and has records that wait for the ISR. So do their producers, or with `acks: 1` their consumers. */
  get hasUncommitted(): boolean {
    return this.leader !== undefined && this.log.highWatermark < this.log.nextOffset
  }

  /** Whether the controller waits to compare its log with those of the other replicas. */
  get isHeld(): boolean {
    return directoryOf(this.partition, this.#context.brokerId) === OfflineDirectory.held
  }

  /** Whether its log proves that the metadata has gone back in time. */
  get isAheadOfMetadata(): boolean {
    return this.log.lastEpoch > this.partition.leaderEpoch
  }

  /** Whether the balancer is copying the partition to this broker. An operator who gives it another target has taken the move over. */
  get isBalancerCopy(): boolean {
    const move = this.isAssigned ? this.#moveTo(this.#context.brokerId) : undefined
    return move !== undefined && hasTarget(this.partition, move.replicas)
  }

  /** Whether the topic or the balancer throttles this replica as a leader or follower, when the follower is `followerId`. The ISR is exempt, and so is any other follower for which producers wait. */
  isThrottled(side: 'leader' | 'follower', followerId: number): boolean {
    const { isr, partitionId } = this.partition
    if (isr.includes(followerId)) return false
    const replicas = this.config.throttled[side]
    const { brokerId, throttledRate } = this.#context
    const isListed = replicas.has('*') || replicas.has(`${partitionId}:${brokerId}`)
    const balancerRate = this.#moveTo(followerId)?.bytesPerSecond
    if (!isListed && balancerRate === undefined) return false
    const rate = throttledRate(side) ?? balancerRate ?? Infinity
    return rate < Infinity && !this.awaits(followerId)
  }

  /** Whether it leads, and its high watermark waits for a follower. */
  awaits(followerId: number): boolean {
    return this.leader?.awaits(followerId, this.#facts()) === true
  }

  /** Continues with an empty log. The previous one must be closed. */
  renewLog(): ReplicaLog {
    return (this.log = new ReplicaLog(this.key, this.#context, this))
  }

  logDamaged(error: unknown): void {
    this.#context.onDamage(this, error)
  }

  /** Calls `watcher` whenever the role or an offset may have changed, until {@link Replica.unwatch}. */
  watch(watcher: Watcher): void {
    ;(this.#watchers ??= new Set()).add(watcher)
  }

  unwatch(watcher: Watcher): void {
    this.#watchers?.delete(watcher)
  }

  /** Runs `task` after those of earlier appends, so that a batch which is slow to validate keeps its place. */
  inAppendOrder<Result>(task: () => Promise<Result>): Promise<Result> {
    return (this.#appends ??= new Serial()).run(task)
  }

  /** Takes the role that `partition` gives it, once the writes of its previous role are finished. A log that cannot be trusted takes none. */
  assign(partition: LocalPartition): void {
    const { isr } = this.partition
    this.isAssigned = true
    this.partition = partition
    this.log.replicatedOffset = 0
    this.resign()
    const roleChanges = this.#roleChanges
    const begin = (): void => {
      if (roleChanges !== this.#roleChanges) return
      const { role, leader, leaderEpoch } = this.partition
      const mayFollow = leader >= 0 && !this.isAheadOfMetadata && this.repair?.isCopying !== false
      if (mayFollow && role === 'follower') this.following = { leader, leaderEpoch }
      else if (mayFollow && this.repair === undefined)
        this.leader = new LeaderState(this.partition, this.log, this.#context.clock.now())
      if (this.leader !== undefined && this.partition.leaderRecoveryState !== 0)
        this.#context.logger.warn(
          { partition: this.name, leaderEpoch, endOffset: this.log.endOffset },
          'this broker leads after an unclean election, so the partition may lack acknowledged records',
        )
      this.hasServed ||= mayFollow
      this.#sealAfter(isr)
      this.review()
      this.#context.onRoleChange(this)
    }
    if (this.log.busy === undefined) begin()
    else void this.log.busy.then(begin)
  }

  /** Applies a change within the same leader epoch. */
  update(partition: LocalPartition): void {
    if (partition.replicas.some((id) => !this.partition.replicas.includes(id))) this.log.replicatedOffset = 0
    const { isr } = this.partition
    this.partition = partition
    this.#sealAfter(isr)
    this.leader?.partitionChanged(partition, this.#context.clock.now())
    this.review()
    this.#context.onRoleChange(this)
  }

  /** Gives up its role for good, before it is closed. */
  retire(): void {
    this.isAssigned = false
    this.resign()
    this.#context.onRoleChange(this)
  }

  /** Gives up its role. Waiting requests fail. */
  resign(): void {
    this.#roleChanges++
    if (!this.hasRole) return
    this.leader = this.following = undefined
    this.log.producers.invalidateTokens()
    this.review()
    this.#context.onRoleChange(this)
  }

  /** Lets the leader act on what has happened, and wakes the waiting requests. */
  review(): void {
    const { leader, log } = this
    if (leader !== undefined) {
      const { onProposal, onDeadline } = this.#context
      const { config } = this
      const { compacts, deletes, retentionBytes } = config
      const facts = this.#facts(config)
      leader.appended(log.endOffset, facts.nowMs)
      if (leader.decide(facts) !== undefined) onProposal(this)
      log.highWatermark = leader.highWatermark
      if (this.hasUncommitted) this.expediteProposal()
      log.replicatedOffset = compacts ? leader.replicatedOffset : 0
      log.compactedOffset = compacts ? leader.compactedOffset(log.cleaner.cleanOffset) : 0
      if (deletes && retentionBytes < Infinity) log.limitSize(retentionBytes)
      const deadlineMs = leader.deadlineMs(facts)
      if (deadlineMs < Infinity) onDeadline(this, deadlineMs)
    }
    this.#context.onReviewed(this)
    if (this.#watchers !== undefined) for (const watcher of this.#watchers) watcher.onChange(watcher)
  }

  /** Lets its ISR change, if it has one, pass those of idle partitions. */
  expediteProposal(): void {
    if (this.leader?.proposal !== undefined) this.#context.onUrgentProposal(this)
  }

  /** The balancer's row of this partition, while a new replica on that broker is outside the ISR. */
  #moveTo(brokerId: number): ReturnType<typeof ownMoves.get> {
    const { addingReplicas, isr } = this.partition
    if (!addingReplicas.includes(brokerId) || isr.includes(brokerId)) return undefined
    return ownMoves.get(this.#context.image(), moveKey(this.partition))
  }

  #facts({ minInsyncReplicas } = this.config): LeaderFacts {
    const { clock, isAway, isEligible, maxLagMs } = this.#context
    return { nowMs: clock.now(), maxLagMs, minInsyncReplicas, isAway, isEligible }
  }

  /**
   * A replica that has left the ISR is not awaited when this one discards its last write. So that write must not be one which the two
   * have shared, and a checkpoint follows it.
   */
  #sealAfter(formerIsr: readonly number[]): void {
    const { isr } = this.partition
    const staysInSync = isr.includes(this.#context.brokerId) && this.repair === undefined
    if (staysInSync && formerIsr.some((id) => !isr.includes(id))) void this.log.checkpoint()
  }
}
