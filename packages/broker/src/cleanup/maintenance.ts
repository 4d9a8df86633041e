import { type Clock, type Logger, type Offset, sleep } from '@quorate/base'
import { inTurns } from '../delta-applier/in-turns.ts'
import { errorMessage } from '../errors.ts'
import type { RecordWork } from '../memory/record-work.ts'
import { failure, type PartitionResult } from '../partition/failure.ts'
import type { Replica } from '../replicas/replica.ts'
import { Serial } from '../serial.ts'
import { compact, type CompactionContext } from './compaction.ts'
import { enforceRetention } from './retention.ts'

/** What the background work of a broker's replicas needs. Times are milliseconds. */
export interface MaintenanceOptions {
  readonly replicas: () => Iterable<Replica>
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
    const { clock, checkpointIntervalMs, retentionCheckIntervalMs, compactionIntervalMs } = this.#options
    return [
      this.#every(checkpointIntervalMs, checkpointsAtOnce, ({ log }) => log.checkpointIfWorthwhile()),
      this.#every(retentionCheckIntervalMs, 16, (replica) => {
        replica.log.producers.expire(clock.wallTime() - this.#options.producerExpirationMs())
        return enforceRetention(replica, clock.wallTime())
      }),
      this.#every(compactionIntervalMs, 1, (replica) => this.#compact(replica)),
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
      const code = isActive(replica) ? 'KAFKA_STORAGE_ERROR' : 'NOT_LEADER_OR_FOLLOWER'
      return failure(code, `cannot clean up ${name}: ${errorMessage(error)}`)
    }
  }

  async #compact(replica: Replica, forcedEnd?: Offset): Promise<void> {
    if (!replica.config.compacts) return
    // The topic may have become compacted since the leader last computed the replicated offset.
    replica.review()
    const { cleanOffset } = replica.log.cleaner
    await this.#passes.run(() => compact(replica, this.#compaction, forcedEnd))
    if (replica.log.cleaner.cleanOffset > cleanOffset) this.#options.onCompacted(replica)
  }

  async #every(
    intervalMs: number,
    atOnce: number,
    task: (replica: Replica) => Promise<void>,
  ): Promise<never> {
    const { clock, logger, signal } = this.#compaction
    const attempt = (replica: Replica): Promise<void> =>
      task(replica).catch((err: unknown) => {
        // A role change or a deletion can remove what the task was reading.
        if (!signal.aborted && isActive(replica))
          logger.error({ err, partition: replica.name }, 'cannot clean up the log of a partition')
      })
    for (;;) {
      await sleep(clock, intervalMs, signal)
      const stored: Replica[] = []
      const select = (replica: Replica): void => void (replica.log.stored && stored.push(replica))
      await inTurns(this.#options.replicas(), select, { clock, signal })
      for (let from = 0; from < stored.length; from += atOnce) {
        await Promise.all(
          stored
            .slice(from, from + atOnce)
            .filter(isActive)
            .map(attempt),
        )
        await sleep(clock, 0, signal)
      }
    }
  }
}

function isActive({ leader, following }: Replica): boolean {
  return leader !== undefined || following !== undefined
}
