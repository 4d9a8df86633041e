import { childLogger, closers } from '@quorate/base'
import { processWarnings, within } from '@quorate/base/internal'
import { type Broker, openShardServer, type ShardServer } from '@quorate/broker'
import type { Controller } from '@quorate/controller'
import { endPointOfAddress } from '@quorate/controller/internal'
import { type Address, serveRpc } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { partitionOfKey } from '../format/keys.ts'
import type { LeaderPorts } from '../leader/leader-ports.ts'
import { type Limits, limitsOf } from '../limits.ts'
import { Connections } from '../protocol/connections.ts'
import { RecentGroups } from '../replica/recent-groups.ts'
import { Assignments } from './assignments.ts'
import { clientHandlers } from './client-handlers.ts'
import { type Disk, openDisk } from './disk.ts'
import { LocalShards } from './local-shards.ts'
import { parseOptions, type ServeShardsOptions } from './options.ts'
import { followerHandlers, remoteEnd } from './peers.ts'
import { withNeeds, warnIfLessSecured } from './security.ts'
import { errorReporter, safeMetrics } from './signals.ts'

/** A running server of replicated shards. */
export interface ShardService extends AsyncDisposable {
  /** The listening address, with the assigned port if 0 was requested. */
  readonly address: Address
  /** For `ready`, `failed`, `suspend` and the rest of the life cycle. Close the service, and not the broker. */
  readonly broker: Broker
  /**
   * Refuses new requests and finishes the others, moves the leaderships away, and closes the replicas. With `controlled: false` it
   * waits only for the storage's running calls. Idempotent.
   *
   * @throws SHARD_STORAGE_FAILED if a replica's `close` throws, after everything else is closed
   */
  close(options?: { readonly controlled?: boolean }): Promise<void>
}

/** The open snapshots of a server. */
const maxCopies = 256
const maxBackups = 16
/** The limit on waiting bytes refuses clients long before it, so that they cannot crowd out the leaders of other servers. */
const maxInFlightRequests = 1_000_000
/** A client that does not read its responses must not keep the server from closing. */
const maxDrainMs = 2_000

/**
 * Starts a server that replicates every partition that the controller assigns to it, as a state machine on `storage`. It registers
 * in the background; `broker.ready()` waits for that.
 *
 * Writes and reads are linearizable. A write is acknowledged once every replica of the ISR has stored it, and the ISR has
 * `min.insync.replicas`. It checks the label and every stored version before it registers or removes anything.
 *
 * @throws TypeError for invalid options; SHARD_LOCKED, SHARD_STORAGE_MISMATCH, SHARD_STORAGE_FAILED, SHARD_REVISION_UNSUPPORTED,
 *   BROKER_STORAGE_MISMATCH, TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID
 */
export function serveShards<Change, Query, D extends Controller = Controller>(
  options: ServeShardsOptions<Change, Query, D>,
): Promise<ShardService> {
  return serveOn(options, openDisk)
}

/** {@link serveShards} with its disk as a port, and with smaller limits, for a simulation. */
export async function serveOn<Change, Query, D extends Controller = Controller>(
  given: ServeShardsOptions<Change, Query, D>,
  diskAt: (path: string) => Promise<Disk>,
  smallerLimits: Partial<Limits> = {},
): Promise<ShardService> {
  const options = parseOptions(given)
  const {
    others,
    clock,
    random,
    revision,
    maxRevision = revision,
    credentials,
    authentication,
    authorization,
  } = options
  const { store } = others
  const logger = childLogger(others.logger ?? processWarnings(() => true, clock), { broker: others.id })
  const transport = options.transport ?? tcp({ clock, logger })
  const limits = { ...limitsOf(transport), ...smallerLimits }
  const metrics = safeMetrics(options.metrics, logger)
  const connections = new Connections({
    transport,
    clock,
    random,
    logger,
    ...(credentials && { credentials }),
  })
  let server: ShardServer | undefined
  let closed: Promise<void> | undefined
  const ports: LeaderPorts = {
    revision,
    maxRevision,
    limits,
    clock,
    logger,
    metrics,
    report: errorReporter(logger, clock),
    recentGroups: new RecentGroups(limits, (bytes) => metrics.set('shard_recent_bytes', bytes)),
    places: { copies: { free: maxCopies }, backups: { free: maxBackups } },
    waiting: { bytes: 0 },
    server: () => server!,
    remote: (follower) => remoteEnd(follower, store, connections),
    termOf: ({ topicId, partitionId }) => [
      store.restoredAt ?? 0,
      store.image.partitions.get([topicId, partitionId])?.leaderEpoch ?? 0,
      server!.broker.brokerEpoch ?? 0,
    ],
    isInSync: ({ topicId, partitionId, brokerId }) =>
      store.image.partitions.get([topicId, partitionId])?.isr.includes(brokerId) === true,
    // It leaves the ISR, and returns through a copy.
    onDoubt(key) {
      void server!.broker.suspend(partitionOfKey(key)!)
      server!.broker.resume(partitionOfKey(key)!)
    },
  }
  const shards = new LocalShards(options.storage, ports, random, () => server!.broker)
  const parts = closers()
  try {
    const disk = parts.add(await diskAt(options.path))
    await parts.add(shards).openStored(disk.label !== undefined)
    parts.add(connections)
    const broker = (): Broker | undefined => (closed === undefined ? server?.broker : undefined)
    const listener = parts.add(
      await serveRpc({
        transport,
        address: options.listen,
        handlers: [
          ...clientHandlers({ ...options, store, shards, limits, metrics, broker }),
          ...followerHandlers(() => server, shards),
        ],
        ...(authentication && authorization && { authentication, authorization: withNeeds(authorization) }),
        maxInFlightRequests,
        clock,
        logger,
      }),
    )
    const open = (server = await openShardServer({
      ...others,
      clock,
      random,
      metrics,
      maxCopiesPerFollower: options.maxCopiesPerFollower,
      endPoints: [{ name: 'SHARDS', ...endPointOfAddress(options.advertised ?? listener.address) }],
      label: { read: () => disk.label, write: (label) => disk.writeLabel(label) },
      publishers: [new Assignments(shards, () => server!.broker, logger), ...(others.publishers ?? [])],
      copy: (follower, pauseWrites) => shards.get(follower)!.copies.copy(follower, pauseWrites),
    }))
    warnIfLessSecured(options, logger)
    const closeInOrder = async (controlled: boolean): Promise<void> => {
      if (controlled) await shards.idle()
      await open.close({ controlled })
      if (controlled) await within(clock, maxDrainMs, listener.drain())
      await parts.closeAll()
    }
    const close: ShardService['close'] = ({ controlled = true } = {}) => {
      // It also cuts a controlled shutdown short.
      if (!controlled) void open.close({ controlled })
      return (closed ??= closeInOrder(controlled))
    }
    return { address: listener.address, broker: open.broker, close, [Symbol.asyncDispose]: () => close() }
  } catch (error) {
    // The storage's errors have been reported.
    await parts.closeAll().catch(() => undefined)
    throw error
  }
}
