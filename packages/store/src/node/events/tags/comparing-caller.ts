import type { Clock } from '@quorate/base'
import { StoreError } from '../../../errors.ts'
import type { Caller } from '../../rpc/caller.ts'
import type { TagComparison } from './tag-comparison.ts'

/**
 * Sends each condition with the claim of this process. A leader with other taggers rejects it while there are events that this
 * process has not compared; it then compares them and calls again, for up to `waitMs`.
 */
export function comparingCaller(
  caller: Pick<Caller, 'call'>,
  comparison: TagComparison,
  clock: Clock,
  waitMs: number,
): Pick<Caller, 'call'> {
  return {
    call(command, input, take, options, onBehalfOf) {
      const condition = options?.condition
      if (options === undefined || condition === undefined)
        return caller.call(command, input, take, options, onBehalfOf)
      const { query, after } = condition
      const dueMs = clock.now() + waitMs
      const attempt = (wantsTurn: boolean): Promise<ReturnType<typeof take>> => {
        const claimed = {
          ...options,
          condition: { ...condition, claim: comparison.claimFor(query, after), wantsTurn },
        }
        return caller.call(command, input, take, claimed, onBehalfOf).catch(async (error: unknown) => {
          const isDoubt = error instanceof StoreError && error.code === 'STORE_UPGRADE_PENDING'
          const { offset, generation } = isDoubt ? error.details : {}
          if (typeof offset !== 'number' || typeof generation !== 'number') throw error
          await comparison.reach(offset, generation, undefined, dueMs)
          if (clock.now() >= dueMs || comparison.isIncomplete(query, after)) throw error
          return attempt(true)
        })
      }
      return attempt(false)
    },
  }
}
