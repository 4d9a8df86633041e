import {
  type Command,
  type CommandAt,
  type Fields,
  type Scope,
  scope,
  type Synchronous,
  type Tx,
  type Uses,
} from '@quorate/store'
import { z } from 'zod'
import { memberCommands } from './records/member-commands.ts'
import { type FleetChange, onChangeCommand } from './records/on-change.ts'
import { sweepCommand } from './records/sweep.ts'
import { commonParts, membersTable, type PublicParts, reportedTable } from './records/tables.ts'

/** Options of {@link fleet}. */
export interface FleetOptions {
  /**
   * Milliseconds after which a silent member loses its units, from 1,000 to 3,600,000. Its own signals abort after 0.7 of this time.
   * It must be longer than a leader election. A change applies to later sessions.
   * @default 10_000
   */
  readonly sessionTimeoutMs?: number
}

/** A part of a definition, with the tables `members`, `units`, `assignments`, `loads` and `failures`. */
export interface Fleet<F extends Fields> extends Scope<{
  readonly [Name in keyof PublicParts<z.ZodObject<F>>]: PublicParts<z.ZodObject<F>>[Name]
}> {
  /**
   * Declares the fleet's placement, as a command to add to the definition. A fleet can have one.
   *
   * The leader calls `place` within 100 ms after a member has joined, begun to stop, left or been lost, after a unit was added,
   * removed or has failed, after `place` returned `again`, when `placeStably` can continue, and once after its election. After a call that leaves work, it first rests for as long as that call
   * took to execute and commit, at most 2 s. It runs in one transaction, like any command. If it throws or
   * refuses, it is called again with the same changes, and the leader's `status()` has a problem. Sessions end regardless.
   *
   *     const place = workers.onChange({ workers }, (tx, _change, at) => placeStably(tx.workers, at))
   *
   * @param uses - the parts that `place` uses, including this fleet
   * @throws TypeError if `uses` lacks this fleet
   */
  onChange<U extends Uses>(
    uses: U,
    place: (
      tx: Tx<U>,
      change: FleetChange<z.output<z.ZodObject<F>>>,
      at: CommandAt & { readonly restoredAt: number },
    ) => Synchronous | void,
  ): Command<U, {}, undefined>
}

const fleetOptions = z.strictObject({ sessionTimeoutMs: z.int().min(1_000).max(3_600_000).default(10_000) })

/**
 * Declares a fleet: members that register and send heartbeats, and the owner of each unit of work. Processes join it with
 * `joinFleet`. Your commands place the units with `addUnit`, `assignUnit`, `removeUnit`, `placeStably` and `placeEvenly`.
 *
 *     const workers = fleet(3, { zone: z.string() })
 *
 * @param id - identifies its records in the log, and must never be reused
 * @param info - the fields with which a member describes itself. New fields go last, and must be optional or have a default
 * @throws TypeError for invalid options
 */
export function fleet<F extends Fields>(
  id: number,
  info: F | z.ZodObject<F>,
  options: FleetOptions = {},
): Fleet<F> {
  const checked = fleetOptions.safeParse(options)
  if (!checked.success) throw new TypeError(`fleet: ${z.prettifyError(checked.error)}`)
  const { sessionTimeoutMs } = checked.data
  // The fleet's own code never looks inside `info`.
  const schema = (info instanceof z.core.$ZodObject ? info : z.object(info)) as unknown as z.ZodUnknown
  const parts = { ...commonParts, members: membersTable(schema), reported: reportedTable(schema) }
  const definition = {
    ...parts,
    ...memberCommands(parts, schema, sessionTimeoutMs),
    sweep: sweepCommand(parts, sessionTimeoutMs),
  }
  const onChange: Fleet<F>['onChange'] = (uses, place) => {
    const alias = Object.keys(uses).find((name) => uses[name] === made)
    if (alias === undefined || typeof place !== 'function')
      throw new TypeError(
        'onChange: pass the parts that the placement uses, including this fleet, and a function',
      )
    return onChangeCommand(uses, alias, place)
  }
  const made = { ...scope(id, definition), onChange } as unknown as Fleet<F>
  return made
}
