import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { acls } from '../../state/acls.ts'
import { mostAcls } from './create-acls.ts'
import { aclFilter, type AclRow, filterFault, findAcls } from './find-acls.ts'

/** ACLs that one request may scan: tens of milliseconds of work. */
const mostLooks = 300_000

/**
 * Deletes the ACLs that match the filters. Each filter's result lists its matches or a failure; an ACL that two filters match
 * is in both.
 *
 * Refuses with INVALID_REQUEST if too many ACLs match, and with POLICY_VIOLATION if the search is too expensive.
 */
export const deleteAcls = command({ acls }, { filters: z.array(aclFilter) }, (tx, { filters }) => {
  const found = new Map<string, AclRow>()
  let looks = 0
  const results = []
  for (const filter of filters) {
    const wrong = filterFault(filter)
    const matching: AclRow[] = []
    for (const acl of wrong === undefined ? findAcls(tx, filter, () => (looks += 1)) : []) {
      matching.push(acl)
      found.set(acl.id, acl)
      if (found.size > mostAcls)
        return refuse('INVALID_REQUEST', { message: `a request may delete at most ${mostAcls} ACLs` })
    }
    if (looks > mostLooks)
      return refuse('POLICY_VIOLATION', {
        message: 'the filters scan too many ACLs; send fewer filters in one request',
      })
    results.push({ ...wrong, matching })
  }
  for (const id of found.keys()) tx.acls.delete(id)
  return results
})
