import { type Clock, type Logger, type Offset, sleep } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import { inTurns } from '../../delta-applier/in-turns.ts'
import type { RecordWork } from '../memory/record-work.ts'
import { failure, type PartitionResult } from '../partition/failure.ts'
import type { ReplicaIndex } from '../replicas/replica-index.ts'
import type { Replica } from '../replicas/replica.ts'
import { Serial } from '../../serial.ts'
import { compact, type CompactionContext } from './compaction.ts'
import { enforceRetention } from './retention.ts'

/** What the background work of a broker's replicas needs. Times are milliseconds. */
export interface MaintenanceOptions {
  readonly replicas: () => Iterable<Replica>
  readonly index: ReplicaIndex
  readonly checkpointIntervalMs: number
  readonly retentionCheckIntervalMs: number
  readonly compactionIntervalMs: number
  readonly producerExpirationMs: () => number
  /** A replica has compacted more of its log. */
  readonly onCompacted: (replica: Replica) => void
  readonly work: RecordWork
  /** The largest batch that can be replicated. */
  readonly maxBatchBytes: number
  readonly clock: Clock
  readonly logger: Logger
}

/** Replicas that are checkpointed at once, and so share a sync. */
const checkpointsAtOnce = 500

/** The background work of a broker's replicas: checkpoints, retention and compaction. */
export class Maintenance {
  readonly #options: MaintenanceOptions
  readonly #compaction: CompactionContext
  /** One pass runs at a time, which bounds the memory for keys. */
  readonly #passes = new Serial()

  constructor(options: MaintenanceOptions, signal: AbortSignal) {
    const { clock, logger, work, maxBatchBytes, compactionIntervalMs: intervalMs } = options
    this.#options = options
    this.#compaction = { clock, logger, work, maxBatchBytes, signal, intervalMs }
  }

  /** Starts the loops. Each rejects with the signal's reason, or with an unexpected error. */
  run(): Promise<never>[] {
    const { clock, index, checkpointIntervalMs, retentionCheckIntervalMs, compactionIntervalMs } =
      this.#options
    return [
      this.#every(
        checkpointIntervalMs,
        checkpointsAtOnce,
        () => [...index.unsaved],
        ({ log }) => log.checkpointIfWorthwhile(),
      ),
      this.#every(
        retentionCheckIntervalMs,
        16,
        () => this.#expireProducers(),
        (replica) => enforceRetention(replica, clock.wallTime()),
      ),
      this.#every(
        compactionIntervalMs,
        1,
        () => [...index.compacted],
        (replica) => this.#compact(replica),
      ),
    ]
  }

  /** Resolves when the compactions so far have ended. */
  idle(): Promise<void> {
    return this.#passes.idle()
  }

  /** Implements `Replicas.compact`. */
  async cleanUpNow(replica: Replica): Promise<PartitionResult<object>> {
    const { log, name } = replica
    const { highWatermark } = log
    try {
      await enforceRetention(replica, this.#options.clock.wallTime())
      // A pass that has too many keys ends early.
      for (let before = -1; log.cleaner.cleanOffset > before;) {
        before = log.cleaner.cleanOffset
        await this.#compact(replica, highWatermark)
      }
      return {}
    } catch (error) {
      const code = replica.hasRole ? 'KAFKA_STORAGE_ERROR' : 'NOT_LEADER_OR_FOLLOWER'
      return failure(code, `cannot clean up ${name}: ${errorMessage(error)}`)
    }
  }

  async #compact(replica: Replica, forcedEnd?: Offset): Promise<void> {
    if (!replica.config.compacts) return
    // The topic may have become compacted since the leader last computed the replicated offset.
    replica.review()
    const { cleanOffset } = replica.log.cleaner
    await this.#passes
      .run(() => compact(replica, this.#compaction, forcedEnd))
      .finally(() => this.#options.index.update(replica))
    if (replica.log.cleaner.cleanOffset > cleanOffset) this.#options.onCompacted(replica)
  }

  /** Time alone makes expiry and retention due, so this visits idle logs too. @returns the leaders that have records */
  async #expireProducers(): Promise<Replica[]> {
    const { clock, producerExpirationMs, replicas } = this.#options
    const idleSinceMs = clock.wallTime() - producerExpirationMs()
    const leaders: Replica[] = []
    const visit = (replica: Replica): void => {
      const { hasRole, leader, log } = replica
      if (!hasRole || log.stored === undefined) return
      log.producers.expire(idleSinceMs)
      if (leader !== undefined && log.startOffset < log.endOffset) leaders.push(replica)
    }
    await inTurns(replicas(), visit, this.#compaction)
    return leaders
  }

  async #every(
    intervalMs: number,
    atOnce: number,
    select: () => Promise<Replica[]> | Replica[],
    task: (replica: Replica) => Promise<void>,
  ): Promise<never> {
    const { clock, logger, signal } = this.#compaction
    const attempt = (replica: Replica): Promise<void> =>
      task(replica).catch((err: unknown) => {
        // A role change or a deletion can remove what the task was reading.
        if (!signal.aborted && replica.hasRole)
          logger.error({ err, partition: replica.name }, 'cannot clean up the log of a partition')
      })
    for (;;) {
      await sleep(clock, intervalMs, signal)
      const stored = await select()
      for (let from = 0; from < stored.length; from += atOnce) {
        await Promise.all(
          stored
            .slice(from, from + atOnce)
            .filter(({ hasRole }) => hasRole)
            .map(attempt),
        )
        await sleep(clock, 0, signal)
      }
    }
  }
}
