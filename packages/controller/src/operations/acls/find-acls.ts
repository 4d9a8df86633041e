import type { Row } from '@quorate/store'
import { z } from 'zod'
import { type Failure, failure } from '../../failure.ts'
import { AclOperation, PatternType, Permission, ResourceType, wildcard } from '../../state/acl.ts'
import type { acls, AclsImage } from '../../state/acls.ts'

/** Selects ACLs. A field that is null or `any` matches everything. */
export const aclFilter = z.object({
  resourceType: z.int(),
  resourceName: z.string().nullable(),
  patternType: z.int(),
  principal: z.string().nullable(),
  host: z.string().nullable(),
  operation: z.int(),
  permissionType: z.int(),
})
/** Selects ACLs. A field that is null or `any` matches everything. */
export type AclFilter = z.output<typeof aclFilter>
/** A stored ACL. */
export type AclRow = Row<typeof acls.fields>

/** Returns why a filter is invalid, if it is. */
export function filterFault(filter: AclFilter): Failure | undefined {
  const { resourceType, patternType, operation, permissionType } = filter
  const isKnown =
    Object.values<number>(ResourceType).includes(resourceType) &&
    Object.values<number>(PatternType).includes(patternType) &&
    Object.values<number>(AclOperation).includes(operation) &&
    Object.values<number>(Permission).includes(permissionType)
  return isKnown ? undefined : failure('INVALID_REQUEST', 'the filter has an unknown type or operation')
}

/**
 * The entries that match a filter. If it names a resource or a principal, only their entries are scanned.
 *
 * @param look - called for each scanned entry
 */
export function* findAcls(
  { acls: image }: AclsImage,
  filter: AclFilter,
  look?: () => void,
): Generator<AclRow, void, undefined> {
  for (const acl of image.where(indexed(filter))) {
    look?.()
    if (isMeant(acl, filter)) yield acl
  }
}

/** The part of a filter that an index can serve. */
function indexed({ resourceType, resourceName, patternType, principal }: AclFilter): Partial<AclRow> {
  const own = principal === null ? {} : { principal }
  if (resourceType === ResourceType.any) return own
  if (patternType === PatternType.any || patternType === PatternType.match) return { ...own, resourceType }
  return { ...own, resourceType, patternType, ...(resourceName === null ? {} : { resourceName }) }
}

/** Whether an ACL matches a filter. */
export function isMeant(acl: AclRow, filter: AclFilter): boolean {
  const { resourceType, principal, host, operation, permissionType } = filter
  return (
    (resourceType === ResourceType.any || resourceType === acl.resourceType) &&
    (principal === null || principal === acl.principal) &&
    (host === null || host === acl.host) &&
    (operation === AclOperation.any || operation === acl.operation) &&
    (permissionType === Permission.any || permissionType === acl.permissionType) &&
    isFor(acl, filter)
  )
}

/** Whether an ACL's resource pattern matches a filter. */
function isFor(acl: AclRow, { patternType, resourceName: name }: AclFilter): boolean {
  const { any, match, prefixed } = PatternType
  if (patternType !== any && patternType !== match && patternType !== acl.patternType) return false
  if (name === null || name === acl.resourceName) return true
  if (patternType !== match) return false
  return acl.patternType === prefixed ? name.startsWith(acl.resourceName) : acl.resourceName === wildcard
}
