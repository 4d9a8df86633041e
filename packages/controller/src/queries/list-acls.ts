import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { acls } from '../state/acls.ts'
import { aclFilter, type AclRow, filterFault, isMeant } from '../operations/acls/find-acls.ts'

/** Rows scanned for one page: a few milliseconds of work. */
const rowsInPage = 5_000

/**
 * Returns a page of the ACLs that match a filter, after the id `after`.
 *
 * Refuses with INVALID_REQUEST for an unknown type or operation.
 */
export const listAcls = command(
  { acls },
  { filter: aclFilter, after: z.string().default('') },
  (tx, { filter, after }) => {
    const wrong = filterFault(filter)
    if (wrong !== undefined) return refuse('INVALID_REQUEST', { message: wrong.message })
    const looked: AclRow[] = [...tx.acls.range({ after, limit: rowsInPage })]
    const next = looked.length < rowsInPage ? null : { filter, after: looked.at(-1)!.id }
    return { acls: looked.filter((acl) => isMeant(acl, filter)), next }
  },
)
