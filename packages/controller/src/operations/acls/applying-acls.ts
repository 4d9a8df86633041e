import { everybody, PatternType, wildcard } from '../../state/acl.ts'
import type { AclsImage } from '../../state/acls.ts'
import { prefixes } from './prefixes.ts'
import type { AclRow } from './find-acls.ts'

/** A resource that ACLs protect. */
export interface Resource {
  /** One of `ResourceType`, but not `any`. */
  readonly resourceType: number
  readonly resourceName: string
}

/** The ACLs of a resource for one principal and for the wildcard principal. */
export function applyingAcls(image: AclsImage, principal: string, resource: Resource): readonly AclRow[] {
  const own = [...aclsOf(image, principal, resource)]
  return principal === everybody ? own : [...own, ...aclsOf(image, everybody, resource)]
}

/** Those for its name, for all names, and for each prefix of its name. */
function* aclsOf(
  { acls }: AclsImage,
  principal: string,
  { resourceType, resourceName }: Resource,
): Generator<AclRow, void, undefined> {
  const entries = acls.by(['principal', 'resourceType', 'patternType', 'resourceName'])
  const { literal, prefixed } = PatternType
  yield* entries.prefix([principal, resourceType, literal, resourceName])
  if (resourceName !== wildcard) yield* entries.prefix([principal, resourceType, literal, wildcard])
  const from: [string, number, number] = [principal, resourceType, prefixed]
  const lastBelow = (name: string): string | undefined => {
    const [last] = entries.range({ from, to: [...from, name], reverse: true, limit: 1 })
    return last?.resourceName
  }
  for (const prefix of prefixes(resourceName, lastBelow)) yield* entries.prefix([...from, prefix])
}

/** Whether a resource has ACLs for any principal. */
export function hasAcls({ acls }: AclsImage, { resourceType, resourceName }: Resource): boolean {
  const entries = acls.by(['resourceType', 'patternType', 'resourceName'])
  const { literal, prefixed } = PatternType
  const isThere = (patternType: number, name: string): boolean => {
    const [acl] = entries.prefix([resourceType, patternType, name])
    return acl !== undefined
  }
  const from: [number, number] = [resourceType, prefixed]
  const lastBelow = (name: string): string | undefined => {
    const [last] = entries.range({ from, to: [...from, name], reverse: true, limit: 1 })
    return last?.resourceName
  }
  if (isThere(literal, resourceName) || isThere(literal, wildcard)) return true
  for (const prefix of prefixes(resourceName, lastBelow)) if (isThere(prefixed, prefix)) return true
  return false
}
