import { type Image, table } from '@quorate/store/core'
import { z } from 'zod'
import { aclFields } from './acl.ts'

/** An ACL: KRaft's AccessControlEntryRecord. Deleting a row is its RemoveAccessControlEntryRecord. */
export const acls = table(
  18,
  { id: z.string(), ...aclFields },
  {
    key: 'id',
    index: [
      // Look-ups by principal, and by resource.
      ['principal', 'resourceType', 'patternType', 'resourceName'],
      ['resourceType', 'patternType', 'resourceName'],
    ],
  },
)

/** The ACLs of an image or of a transaction. */
export type AclsImage = Image<{ readonly acls: typeof acls }>
