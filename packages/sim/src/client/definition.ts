import { addUnit, fleet, placeStably } from '@quorate/coordination'
import { again, command, event, table } from '@quorate/store'
import { z } from 'zod'

/** One row for each command that has run a step. No row is ever deleted. */
const entries = table(2, { id: z.int(), steps: z.int(), completions: z.int() }, { key: 'id' })
/** The users who may not call `add`. */
const revoked = table(3, { user: z.string() }, { key: 'user' })
const Noted = event(4, { number: z.int() })
const workers = fleet(1, {})

/** The store that simulated clients use. */
export const journal = {
  workers,
  entries,
  revoked,
  Noted,
  place: workers.onChange({ workers }, (tx, _change, at) => placeStably(tx.workers, at)),
  addUnit: command({ workers }, { unit: z.string() }, (tx, { unit }) => addUnit(tx.workers, unit)),
  /** With `revokes`, the user's right ends with this command. */
  add: command(
    { entries, revoked },
    { id: z.int(), user: z.string(), steps: z.int().default(1), revokes: z.boolean().default(false) },
    (tx, { id, user, steps, revokes }) => {
      const { steps: done, completions } = tx.entries.get(id) ?? { steps: 0, completions: 0 }
      const isLast = done + 1 >= steps
      tx.entries.set({ id, steps: done + 1, completions: completions + Number(isLast) })
      if (!isLast) return again
      if (revokes) tx.revoked.set({ user })
      return id
    },
  ),
  grant: command({ revoked }, { user: z.string() }, (tx, { user }) => tx.revoked.delete(user)),
  note: command({ Noted }, { number: z.int() }, (tx, noted) => tx.Noted(noted)),
  /** It throws on a node that lacks the entry. */
  stepsOf: command({ entries }, { id: z.int() }, (tx, { id }) => tx.entries.get(id)!.steps),
  count: command({ entries }, {}, (tx) => tx.entries.size),
}

export type Journal = typeof journal
