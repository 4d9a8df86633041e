import type { Clock } from '@quorate/base'
import { StoreError } from '../../../errors.ts'
import type { Claimed } from '../../../protocol/history/call-options.ts'
import type { TagClaim } from '../../../protocol/history/tag-claim.ts'
import type { Caller } from '../../rpc/caller.ts'
import type { TagComparison } from './tag-comparison.ts'

/**
 * Sends each condition and erasure with the claim of this process. A leader with other taggers rejects it while there are events that this
 * process has not compared; it then compares them and calls again, for up to `waitMs`.
 */
export function comparingCaller(
  caller: Pick<Caller, 'call'>,
  comparison: TagComparison,
  clock: Clock,
  waitMs: number,
): Pick<Caller, 'call'> {
  const claimFor = ({ query, after }: Claimed): TagClaim => comparison.claimFor(query, after)
  return {
    call(command, input, take, options, onBehalfOf) {
      const { condition, erase } = options ?? {}
      if (options === undefined || (condition === undefined && erase === undefined))
        return caller.call(command, input, take, options, onBehalfOf)
      const dueMs = clock.now() + waitMs
      const attempt = (wantsTurn: boolean): Promise<ReturnType<typeof take>> => {
        const claimed = {
          ...options,
          condition: condition && { ...condition, claim: claimFor(condition), wantsTurn },
          erase: erase && { ...erase, claim: claimFor(erase), wantsTurn },
        }
        return caller.call(command, input, take, claimed, onBehalfOf).catch(async (error: unknown) => {
          const isDoubt = error instanceof StoreError && error.code === 'STORE_UPGRADE_PENDING'
          const { offset, generation } = isDoubt ? error.details : {}
          if (typeof offset !== 'number' || typeof generation !== 'number') throw error
          await comparison.reach(offset, generation, undefined, dueMs)
          const isIncomplete = [condition, erase].some(
            (part) => part && comparison.isIncomplete(part.query, part.after),
          )
          if (clock.now() >= dueMs || isIncomplete) throw error
          return attempt(true)
        })
      }
      return attempt(false)
    },
  }
}
