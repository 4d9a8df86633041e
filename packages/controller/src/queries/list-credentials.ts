import { command } from '@quorate/store/core'
import { z } from 'zod'
import { credentials } from '../state/credentials.ts'

/** Rows scanned for one page: a few milliseconds of work. */
const rowsInPage = 5_000

/** Returns a page of users' credentials, without secrets, after the given one. */
export const listCredentials = command(
  { credentials },
  { afterName: z.string().default(''), afterMechanism: z.int().default(0) },
  (tx, { afterName, afterMechanism }) => {
    const rows = [...tx.credentials.range({ after: [afterName, afterMechanism], limit: rowsInPage })]
    const last = rows.length < rowsInPage ? undefined : rows.at(-1)
    return {
      credentials: rows.map(({ name, mechanism, iterations }) => ({ name, mechanism, iterations })),
      next: last === undefined ? null : { afterName: last.name, afterMechanism: last.mechanism },
    }
  },
)
