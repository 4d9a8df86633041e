import { type Clock, errorCode, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import {
  decodePurgeProgress,
  encodePurgeMessage,
  purgeCommand,
  type PurgeProgress,
} from '../../protocol/history/purge-messages.ts'
import { noLeaderError } from './node-errors.ts'
import type { Caller } from './caller.ts'

/** Milliseconds between two questions to the leader. */
const poll = { minMs: 10, maxMs: 500 }

/** Has the leader purge the store, and follows the progress through elections. See `Store.purge`. */
export async function awaitPurge(
  caller: Pick<Caller, 'call'>,
  clock: Clock,
  signal: AbortSignal | undefined,
): Promise<void> {
  let progress: PurgeProgress | undefined
  for (let pauseMs = poll.minMs; ; pauseMs = Math.min(poll.maxMs, 1.2 * pauseMs)) {
    signal?.throwIfAborted()
    const input = encodePurgeMessage({ do: 'purge', number: progress?.number })
    progress = await raceSignal(caller.call(purgeCommand, input, decodePurgeProgress), signal).catch(
      (error: unknown) => {
        throw errorCode(error) === 'STORE_OUTCOME_UNKNOWN' ? noLeaderError(error) : error
      },
    )
    const { isDone, away: members, obstacle } = progress
    if (isDone) return
    if (obstacle !== undefined) throw incomplete(`${obstacle}. The purge goes on`, members)
    if (members.length > 0)
      throw incomplete(
        `node ${members.join(' and node ')} cannot be reached. A member purges when it returns`,
        members,
      )
    await sleep(clock, pauseMs, signal)
  }
}

function incomplete(why: string, members: readonly number[]): StoreError {
  return new StoreError('STORE_PURGE_INCOMPLETE', `the purge is not complete: ${why}`, { members })
}
