import { type Clock, errorCode, type Logger, sleep } from '@quorate/base'
import type { Members } from '../../protocol/members.ts'

/** Milliseconds before a node asks again that was refused. */
const retryMs = 250

/** Dependencies of {@link autoJoin}. */
export interface AutoJoinOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** Called once it votes; asked again if that fails. */
  readonly onVoting: () => Promise<void>
  /** Nobody waits for it any more. */
  readonly signal: AbortSignal
}

/**
 * Makes this node a voter without anybody's help. It asks as often as it takes: nobody may lead yet, it may have to catch up, or
 * others change the voters meanwhile.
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
      const { message } = error as Error
      // That nobody leads, Raft says itself.
      const isNews = errorCode(error) !== 'STORE_NO_LEADER' && message !== told && !signal.aborted
      if (isNews) logger.warn({ err: error }, `cannot become a voter yet; retrying: ${message}`)
      told = message
      await sleep(clock, retryMs, signal).catch(() => undefined)
    }
  }
}
