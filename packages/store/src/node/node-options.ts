import type { Clock, Logger, Random } from '@quorate/base'
import type { TablePlace } from '../disk-tables/table-directory.ts'
import type { IndexPlace } from '../event-index/storage.ts'
import type { OrderedBatch, Ordering } from '../protocol/ordering.ts'
import type { StoreAuthorization } from '../protocol/store-authorization.ts'
import type { Definition } from '../schema/definition/parts.ts'
import type { Engine } from '../state-machine/engine.ts'
import type { ScratchPlace } from '../client/events/spool.ts'
import type { ExecutorLimits } from './leader/executor-options.ts'
import type { StoreMetrics } from './metrics/metrics.ts'
import { ClockWatch } from './status/clock-watch.ts'
import type { MachinePorts } from './status/vitals.ts'
import type { StepLimits } from './watch/steps.ts'
import { Problems } from '../problems/problems.ts'
import type { Batch } from '../protocol/batch-codec.ts'
import type { ArchiveStatus } from '../protocol/status.ts'
import type { Replica } from './replica/replica.ts'
import type { CallMetrics } from '../client/calls/tracer.ts'
import type { Reply } from '../protocol/reply.ts'
import type { ResponseRoom } from '../protocol/frame-limit.ts'

/** Dependencies of a `StoreNode`. */
export interface StoreNodeOptions<D extends Definition> {
  readonly engine: Engine<D>
  /** @default the store has no archive */
  readonly archiver?: NodeArchiver | undefined
  readonly ordering: Ordering
  readonly clock: Clock
  /** The watch of `clock`, if the archiver shares it. @default the node makes one */
  readonly clocks?: ClockWatch
  readonly random: Random
  readonly logger: Logger
  readonly commandTimeoutMs: number
  /** @default 5_000 */
  readonly auditIntervalMs?: number
  readonly limits: ExecutorLimits & StepLimits
  /** @default its time is that of `clock`, and only the log's writes show its disk */
  readonly machine?: MachinePorts | undefined
  /** Authorizes commands. @default every command is allowed */
  readonly authorization?: StoreAuthorization
  /** Where the index of a permanent history is kept. @default the node reads events from the leader, and cannot lead such a store */
  readonly indexPlace?: IndexPlace | undefined
  /** Where the files of disk tables are kept. @default all tables are on the heap, with a warning */
  readonly tablePlace?: TablePlace | undefined
  /** @default a copy of the events stays in memory */
  readonly scratchPlace?: ScratchPlace | undefined
  /** @default 64 MiB */
  readonly tableCacheBytes?: number
  /** The id by which clients know the store: that of its quorum, its directory or its shared log. @default it has none */
  readonly storeId?: () => string | undefined
  /** Switches permanent history on. @default false */
  readonly wantsHistory?: boolean
  /** Readers get a reset when the image passes a restore or recovery. @default false */
  readonly resetsReaders?: boolean
  /** Milliseconds after an erasure at which this node, as the leader, begins a purge. @default a day */
  readonly purgeAfterMs?: number
  /** Bytes of log other than events above which this node, as the leader, may shed them. @default it never does */
  readonly shedAboveBytes?: number
  /** The free space of `indexPlace` below which the leader refuses writes. @default the log is on another disk */
  readonly minFreeBytes?: number | undefined
  /** @default 16 MiB */
  readonly entityCacheBytes?: number
  /** @default nothing is measured */
  readonly metrics?: StoreMetrics
  /** @default nothing is measured by command or by consumer */
  readonly callMetrics?: CallMetrics | undefined
  /** See the option of `openStore`. */
  readonly slowCommandMs?: number | undefined
  /** Responds to the requests of tools, once they are authorized. @default they fail as unknown commands */
  readonly inspector?: { serve(input: Uint8Array, room: ResponseRoom): Promise<Reply> }
  /** Closes what serves this node to others, before the node releases its files. */
  readonly release?: () => Promise<void>
}

/** The options from which each part of a node picks its own. */
export interface PartOptions<D extends Definition = any> extends StoreNodeOptions<D> {
  readonly problems: Problems
}

/** Replaces the clock by one that has the majority's time. `StoreNode.parts` says what keeps the node's own. */
export function partOptions<D extends Definition>(
  given: StoreNodeOptions<D>,
): PartOptions<D> & { readonly clocks: ClockWatch } {
  const { clocks = new ClockWatch(given.clock), logger } = given
  const clock = clocks.agreed
  return { ...given, clock, clocks, problems: new Problems({ clock, logger }) }
}

/** What a node tells the archiver of its store. */
export interface NodeArchiver {
  readonly status: ArchiveStatus
  /** The log can be read. */
  start(problems: Problems): void
  applied(batch: Batch, ordered: OrderedBatch, replica: Replica): void
  /** The state does not continue the batches so far. */
  loaded(replica: Replica): void
  /** The batches so far were a copy of another store, which has archived them under other ids. */
  copied(): void
  leadership(isOwn: boolean, hasLeader: boolean): void
  /** The node is about to close, and still works. This does what the last batches need in order to be restorable, within a bounded time. */
  drain(): Promise<void>
  /** It sends the batches that came after that, within the same time. */
  close(): Promise<void>
}
