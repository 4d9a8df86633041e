import { backoffMs, type Clock, errorCode, type Logger, type Random, sleep } from '@quorate/base'
import type { RollbackGuard } from '../../protocol/ordering.ts'
import type { SharedLog } from './shared-log.ts'

/** Dependencies of a {@link RollbackRepair}. */
export interface RollbackRepairOptions {
  readonly log: Pick<SharedLog, 'mayBeRolledBack' | 'acceptRollback'>
  /** Without one, the follower cannot advance, and nothing is ever due. */
  readonly guard: RollbackGuard | undefined
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly signal: AbortSignal
}

const retry = { minMs: 20, maxMs: 1_000 }

/**
 * Moves the offsets of a store past those that a rolled-back log may have lost.
 *
 * While that is due, a node leads only in an advancing term, in which no command runs and no other node claims the leadership.
 * The evidence is cleared last, so after a crash the next leader advances again.
 */
export class RollbackRepair {
  readonly #options: RollbackRepairOptions

  constructor(options: RollbackRepairOptions) {
    this.#options = options
  }

  get isDue(): boolean {
    const { log, guard } = this.#options
    return guard !== undefined && (log.mayBeRolledBack === true || guard.hasEvidence)
  }

  /** Does the work of an advancing term. It stays due if the term ends first. @throws what the node cannot recover from */
  async run(leads: () => boolean): Promise<void> {
    const { log, guard, clock, random, logger, signal } = this.#options
    try {
      await guard?.advance()
    } catch (err) {
      if (errorCode(err) !== 'STORE_RESTORE_FAILED') throw err
      if (!signal.aborted) logger.warn({ err }, 'cannot advance the offsets yet; retrying')
      return
    }
    for (let attempt = 0; leads() && log.mayBeRolledBack === true; attempt += 1) {
      try {
        return await log.acceptRollback?.()
      } catch (err) {
        logger.warn({ err }, 'cannot record that the offsets were advanced; retrying')
        await sleep(clock, backoffMs(attempt, random, retry), signal)
      }
    }
  }
}
