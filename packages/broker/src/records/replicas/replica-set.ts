import { type ControllerImage, emptyImage, OfflineDirectory } from '@quorate/controller'
import { inTurns, type Turns } from '../../delta-applier/in-turns.ts'
import {
  directoryOf,
  type LocalPartition,
  localPartition,
  partitionKey,
} from '../../delta-applier/local-partitions.ts'
import type { DeltaPublisher, LocalChanges } from '../../delta-applier/publisher.ts'
import { SharedLists } from '../lists.ts'
import { type TopicConfig, topicConfig } from '../partition/topic-config.ts'
import type { LogKind, LogName } from '../partition/log-name.ts'
import { forEach, visitAll } from '../../serial.ts'
import { type ConfigScope, configScope } from './config-scope.ts'
import { keptPartition } from './kept-partition.ts'
import { LogRemovals } from './log-removals.ts'
import { changesIndex, ReplicaIndex } from './replica-index.ts'
import { Replica, type ReplicaContext } from './replica.ts'

/** Logs that are loaded at once. */
const logsAtOnce = 32
/** Logs that are closed at once, whose checkpoints share a sync. */
const closesAtOnce = 500

/** The logs that no replica uses, and the repairs of damaged replicas. */
interface Failures {
  readonly aside: {
    load(): Promise<LogName[]>
    of(key: string, kind: LogKind): readonly LogName[]
    kept(): LogName[]
    isForeign(name: string): boolean
    setAside(name: string, key: string, kind: LogKind): Promise<void>
    putBack(log: LogName): Promise<void>
    delete(name: string): Promise<void>
  }
  readonly disk: { readonly isFull: boolean }
  readonly repairs: { resume(replica: Replica): void; close(replica: Replica): Promise<void> }
}

/** What a {@link ReplicaSet} needs beside the context of its replicas. */
export interface ReplicaSetContext extends Omit<ReplicaContext, 'configOf' | 'image' | 'onReviewed'> {
  readonly failures: Failures
  /** The offset at which the metadata resumed after its last restore or recovery. */
  readonly restoredAt: () => number
  /** The stored logs have been loaded, and no replica has a role yet. */
  readonly onLoaded: () => Promise<void>
}

/** The replicas of a broker. As a publisher of the delta applier, it creates them, gives them their roles and deletes them. */
export class ReplicaSet implements DeltaPublisher {
  readonly name = 'replicas'
  /** The metadata that was published last. */
  image: ControllerImage = emptyImage()
  readonly index = new ReplicaIndex()
  readonly #context: ReplicaContext & ReplicaSetContext
  readonly #replicas = new Map<string, Replica>()
  readonly #configs = new Map<string, TopicConfig>()
  readonly #lists = new SharedLists()
  readonly #removals: LogRemovals
  /** The states that leaders have taken before their publication. */
  readonly #anticipated = new WeakSet<LocalPartition>()

  #offset = 0
  /** The image that the next changes start from. After a failed `publish`, it is older than `image`. */
  #accepted: ControllerImage = this.image

  constructor(context: ReplicaSetContext) {
    this.#context = {
      ...context,
      image: () => this.image,
      configOf: (topicName) => this.#configOf(topicName),
      onReviewed: (replica) => this.index.update(replica),
    }
    const { failures, onFailure } = context
    this.#removals = new LogRemovals({ isDiskFull: () => failures.disk.isFull, onFailure })
  }

  get(key: string): Replica | undefined {
    return this.#replicas.get(key)
  }

  values(): Iterable<Replica> {
    return this.#replicas.values()
  }

  *ofTopic(name: string): Generator<Replica> {
    const { topics, partitions } = this.image
    for (const { topicId } of topics.where({ name }))
      for (const { partitionId } of partitions.rows.of(topicId)) {
        const replica = this.get(partitionKey(topicId, partitionId))
        if (replica !== undefined) yield replica
      }
  }

  async publish(changes: LocalChanges, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { image, reset, deletes, leaders, followers, isrChanges, configs } = changes
    const turns = { clock: this.#context.clock, signal }
    this.image = image
    const scope = configScope(this.#accepted, changes)
    if (scope === 'all' || deletes.length > 0) this.#configs.clear()
    else for (const topicName of scope) this.#configs.delete(topicName)
    if (reset) await this.#recover([...leaders, ...followers], turns)
    const restoredAt = this.#context.restoredAt()
    // A partition that vanishes in a recovery was forgotten, not removed.
    const wasRestored = this.#offset < restoredAt && restoredAt <= changes.offset
    await inTurns(deletes, (partition) => this.#retire(partition, { keeps: wasRestored }), turns)
    await this.#adopt(followers, turns)
    const kept = (partition: LocalPartition): LocalPartition => keptPartition(partition, this.#lists)
    for (const assigned of [leaders, followers])
      await inTurns(assigned, (partition) => this.#replicaOf(partition).assign(kept(partition)), turns)
    await inTurns(isrChanges, (partition) => this.#replicaOf(partition).update(kept(partition)), turns)
    if (configs.length > 0) await this.#reconfigure(scope, turns)
    // After a crash, a start could delete the logs that were still to be set aside.
    if (wasRestored) await this.#removals.finishAll()
    this.#offset = changes.offset
    this.#accepted = image
  }

  /** Lets the leaders among `replicas` remove from their ISRs the brokers that have been fenced, and act on those that have returned. */
  reviewLeaders(replicas: Iterable<Replica>, signal: AbortSignal): Promise<void> {
    const { clock } = this.#context
    const review = (replica: Replica): void => {
      if (this.#lacksFollower(replica)) replica.review()
    }
    return inTurns(replicas, review, { clock, signal })
  }

  /**
   * Gives a leader its next ISR from committed metadata that is not published yet, because a failover can put seconds of deltas before
   * it. A leader is at most one partition epoch ahead, so none of those deltas can take it back.
   */
  anticipateIsr(replica: Replica, newest: ControllerImage): void {
    const { leader, partition } = replica
    if (leader === undefined || this.#anticipated.has(partition)) return
    const next = newest.partitions.get([partition.topicId, partition.partitionId])
    if (next?.partitionEpoch !== partition.partitionEpoch + 1) return
    if (next.leader !== partition.leader || next.leaderEpoch !== partition.leaderEpoch) return
    // The published minimum may be lower, and the leader would then commit records that the eligible leaders lack.
    const { minInsyncReplicas } = topicConfig(newest, partition.topicName)
    if (next.isr.length < Math.min(minInsyncReplicas, next.replicas.length)) return
    const anticipated = keptPartition(localPartition(this.#context.brokerId, next, newest), this.#lists)
    this.#anticipated.add(anticipated)
    replica.update(anticipated)
  }

  /** Fails the waiting requests, saves the checkpoints, closes the logs and finishes the removals. */
  async close(): Promise<void> {
    const replicas = [...this.#replicas.values()]
    await visitAll(replicas, (replica) => replica.retire())
    const close = async (replica: Replica): Promise<void> => {
      await replica.log.busy
      await replica.log.checkpoint()
      await this.#context.failures.repairs.close(replica)
    }
    await this.#eachLog(replicas.filter(isUsed), close, closesAtOnce)
    await this.#removals.finishAll()
  }

  /** Lets leaders act on a new minimum or throttle, and updates the index. Any other replica reads its config when it is next used. */
  async #reconfigure(scope: ConfigScope, turns: Turns): Promise<void> {
    const isIndexStale = changesIndex(this.#accepted, this.image)
    const visit = (replica: Replica): void => {
      if (this.#lacksFollower(replica)) replica.review()
      else if (isIndexStale(replica.partition.topicName)) this.index.update(replica)
    }
    if (scope === 'all') return inTurns(this.values(), visit, turns)
    const byTopic: Replica[][] = []
    await inTurns(scope, (topicName) => byTopic.push([...this.ofTopic(topicName)]), turns)
    await inTurns(byTopic.flat(), visit, turns)
  }

  /** Whether it leads, and a follower is outside its ISR or away. */
  #lacksFollower({ leader, partition: { isr, replicas } }: Replica): boolean {
    return leader !== undefined && (isr.length < replicas.length || isr.some(this.#context.isAway))
  }

  /**
   * Loads the stored logs, and deletes those of partitions that were removed while the broker was away. Logs that the metadata may
   * only have forgotten were set aside before the broker registered.
   */
  async #recover(partitions: readonly LocalPartition[], turns: Turns): Promise<void> {
    const { brokerId, failures, onFailure, logger } = this.#context
    const { aside, repairs } = failures
    const stored = await aside.load().catch((error: unknown) => {
      onFailure('*', error)
      return []
    })
    const create = (partition: LocalPartition): void => {
      const replica = this.#replicaOf(partition)
      const isDamaged = directoryOf(partition, brokerId) === OfflineDirectory.damaged
      const evidence = [...aside.of(replica.key, 'damaged'), ...aside.of(replica.key, 'salvaged')]
      if (isDamaged || evidence.length > 0) repairs.resume(replica)
    }
    await inTurns(partitions, create, turns)
    const obsolete: LogName[] = []
    await this.#eachLog(stored, async (found) => {
      const { name, key, kind } = found
      if (turns.signal.aborted || kind === 'kept' || this.#removals.has(key)) return
      const log = this.#replicas.get(key)?.log
      if (log !== undefined) return kind === undefined && log.load()
      if (aside.isForeign(name)) return aside.setAside(name, key, 'kept')
      logger.info({ log: name }, 'deleting the log of a partition that this broker no longer has')
      return obsolete.push(found)
    })
    const remove = ([key, logs]: [string, LogName[]]): void =>
      this.#removals.add(key, async () => {
        for (const { name, kind } of logs) if (kind !== 'salvaged') await aside.delete(name)
        await this.#unmark(key)
      })
    await inTurns(
      Map.groupBy(obsolete, ({ key }) => key),
      remove,
      turns,
    )
    const kept = aside.kept().map(({ name }) => name)
    if (kept.length > 0)
      logger.warn(
        { count: kept.length, logs: kept.slice(0, 10) },
        'keeping logs that the metadata does not know; see quorate kept-logs list, and adopt or remove them',
      )
    await this.#context.onLoaded()
    // A failure stops the broker, and a replica that was not loaded must not take a role.
    turns.signal.throwIfAborted()
  }

  /** Gives the kept logs of held partitions back to their replicas, before those report what they have. */
  async #adopt(partitions: readonly LocalPartition[], turns: Turns): Promise<void> {
    const { aside } = this.#context.failures
    const adopting: Replica[] = []
    const select = (partition: LocalPartition): void => {
      if (directoryOf(partition, this.#context.brokerId) !== OfflineDirectory.held) return
      const replica = this.#replicaOf(partition)
      const isEmpty = !isUsed(replica) || this.#removals.has(replica.key)
      if (isEmpty && aside.of(replica.key, 'kept').length > 0) adopting.push(replica)
    }
    await inTurns(partitions, select, turns)
    await this.#eachLog(adopting, async (replica) => {
      replica.resign()
      await replica.log.busy
      await aside.putBack(aside.of(replica.key, 'kept').at(-1)!)
      await replica.log.load()
    })
    turns.signal.throwIfAborted()
  }

  async #remove(replica: Replica, { keeps }: { readonly keeps: boolean }): Promise<void> {
    const { failures } = this.#context
    const { key } = replica
    await failures.repairs.close(replica)
    const copies = failures.aside.of(key, 'damaged').map(({ name }) => name)
    for (const name of replica.log.exists ? [...copies, key] : copies)
      await (keeps || failures.aside.isForeign(name)
        ? failures.aside.setAside(name, key, 'kept')
        : failures.aside.delete(name))
    await this.#unmark(key)
  }

  /** The mark of a salvage goes last. Without it, a partition that returns after a crash would take a log with gaps for intact. */
  async #unmark(key: string): Promise<void> {
    const { aside } = this.#context.failures
    for (const { name } of aside.of(key, 'salvaged')) await aside.delete(name)
  }

  #replicaOf(partition: LocalPartition): Replica {
    const known = this.#replicas.get(partitionKey(partition.topicId, partition.partitionId))
    if (known !== undefined) return known
    const replica = new Replica(partition, this.#context)
    const removal = this.#removals.finish(replica.key)
    if (removal !== undefined) replica.log.startAfter(removal)
    this.#replicas.set(replica.key, replica)
    return replica
  }

  #retire({ topicId, partitionId }: LocalPartition, options: { readonly keeps: boolean }): void {
    const replica = this.#replicas.get(partitionKey(topicId, partitionId))
    if (replica === undefined) return
    this.#replicas.delete(replica.key)
    replica.retire()
    if (isUsed(replica)) this.#removals.add(replica.key, () => this.#remove(replica, options))
  }

  async #eachLog<Item extends { readonly key: string }>(
    items: readonly Item[],
    task: (item: Item) => Promise<unknown>,
    atOnce = logsAtOnce,
  ): Promise<void> {
    const attempt = (item: Item): Promise<unknown> =>
      task(item).catch((error: unknown) => this.#context.onFailure(item.key, error))
    await forEach(items, atOnce, attempt)
  }

  #configOf(topicName: string): TopicConfig {
    return this.#configs.getOrInsertComputed(topicName, () => topicConfig(this.image, topicName))
  }
}

/** Whether a replica has anything in the storage, or is about to. */
function isUsed({ log, repair }: Replica): boolean {
  return log.exists || log.busy !== undefined || repair !== undefined
}
