/** The application of most programs: texts in a table, and texts as events. */
import { command, entity, event, table } from '@quorate/store'
import { z } from 'zod'
import type { World } from '../world.ts'

const note = { id: z.int(), text: z.string() }
const tags = ({ id }: { id: number }): string[] => [`note:${id}`]
const rows = table(1, note, { key: 'id' })
const Noted = event(2, note, { tags, tagsVersion: 1 })

/** The total length of the events with one id. */
export const length = entity(
  { Noted },
  { tags, initial: 0, evolve: { Noted: (sum, { data }) => sum + data.text.length } },
)

export function notes(world: World) {
  return {
    rows,
    Noted,
    put: command({ rows }, note, (tx, row) => {
      world.called()
      tx.rows.set(row)
    }),
    get: command({ rows }, { id: z.int() }, (tx, { id }) => {
      world.called()
      return tx.rows.get(id)?.text
    }),
    // Not counted, so that the calls of a consumer stand out.
    append: command({ Noted }, note, (tx, data) => tx.Noted(data)),
  }
}

export function noteOf(id: number, bytes = 10): { id: number; text: string } {
  return { id, text: 'x'.repeat(bytes) }
}
