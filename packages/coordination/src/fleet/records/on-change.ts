import { isInstance } from '@quorate/base/internal'
import {
  Again,
  command,
  type Command,
  type CommandAt,
  Refusal,
  type Synchronous,
  type Uses,
} from '@quorate/store'
import { limits } from '../limits.ts'
import { hasSession, type Moment, requestPlacement } from './hand-over.ts'
import { unplacedUnits } from './placement.ts'
import type { Records } from './tables.ts'

/** A member, as a placement is told about it. */
interface Named<Info> {
  readonly id: string
  readonly info: Info
}

/** What has happened in a fleet since its placement last ran. A member is in at most one of the lists. */
export interface FleetChange<Info> {
  /** Members that are now online. */
  readonly joined: readonly Named<Info>[]
  /** Members that have called `close`. They wait for the placement to move their units. */
  readonly stopping: readonly Named<Info>[]
  /** Members that stopped their units and are gone. */
  readonly left: readonly Named<Info>[]
  /** Members whose sessions expired or were ended by a restore. Their units have become `unplaced`. */
  readonly lost: readonly Named<Info>[]
  /** The ids of all units that are assigned to no member now. */
  readonly unplaced: readonly string[]
}

/** Milliseconds between two checks whether the placement is due. */
const checkEveryMs = 100
/** The longest rest between two steps of a placement, in milliseconds. It also limits the effect of a jump of the clock. */
const maxRestMs = 2_000

/** The periodic command that calls a user's placement. `alias` is the name of the fleet in `uses`. */
export function onChangeCommand<U extends Uses>(
  uses: U,
  alias: string,
  place: (tx: never, change: FleetChange<never>, at: CommandAt & Moment) => Synchronous | void,
): Command<U, {}, undefined> {
  return command(
    uses,
    {},
    (outer, _, at) => {
      const tx = (outer as Record<string, unknown>)[alias] as Records
      if ((tx.leader.placement ??= place) !== place)
        throw new TypeError(`the fleet ${alias} has two commands from onChange; a fleet can have only one`)
      if (isResting(tx, at)) return undefined
      // The sweep has not ended the sessions of a restored fleet yet.
      if (tx.lastRestore.get().offset !== at.restoredAt) return undefined
      // Each leader runs it once, because its code may differ from that of the last.
      if (tx.isPlacementDue.get()) tx.isPlacementDue.set(false)
      else if (tx.leader.hasPlaced) return undefined
      const result: unknown = place(outer as never, takeChange(tx, at) as FleetChange<never>, at)
      // No caller waits for a periodic command, so a refusal would go unnoticed.
      if (result instanceof Refusal) throw new Error(`the placement has refused: ${result.message}`)
      tx.leader.hasPlaced = true
      if (result instanceof Again) requestPlacement(tx)
      if (tx.isPlacementDue.get()) tx.leader.stepBeganMs = at.now
      // The store fails a command that returns a promise, or that does not return its refusal. Both become a problem.
      return isInstance(result, Promise) ? (result as never) : undefined
    },
    { every: checkEveryMs },
  )
}

/**
 * A placement in several steps rests after each for as long as it took to execute and commit. Between two turns of its event loop,
 * a node accepts one connection and sends the changes of a few dozen members. If most turns had a step, members would fall behind
 * and be fenced, and placing their units would add to the load.
 */
function isResting({ leader }: Records, { now }: CommandAt): boolean {
  if (leader.stepBeganMs !== undefined)
    leader.restMs = Math.min(now - leader.stepBeganMs - checkEveryMs, maxRestMs)
  leader.stepBeganMs = undefined
  if (leader.restMs < checkEveryMs) return false
  leader.restMs -= checkEveryMs
  return true
}

/** Compares the members with those that were reported, and marks the differences as reported. */
function takeChange(tx: Records, at: Moment): FleetChange<unknown> {
  const lists: Record<'joined' | 'stopping' | 'left' | 'lost', Named<unknown>[]> = {
    joined: [],
    stopping: [],
    left: [],
    lost: [],
  }
  const told = new Set<string>()
  /** Whether the member fits this run. One that was lost and has joined again is reported as joined in the next. */
  const tell = (list: keyof typeof lists, { id, info }: Named<unknown>): boolean => {
    if (told.has(id) || told.size === limits.membersPerStep) {
      requestPlacement(tx)
      return false
    }
    told.add(id)
    lists[list].push({ id, info })
    return true
  }
  for (const known of Array.from(tx.reported)) {
    const member = tx.members.get(known.id)
    if (member?.session === known.session && hasSession(member, at)) continue
    if (tell(known.state === 'left' ? 'left' : 'lost', known)) tx.reported.delete(known.id)
  }
  for (const member of tx.members) {
    const { id, session, state, info } = member
    if (state === 'fenced' || state === 'gone' || !hasSession(member, at)) continue
    if (tx.reported.get(id)?.state === state) continue
    if (tell(state === 'online' ? 'joined' : 'stopping', member))
      tx.reported.set({ id, session, state, info })
  }
  return {
    ...lists,
    get unplaced() {
      return Array.from(unplacedUnits(tx), ({ id }) => id)
    },
  }
}
