import { type Clock, errorCode, type Logger, sleep } from '@quorate/base'
import type { Members } from '../../protocol/members.ts'

/** Milliseconds before a refused request is retried. */
const retryMs = 250

/** Dependencies of {@link autoJoin}. */
export interface AutoJoinOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** Called once the node votes; retried if it fails. */
  readonly onVoting: () => Promise<void>
  /** Cancels the attempts. */
  readonly signal: AbortSignal
}

/**
 * Makes this node a voter automatically. It retries as long as needed: there may be no leader yet, the node may have to catch
 * up, or another change may be in progress.
 *
 * @returns when it votes, or `signal` has aborted
 */
export async function autoJoin(members: Members, options: AutoJoinOptions): Promise<void> {
  const { clock, logger, onVoting, signal } = options
  let told: string | undefined
  while (!signal.aborted) {
    try {
      await members.join()
      await onVoting()
      logger.info({}, 'this node is a voter')
      return
    } catch (error) {
      const { message, cause } = error as Error
      // Raft itself logs the lack of a leader.
      const isLeaderless = [error, cause].some((each) => errorCode(each) === 'STORE_NO_LEADER')
      const isNews = !isLeaderless && message !== told && !signal.aborted
      if (isNews) logger.warn({ err: error }, `cannot become a voter yet; retrying: ${message}`)
      told = message
      await sleep(clock, retryMs, signal).catch(() => undefined)
    }
  }
}
