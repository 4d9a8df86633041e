import type { SeededRandom } from '@quorate/base/testing'
import { type Acl, AclOperation, PatternType, Permission, ResourceType } from '../../src/state/acl.ts'
import type { Action, Caller } from '../../src/operations/acls/authorizer.ts'

/** What an allowed operation includes: a row for each that includes more than itself. */
const includes: readonly (readonly [allowed: number, wanted: number])[] = [
  [AclOperation.read, AclOperation.describe],
  [AclOperation.write, AclOperation.describe],
  [AclOperation.delete, AclOperation.describe],
  [AclOperation.alter, AclOperation.describe],
  [AclOperation.alterConfigs, AclOperation.describeConfigs],
]

/** The rules one after the other, over all entries: slow, and easy to believe. */
export function modelAuthorize(
  acls: readonly Acl[],
  { principal, host }: Caller,
  { operation, resourceType, resourceName }: Action,
  { superUsers, allowIfNoAcl }: { readonly superUsers: readonly string[]; readonly allowIfNoAcl: boolean },
): boolean {
  if (superUsers.includes(principal)) return true
  const onResource = acls
    .filter((acl) => acl.resourceType === resourceType)
    .filter((acl) =>
      acl.patternType === PatternType.literal
        ? acl.resourceName === resourceName || acl.resourceName === '*'
        : resourceName.startsWith(acl.resourceName),
    )
  if (onResource.length === 0) return allowIfNoAcl
  const ofCaller = onResource
    .filter((acl) => acl.principal === principal || acl.principal === 'User:*')
    .filter((acl) => acl.host === host || acl.host === '*')
  const names = (acl: Acl): boolean => acl.operation === operation || acl.operation === AclOperation.all
  if (ofCaller.some((acl) => acl.permissionType === Permission.deny && names(acl))) return false
  return ofCaller.some(
    (acl) =>
      acl.permissionType === Permission.allow &&
      (names(acl) || includes.some(([allowed, wanted]) => acl.operation === allowed && wanted === operation)),
  )
}

const names = ['a', 'ab', 'abc', 'abd', 'b', 'ba', '*', '*a', '!', 'é', 'ab\u{1F600}']
const principals = ['User:alice', 'User:bob', 'User:*', 'Group:alice', 'User:a:b']
const hosts = ['*', '10.0.0.1', '10.0.0.2']
const types = [ResourceType.topic, ResourceType.group]
const operations = Object.values(AclOperation).filter((operation) => operation !== AclOperation.any)

/** An entry out of so few that many of them meet. */
export function randomAcl(random: SeededRandom): Acl {
  return {
    resourceType: random.pick(types),
    resourceName: random.pick(names),
    patternType: random.pick([PatternType.literal, PatternType.prefixed]),
    principal: random.pick(principals),
    host: random.pick(hosts),
    operation: random.pick(operations),
    permissionType: random.chance(0.2) ? Permission.deny : Permission.allow,
  }
}

/** Somebody who asks for something. */
export function randomQuestion(random: SeededRandom): readonly [Caller, Action] {
  return [
    { principal: random.pick(principals), host: random.pick(hosts.slice(1)) },
    {
      operation: random.pick(operations),
      resourceType: random.pick(types),
      resourceName: random.pick([...names, 'ab\uD83D', 'abcd', 'c', '']),
    },
  ]
}
