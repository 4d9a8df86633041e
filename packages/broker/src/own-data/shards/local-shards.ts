import type { Offset } from '@quorate/base'
import { type ControllerImage, deltaBetween } from '@quorate/controller'
import { inTurns } from '../../delta-applier/in-turns.ts'
import {
  directoryOf,
  isOffline,
  type LocalPartition,
  partitionKey,
  type PartitionName,
} from '../../delta-applier/local-partitions.ts'
import type { DeltaPublisher, LocalChanges } from '../../delta-applier/publisher.ts'
import { BrokerError } from '../../errors.ts'
import { Serial } from '../../serial.ts'
import { Lookups, rememberKeys } from './lookups.ts'
import { type LeaderPorts, ShardLeader } from './shard-leader.ts'
import { decodeToken, isOlder, type Token } from './token.ts'

/**
 * The package `shards`. It orders the calls of each replica with its removal and its closing, so the server does not wait for a callback
 * before either, and one that hangs holds up no other shard.
 */
export interface ShardHost {
  /** The application has suspended the replica with `hasLostData`, and may erase it once this resolves. */
  readonly disown: (partition: PartitionName) => Promise<void> | undefined
}

/** Options of {@link LocalShards}. */
export interface LocalShardsOptions extends LeaderPorts {
  readonly host?: ShardHost | undefined
  readonly brokerId: number
  readonly brokerEpoch: () => number | undefined
  readonly isSuspended: (partition: PartitionName) => boolean
}

interface Shard {
  partition: LocalPartition
  /** The publishers must reach this offset first. Until then they have not opened the replica, or may still delete an earlier one. */
  readonly addedAt: Offset
  /** Held by whatever reads or changes the replica, in any role. */
  readonly lock: Serial
  hasLeft: boolean
  leader?: ShardLeader | undefined
  accepted?: Token
  /** Gives the callbacks of `accept` their signal. The first one of a leader epoch creates it. */
  epoch?: AbortController | undefined
}

/** The roles of a server's replicas. They follow the metadata ahead of the application's publishers, which only open and delete them. */
export class LocalShards implements DeltaPublisher {
  readonly name = 'shard roles'
  readonly #options: LocalShardsOptions
  readonly #shards = new Map<string, Shard>()
  readonly #unopened = new Set<Shard>()
  /** The calls that still use replicas which have left this broker. */
  readonly #leaving = new Set<Promise<unknown>>()
  #image: ControllerImage | undefined
  #isClosed = false

  constructor(options: LocalShardsOptions) {
    this.#options = options
  }

  async publish(changes: LocalChanges, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { image, offset, deletes, leaders, followers, isrChanges } = changes
    const turns = { clock: this.#options.clock, signal }
    const [changedBroker] = deltaBetween(this.#image ?? image, image).brokers
    this.#image = image
    await inTurns(deletes, (partition) => this.#remove(keyOf(partition)), turns)
    for (const list of [leaders, followers, isrChanges])
      await inTurns(list, (partition) => this.#assign(partition, offset), turns)
    if (changedBroker !== undefined)
      await inTurns(this.#shards.values(), ({ leader, partition }) => leader?.update(partition, image), turns)
  }

  /** Surrounds the application's publishers. */
  around(publishers: readonly DeltaPublisher[]): DeltaPublisher[] {
    const opened = (shard: Shard, offset: Offset): void => {
      if (shard.addedAt <= offset && this.#unopened.delete(shard)) this.#review(shard)
    }
    const { clock } = this.#options
    return [
      { name: 'removed shards', publish: async () => void (await Promise.all(this.#leaving)) },
      ...publishers,
      {
        name: 'opened shards',
        publish: ({ offset }, { signal }) =>
          inTurns(this.#unopened, (shard) => opened(shard, offset), { clock, signal }),
      },
    ]
  }

  leaderOf(partition: PartitionName): ShardLeader | undefined {
    return this.#shards.get(keyOf(partition))?.leader
  }

  /** See `ShardServer.accept`. */
  accept<Result>(
    text: string,
    apply: (partition: LocalPartition & { readonly signal: AbortSignal }) => Result | Promise<Result>,
  ): Promise<Result> {
    const withCopy = (partition: LocalPartition): Result | Promise<Result> => {
      const { signal } = (this.#shards.get(keyOf(partition))!.epoch ??= new AbortController())
      // It is not enumerable, because a callback may serialize or compare its argument.
      const given = Object.defineProperty(structuredClone(partition), 'signal', { value: signal })
      return apply(given as Parameters<typeof apply>[0])
    }
    return this.follow(text, withCopy, true)
  }

  /** See `HostedServer.follow`. */
  async follow<Result>(
    text: string,
    apply: (partition: LocalPartition) => Result | Promise<Result>,
    mayWait: boolean,
  ): Promise<Result> {
    const { callbacks, onChange } = this.#options
    const token = decodeToken(text)
    if (token === undefined) throw this.#refused('the token is malformed')
    const shard = this.#shards.get(keyOf(token))
    if (shard === undefined) throw this.#refused('it has no such replica')
    if (!mayWait && shard.lock.isBusy) throw this.#refused('the replica is in use')
    const turn = shard.lock.hold()
    if (turn !== undefined) await turn
    const running = callbacks.begin(shard.partition, 'accept')
    try {
      const reason = this.#refusalOf(token, shard)
      if (reason !== undefined) throw this.#refused(reason)
      shard.accepted = token
      const result = await apply(shard.partition)
      onChange()
      return result
    } finally {
      callbacks.end(running)
      shard.lock.release()
    }
  }

  /** A suspension always ends the leader epoch, so the closed leader stays until then. */
  suspensionChanged(partition: PartitionName): void {
    if (this.#options.isSuspended(partition)) this.leaderOf(partition)?.close()
  }

  /** Waits for the callbacks that began before a suspension. The limit frees one that awaits the suspension itself. */
  async untilUnused({ topicId, partitionId }: PartitionName): Promise<void> {
    const { clock, maxLagMs, host } = this.#options
    const expired = Promise.withResolvers<never>()
    const cancel = clock.setTimer(maxLagMs, () => {
      const message = `suspend: a callback still uses partition ${partitionId} of topic id ${topicId}; do not erase its replica, and do not await suspend inside write, read or accept`
      expired.reject(new BrokerError('BROKER_SHARD_BUSY', message, { topicId, partitionId }))
    })
    const idle = this.#shards.get(partitionKey(topicId, partitionId))?.lock.idle()
    const disowned = host?.disown({ topicId, partitionId })
    await Promise.race([Promise.all([idle, disowned]), expired.promise]).finally(cancel)
  }

  servingChanged(): void {
    for (const { leader } of this.#shards.values()) leader?.wake()
  }

  /** Resolves when no call uses a replica any more. */
  async close(): Promise<void> {
    this.#isClosed = true
    for (const key of this.#shards.keys()) this.#remove(key)
    await Promise.all(this.#leaving)
    this.#options.callbacks.close()
    this.#options.warnings.close()
  }

  #assign(partition: LocalPartition, offset: Offset): void {
    if (this.#isClosed) return
    let shard = this.#shards.get(keyOf(partition))
    if (shard === undefined) {
      shard = { partition, addedAt: offset, lock: new Serial(), hasLeft: false }
      this.#shards.set(keyOf(partition), shard)
      this.#unopened.add(shard)
    }
    const isNewEpoch = shard.partition.leaderEpoch !== partition.leaderEpoch
    shard.partition = partition
    if (isNewEpoch) this.#abortAccepted(shard, 'its leader epoch has ended')
    this.#review(shard)
  }

  #review(shard: Shard): void {
    const { partition, lock } = shard
    if (shard.leader?.leaderEpoch !== partition.leaderEpoch || partition.role !== 'leader') {
      shard.leader?.close()
      // The publishers see an unclean election before a copy spreads its loss.
      const leads =
        partition.role === 'leader' && partition.leaderRecoveryState === 0 && this.#isUsable(shard)
      shard.leader = leads ? new ShardLeader(this.#options, partition, lock, this.#image!) : undefined
    }
    shard.leader?.update(partition, this.#image!)
  }

  /** The callback keeps the lock until it has ended, because it may still change the replica. */
  #abortAccepted(shard: Shard, reason: string): void {
    const { epoch } = shard
    shard.epoch = undefined
    epoch?.abort(this.#refused(reason))
  }

  #remove(key: string): void {
    const shard = this.#shards.get(key)
    if (shard === undefined) return
    this.#shards.delete(key)
    shard.hasLeft = true
    this.#unopened.delete(shard)
    shard.leader?.close()
    this.#abortAccepted(shard, this.#isClosed ? 'it is closing' : 'the replica has left it')
    if (this.#options.host !== undefined) return
    const idle: Promise<unknown> = shard.lock.idle().then(() => this.#leaving.delete(idle))
    this.#leaving.add(idle)
  }

  /** The store's image has every suspension that has been reported, although `shard.partition` may not. */
  #isUsable(shard: Shard): boolean {
    const { store, brokerId, isSuspended } = this.#options
    const { leaderEpoch } = shard.partition
    if (shard.hasLeft || this.#unopened.has(shard)) return false
    const newest = Lookups.of(store.image).partition(shard.partition)
    return (
      newest?.leaderEpoch === leaderEpoch && !isOffline(directoryOf(newest, brokerId)) && !isSuspended(newest)
    )
  }

  #refusalOf(token: Token, shard: Shard): string | undefined {
    const { leader, leaderEpoch } = shard.partition
    if (token.clusterId !== this.#image?.clusterId || token.brokerEpoch !== this.#options.brokerEpoch())
      return 'it is meant for another process'
    if (token.leaderEpoch !== leaderEpoch)
      return `its leader epoch is ${token.leaderEpoch}, not ${leaderEpoch}`
    // The successor of the only live broker keeps its leader epochs.
    if (token.leaderBrokerEpoch < (Lookups.of(this.#options.store.image).broker(leader)?.brokerEpoch ?? 0))
      return 'another process has replaced its sender'
    if (shard.accepted !== undefined && isOlder(token, shard.accepted)) return 'a later one has overtaken it'
    return this.#isUsable(shard)
      ? undefined
      : 'the replica is suspended, is changing its role, or is not open yet'
  }

  #refused(reason: string): BrokerError {
    const { brokerId } = this.#options
    return new BrokerError(
      'BROKER_NOT_FOLLOWER',
      `broker ${brokerId} refuses a leader's request: ${reason}`,
      { brokerId },
    )
  }
}

const keyOf = rememberKeys(partitionKey)
