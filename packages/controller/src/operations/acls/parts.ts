import { acls } from '../../state/acls.ts'
import { createAcls } from './create-acls.ts'
import { deleteAcls } from './delete-acls.ts'

/** The ACL table and its commands. */
export const aclParts = { acls, createAcls, deleteAcls }
