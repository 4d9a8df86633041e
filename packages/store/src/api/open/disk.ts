import type { Random, RaftLog, Snapshots } from '@quorate/base'
import { type Closers, randomId } from '@quorate/base/internal'
import { openLog, openSnapshots } from '@quorate/log'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import { anonymousObserver } from '@quorate/raft'
import { LogScrubber, type LogScrubberOptions } from '../../backends/raft/log-scrubber.ts'
import { logReserveShare } from '../../node/disk-guard.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import { checkOutline } from './check-outline.ts'
import { watchDirectory } from './directory-watch.ts'
import { warnOfForeignData } from './foreign-data.ts'
import { startOfLast } from './keep-history.ts'
import { layoutOf, maxSnapshotBytes, openIdentity } from './identity.ts'
import { withStoreRemedy } from './lost-log.ts'
import { bothMetrics, type StoreMonitor } from './monitor.ts'
import { drawnIds } from '../../backends/raft/quorum-access.ts'

/** What a node has on its disk, under the names that Raft gives it. */
export interface Disk {
  readonly id: number
  readonly directoryId: string
  readonly clusterId: string
  readonly joins: boolean
  readonly log: RaftLog
  readonly snapshots: Snapshots
  readonly retainFrom?: () => number
  /** These two are the store's own, and not options of Raft. */
  readonly scrubber?: LogScrubber
  readonly lost?: Promise<Error>
}

/** Options of {@link openDisk}. */
export interface DiskOptions extends Omit<LogScrubberOptions, 'log' | 'snapshots'> {
  readonly path: string
  readonly clusterId: string
  /** Undefined: it does not matter, and is drawn when the directory is made. */
  readonly nodeId: number | undefined
  readonly joins: boolean
  readonly random: Random
  readonly outline: Outline
  readonly keepHistoryBytes: number
  readonly minFreeBytes: number
  readonly mergeOnOpen: boolean
  readonly monitor?: StoreMonitor | undefined
}

/** Opens the directory of a node, and makes it if it is new. @throws STORE_DIRECTORY_INVALID, STORE_DEFINITION_CHANGED, what the log throws */
export async function openDisk(options: DiskOptions, parts: Closers): Promise<Disk> {
  const { path, clusterId, random, logger, outline, nodeId, joins, keepHistoryBytes, minFreeBytes } = options
  const identity = await openIdentity(path, {
    nodeId: nodeId ?? drawnIds.first + Math.floor(random() * drawnIds.count),
    directoryId: randomId(random),
    joins,
    isAnybody: nodeId === undefined,
  })
  await warnOfForeignData(path, logger)
  const layout = layoutOf(path)
  await checkOutline(layout.outline, outline)
  const log = parts.add(
    await openLog({
      path: layout.log,
      minFreeBytes: Math.ceil(logReserveShare * minFreeBytes),
      mergeOnOpen: options.mergeOnOpen,
    }).catch(withStoreRemedy(path)),
  )
  const snapshots = parts.add(await openSnapshots({ directory: layout.snapshots, maxSnapshotBytes }))
  const { directoryId } = identity
  return {
    id: identity.nodeId,
    directoryId,
    clusterId,
    joins: identity.joins,
    log,
    snapshots,
    scrubber: parts.add(
      new LogScrubber({
        ...options,
        metrics: bothMetrics(options.metrics, options.monitor, options.logger),
        log,
        snapshots,
      }),
    ),
    lost: parts.add(await watchDirectory(path, options.clock)).lost,
    ...(keepHistoryBytes > 0 && { retainFrom: () => startOfLast(log, keepHistoryBytes) }),
  }
}

/** What a node without a name has: nothing of it outlives the process, and the leader keeps no account of it. */
export async function openMemory(clusterId: string, parts: Closers): Promise<Disk> {
  const log = parts.add(await openMemoryLog())
  const snapshots = parts.add(await openMemorySnapshots())
  return { id: anonymousObserver, directoryId: 'memory', clusterId, joins: true, log, snapshots }
}
