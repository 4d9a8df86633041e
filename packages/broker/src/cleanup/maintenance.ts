import { type Clock, type Logger, sleep } from '@quorate/base'
import { inTurns } from '../delta-applier/in-turns.ts'
import type { Replica } from '../replicas/replica.ts'
import { compact } from './compaction.ts'
import { enforceRetention } from './retention.ts'

/** What the background work of a broker's replicas needs. Times are milliseconds. */
export interface MaintenanceOptions {
  readonly replicas: () => Iterable<Replica>
  readonly checkpointIntervalMs: number
  readonly retentionCheckIntervalMs: number
  readonly compactionIntervalMs: number
  readonly producerExpirationMs: () => number
  readonly maxDecompressedBytes: number
  readonly clock: Clock
  readonly logger: Logger
}

/** Replicas that are checkpointed at once, and so share a sync. */
const checkpointsAtOnce = 500

/** Writes checkpoints, enforces retention and compacts, until `signal` aborts. */
export async function maintain(options: MaintenanceOptions, signal: AbortSignal): Promise<void> {
  const { clock, logger, maxDecompressedBytes, compactionIntervalMs } = options
  const compaction = { clock, signal, maxDecompressedBytes, intervalMs: compactionIntervalMs }
  const every = async (intervalMs: number, atOnce: number, task: (replica: Replica) => Promise<void>) => {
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
      await inTurns(options.replicas(), select, { clock, signal })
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
  const loops = [
    every(options.checkpointIntervalMs, checkpointsAtOnce, ({ log }) => log.checkpoint()),
    every(options.retentionCheckIntervalMs, 16, (replica) => {
      replica.log.producers.expire(clock.wallTime() - options.producerExpirationMs())
      return enforceRetention(replica, clock.wallTime())
    }),
    every(compactionIntervalMs, 1, async ({ log, config }) => {
      if (config.compacts) await compact(log, config, compaction)
    }),
  ]
  // Each loop ends only with the signal's reason.
  await Promise.allSettled(loops)
}

function isActive({ leader, following }: Replica): boolean {
  return leader !== undefined || following !== undefined
}
