/** The application on a shared log. */
import { command, event, projection, table } from '@quorate/store'
import { z } from 'zod'
import { tagOf } from '../text.ts'

const id = z.int()
const lastIds = table(1, { person: id, id }, { key: 'person', storage: 'disk' })
/** Erasures remove these. */
const noted = event(
  2,
  { id, person: id },
  { tags: ({ person }) => [tagOf('person', person)], tagsVersion: 1 },
)
/** One for each note, which stays. */
const counted = event(3, { id })
/** The consumer has handled the `counted` with this id. */
const echoed = event(4, { id })

export const notes = {
  lastIds,
  noted,
  counted,
  echoed,
  note: command({ lastIds, noted, counted }, noted.fields, (tx, input) => {
    tx.lastIds.set(input)
    tx.noted(input)
    tx.counted({ id: input.id })
  }),
  echo: command({ echoed }, echoed.fields, (tx, input) => tx.echoed(input)),
  forget: command({}, {}, () => undefined),
}

/** Reads the same records. */
export const notesInMemory = { lastIds: table(1, lastIds.fields, { key: 'person' }), noted, counted, echoed }

const ids = table(1, { id }, { key: 'id' })

export const countedIds = projection(
  'ids',
  { counted },
  { ids },
  { counted: (tx, { data }) => tx.ids.set(data) },
  { version: 1 },
)
