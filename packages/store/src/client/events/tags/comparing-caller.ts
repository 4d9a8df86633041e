import type { Clock } from '@quorate/base'
import { StoreError, upgradePending } from '../../../errors.ts'
import { Call, type Claimed, Condition } from '../../../protocol/history/call-options.ts'
import { erasesAny, erasuresFilter, isErasuresFilter } from '../../../protocol/history/erasure.ts'
import type { TagClaim } from '../../../protocol/history/tag-claim.ts'
import type { ErasureNotice } from '../../../schema/definition/events.ts'
import { conditionFailed } from '../../calls/node-errors.ts'
import type { Caller } from '../../calls/caller.ts'
import type { EventReader } from '../event-reader.ts'
import type { TagComparison } from './tag-comparison.ts'

/** Dependencies of {@link comparingCaller}. */
export interface ComparingCallerOptions {
  readonly comparison: TagComparison
  readonly reader: Pick<EventReader, 'scan'>
  readonly clock: Clock
  /** Milliseconds after which a call is not repeated. */
  readonly waitMs: number
}

/**
 * Sends each condition and erasure with the claim of this process. A leader with other taggers cannot run the `tags` of this
 * process, so it rejects the call in two cases, and this process calls again:
 *
 * - There are events that this process has not compared. It compares them.
 * - An event has a stored tag that this process may have dropped. It reads the events, and continues after them if none matches.
 */
export function comparingCaller(
  caller: Pick<Caller, 'call'>,
  { comparison, reader, clock, waitMs }: ComparingCallerOptions,
): Pick<Caller, 'call'> {
  const claimFor = ({ query, after }: Claimed): TagClaim => comparison.claimFor(query, after)
  return {
    call(command, input, take, options, onBehalfOf) {
      if (options === undefined || (options.condition === undefined && options.erase === undefined))
        return caller.call(command, input, take, options, onBehalfOf)
      const { erase } = options
      const dueMs = clock.now() + waitMs
      /** The leader has seen the erasures up to this offset whenever it gets the user's own condition. */
      let judged = 0
      const attempt = (
        condition: Call['condition'],
        wantsTurn: boolean,
      ): Promise<ReturnType<typeof take>> => {
        const claimed = new Call(
          options.isFromNode,
          condition &&
            new Condition(
              condition.query,
              condition.after,
              condition.sampleTags,
              claimFor(condition),
              wantsTurn,
            ),
          options.idempotencyKey,
          options.metadata,
          erase && { ...erase, claim: claimFor(erase), wantsTurn },
          options.inputNames,
        )
        return caller.call(command, input, take, claimed, onBehalfOf).catch(async (error: unknown) => {
          if (!(error instanceof StoreError)) throw error
          const { offset, generation, isUpToCaller } = error.details
          const isMoved = condition !== options.condition
          if (error.code === 'STORE_CONDITION_FAILED' && condition && (isUpToCaller === true || isMoved)) {
            const moved = await movedPast(
              reader,
              condition,
              options.condition!.after,
              offset as number,
              judged,
            )
            if (clock.now() >= dueMs) throw outpaced()
            if (typeof moved !== 'number') return attempt(moved, true)
            judged = moved
            return attempt(options.condition, true)
          }
          const isDoubt = error.code === 'STORE_UPGRADE_PENDING'
          if (!isDoubt || typeof offset !== 'number' || typeof generation !== 'number') throw error
          await comparison.reach(offset, generation, undefined, dueMs)
          const isIncomplete = [condition, erase].some(
            (part) => part && comparison.isIncomplete(part.query, part.after),
          )
          if (isIncomplete) throw error
          if (clock.now() >= dueMs) throw outpaced(error.details)
          return attempt(condition, true)
        })
      }
      return attempt(options.condition, false)
    },
  }
}

/** No event was found to match or to lack a tag, so the error must claim neither. */
function outpaced(details: Record<string, unknown> = {}): StoreError {
  const message =
    'the leader has other tags than this process, which could not compare the events as fast as they were written; nothing was written. ' +
    'Retry, and declare the same tagsVersion here and on the nodes'
  return upgradePending('tags-incomparable', message, details)
}

/**
 * A condition that says the same about the events from now on. It matches every erasure too, because the leader no longer watches
 * the event at the `after` that the user gave.
 *
 * @param found - the offset at which the leader has stopped
 * @returns the offset of an erasure after `judged` that names the event at `given`, if there is one. Only the leader knows whether that event matched
 * @throws STORE_CONDITION_FAILED if the condition does not hold for the events so far
 */
async function movedPast(
  reader: ComparingCallerOptions['reader'],
  condition: Condition,
  given: number,
  found: number,
  judged: number,
): Promise<Condition | number> {
  const query = [...condition.query.filter((filter) => !isErasuresFilter(filter)), erasuresFilter]
  let { after } = condition
  try {
    for await (const { events, reached } of reader.scan(query, after)) {
      for (const { type, data, offset } of events) {
        if (type !== '.erased') throw conditionFailed(offset, given)
        if (offset > judged && erasesAny(data as ErasureNotice['data'], (each) => each === given))
          return offset
      }
      after = reached
    }
  } catch (error) {
    // A condition counts an event that this process cannot decode.
    const isUnreadable = error instanceof StoreError && error.code === 'STORE_EVENT_UNREADABLE'
    throw isUnreadable ? conditionFailed(error.details['offset'] as number, given) : error
  }
  if (after < found) throw conditionFailed(found, given)
  return new Condition(query, after, condition.sampleTags)
}
