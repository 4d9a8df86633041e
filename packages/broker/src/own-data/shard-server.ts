import {
  callable,
  checkedOptions,
  fields,
  integer,
  matching,
  number,
  text,
  withDefault,
  withMethods,
} from '@quorate/base'
import { childLogger, limitRepeats, raceSignal } from '@quorate/base/internal'
import type { Controller } from '@quorate/controller'
import type { Broker } from '../broker-api.ts'
import { ClusterBroker } from '../broker.ts'
import type { ControllerChannel } from '../controller-channel.ts'
import type { LocalPartition, PartitionName } from '../delta-applier/local-partitions.ts'
import { BrokerError } from '../errors.ts'
import { type BrokerOptions, type IsrCandidate, parseBrokerOptions } from '../options.ts'
import { ownData } from './own-data.ts'
import { CallbackWatch } from './shards/callback-watch.ts'
import { CopyQueue } from './shards/copy-queue.ts'
import type { LabelStorage } from './shards/disk-label.ts'
import { FirstWrites } from './shards/first-writes.ts'
import { LabelledDisk } from './shards/labelled-disk.ts'
import type { CopyShard } from './shards/follower-link.ts'
import { LocalShards, type ShardHost } from './shards/local-shards.ts'
import type { Receiver, ShardFollower } from './shards/receiver.ts'
import type { HostedWrite, ShardLeader, ShardWrite } from './shards/shard-leader.ts'
import { SummarizedWarnings } from './shards/summarized-warnings.ts'

/** Options of {@link openShardServer}: those of `openBroker`, except the three that it replaces. */
export interface ShardServerOptions<D extends Controller = Controller> extends Omit<
  BrokerOptions<ControllerChannel<D>, NoInfer<D>>,
  'isCaughtUp' | 'logDirs' | 'replication'
> {
  /**
   * Keeps the disk's label with the shards, so that neither can be lost without the other. `read()` returns `undefined` for an empty
   * disk, and `write(label)` must replace the whole label, atomically and durably. It is called at each start, and every few seconds while the
   * shards change. Both may return promises. The caller must hold the disk's lock.
   */
  readonly label: LabelStorage
  /**
   * Makes a follower's replica equal to the leader's, and removes what only the follower has. The leader calls it for each follower
   * in every leader epoch, for one that joins or returns, and after a failed `send`. It repeats a failed call after a backoff. While
   * the shard can serve without the follower, that is at least four times as long as the call has paused the writes.
   *
   * Contact the follower and send the bulk first, with your own timeouts. Then await `pauseWrites()`, and send the rest within
   * `maxLagMs`. The follower can be elected at any moment, so it must never have less than its acknowledged writes: copy beside
   * the replica, and switch atomically.
   */
  readonly copy: (follower: ShardFollower, pauseWrites: () => Promise<void>) => Promise<unknown>
  /**
   * Milliseconds for which a follower may hold up requests, before it leaves the ISR or its copy is aborted. A callback that holds a
   * shard for this long causes the warning BROKER_SHARD_BUSY. @default 10_000
   */
  readonly maxLagMs?: number
  /**
   * The calls of `copy` that this server runs at once for one follower. The others wait in a queue, which does not count as lag. A copy
   * skips the queue if a request waits for it, or is refused below `min.insync.replicas`. @default no limit
   */
  readonly maxCopiesPerFollower?: number
}

/**
 * A broker that does the bookkeeping for an application's replicated shards. The callbacks of `write`, `read` and `accept` run one
 * at a time for each shard, so none may wait for another on the same shard.
 */
export interface ShardServer extends AsyncDisposable {
  /** For `ready`, `failed`, `suspend` and the rest of the life cycle. */
  readonly broker: Broker
  /**
   * Applies a write on the leader and sends it to the followers, in call order. It resolves with the result of `apply` once every
   * replica that could be elected has the write, and the ISR has `min.insync.replicas`. A follower whose `send` fails leaves the ISR
   * without waiting for `maxLagMs`, if that minimum of members, and at least two, have the write.
   *
   * @throws BROKER_NOT_LEADER, BROKER_NOT_ENOUGH_REPLICAS, BROKER_SHARD_BUSY or the error of `apply`, and nothing is written;
   *   BROKER_OUTCOME_UNKNOWN or the signal's reason, and the write may survive
   */
  write<Result>(partition: PartitionName, write: ShardWrite<Result>): Promise<Result>
  /**
   * Runs a linearizable read on the leader: it sees every acknowledged write, and nothing that an election could undo. It takes
   * one `store.barrier()`.
   *
   * @throws BROKER_NOT_LEADER, BROKER_NOT_ENOUGH_REPLICAS, BROKER_SHARD_BUSY, the error of the barrier or of `read`, the signal's reason
   */
  read<Result>(
    partition: PartitionName,
    read: () => Result | Promise<Result>,
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<Result>
  /**
   * Runs a follower's part of a `send` or `copy`, if the token is from its current leader and no later one has arrived. One token may
   * carry several requests. It does not authenticate the sender.
   *
   * Receive the whole request first, because `apply` holds the shard until it ends. The partition's `signal` aborts with BROKER_NOT_FOLLOWER when the
   * leader epoch ends, the replica leaves this server, or the server closes. All calls of one leader epoch share that signal.
   *
   * @throws BROKER_NOT_FOLLOWER, the error of `apply`. The leader's `send` or `copy` must then reject
   */
  accept<Result>(
    token: string,
    apply: (partition: LocalPartition & { readonly signal: AbortSignal }) => Result | Promise<Result>,
  ): Promise<Result>
  /** The same as `broker.close`. It also waits for the callbacks that use a replica, and aborts copies. */
  close(options?: { readonly controlled?: boolean }): Promise<void>
}

export const maxLagCheck = withDefault(number({ above: 0, max: 2 ** 31 - 1 }), 10_000)
const absent = matching<undefined>('absent', (given) => given === undefined)
const optionsCheck = fields({
  label: withMethods<LabelStorage>('read', 'write'),
  copy: callable<CopyShard>(),
  maxLagMs: maxLagCheck,
  maxCopiesPerFollower: withDefault(integer(1), Infinity),
  isCaughtUp: absent,
  logDirs: absent,
  replication: absent,
})
const nameCheck = fields({ topicId: text(1_000), partitionId: integer(0) })
const writeCheck = fields({ apply: callable(), send: callable() })

/**
 * Starts a broker for an application that stores and sends its own data. It decides whose acknowledgements a write needs, what a
 * follower accepts, and when a laggard leaves the ISR or an isolated leader resigns. It opens no file or socket.
 *
 * If the disk belongs to another cluster or store, or the metadata has been restored, the broker fails with BROKER_STORAGE_MISMATCH before
 * it registers or calls a publisher.
 *
 * @throws TypeError for invalid options; BROKER_STORAGE_MISMATCH if the label is invalid or names another server; the error of `label.read`
 */
export async function openShardServer<D extends Controller = Controller>(
  options: ShardServerOptions<D>,
): Promise<ShardServer> {
  return (await openHostedServer(options)).server
}

/** A shard server, with what only its {@link ShardHost} may use. */
export interface HostedServer {
  readonly server: ShardServer
  /** Once the broker has stopped, for any reason, `broker.failed` resolves with the first such error. */
  readonly blame: (error: Error) => void
  /** Takes a replica out of the ISR, and lets it return through a copy. A suspension by the application stays. */
  readonly resign: (partition: PartitionName) => void
  /** Like `server.write`, without the checks of its arguments. It may throw synchronously. */
  readonly write: <Result>(partition: PartitionName, write: HostedWrite<Result>) => Promise<Result>
  /**
   * Like `server.accept`, but `apply` gets no copy of the partition, and no signal.
   *
   * @param mayWait - otherwise it refuses if the replica is in use
   */
  readonly follow: LocalShards['follow']
}

/** {@link openShardServer} for the package `shards`. */
export async function openHostedServer<D extends Controller = Controller>(
  options: ShardServerOptions<D>,
  host?: ShardHost,
): Promise<HostedServer> {
  const { label, copy, maxLagMs, maxCopiesPerFollower } = checkedOptions(
    'openShardServer',
    optionsCheck,
    options,
  )
  const {
    label: _label,
    copy: _copy,
    maxLagMs: _maxLagMs,
    maxCopiesPerFollower: _maxCopies,
    ...others
  } = options
  const isCaughtUp = (candidate: IsrCandidate): boolean | Promise<boolean> =>
    shards.leaderOf(candidate)?.isCaughtUp(candidate) ?? false
  const given = { ...others, isCaughtUp, logDirs: ['unread'] }
  const parsed = parseBrokerOptions('openShardServer', given, absent)
  const { id, store, clock, random, minRetryBackoffMs, maxRetryBackoffMs } = parsed
  const logger = childLogger(parsed.logger, { broker: id })
  const brokerEpoch = (): number | undefined => broker.brokerEpoch
  const disk = await LabelledDisk.read(label, { ...parsed, brokerId: id, brokerEpoch, logger })
  const warnings = new SummarizedWarnings(logger, clock)
  const resign = (partition: PartitionName): void => {
    if (broker.isSuspended(partition)) return
    void broker.suspend(partition)
    broker.resume(partition)
  }
  const shards: LocalShards = new LocalShards({
    host,
    brokerId: id,
    brokerEpoch,
    firstWrites: new FirstWrites(store),
    onChange: disk.stamper.changed,
    isServing: () => broker.serving,
    isSuspended: (partition) => broker.isSuspended(partition),
    resign,
    copy,
    copies: new CopyQueue(maxCopiesPerFollower),
    maxLagMs,
    retryBackoff: { minMs: minRetryBackoffMs, maxMs: maxRetryBackoffMs },
    store,
    clock,
    random,
    logger,
    requestLogger: limitRepeats(logger, clock),
    warnings,
    callbacks: new CallbackWatch(clock, maxLagMs, warnings),
  })
  const broker: ClusterBroker = new ClusterBroker(
    { ...parsed, logDirs: disk.logDirs, publishers: shards.around(parsed.publishers) },
    (dataHost) => ownData(dataHost, { isCaughtUp, shards, disk }),
  )
  const leaderOf = (call: string, partition: PartitionName): ShardLeader => {
    const { topicId, partitionId } = partition
    const leader = shards.leaderOf(partition)
    if (leader !== undefined && broker.serving) return leader
    const isElected = broker.partitions.get(topicId, partitionId)?.role === 'leader'
    const reason = isElected ? 'has not opened, or does not yet serve,' : 'does not lead'
    const message = `${call}: broker ${id} is ${broker.state}, and ${reason} partition ${partitionId} of topic id ${topicId}`
    throw new BrokerError('BROKER_NOT_LEADER', message, { topicId, partitionId })
  }
  const server: ShardServer = {
    broker,
    async write<Result>(partition: PartitionName, write: ShardWrite<Result>) {
      checkedOptions('write', writeCheck, write)
      const leader = leaderOf('write', checkedOptions('write', nameCheck, partition))
      const { apply, send: given, signal } = write
      const send = (follower: Receiver, result: Result): Promise<unknown> => given(follower.toPlain(), result)
      return raceSignal(leader.write({ apply, send, signal }), signal)
    },
    async read(partition, read, { signal = new AbortController().signal } = {}) {
      const leader = leaderOf('read', checkedOptions('read', nameCheck, partition))
      // A move or a preferred election does not wait until a leader that is cut off has stopped serving.
      await store.barrier({ signal })
      return raceSignal(leader.read(read, signal), signal)
    },
    accept: (token, apply) => shards.accept(token, apply),
    close: (how) => broker.close(how),
    [Symbol.asyncDispose]: () => broker.close(),
  }
  return {
    server,
    resign,
    blame: (error) => broker.blame(error),
    write: (partition, write) => leaderOf('write', partition).write(write),
    follow: (token, apply, mayWait) => shards.follow(token, apply, mayWait),
  }
}
