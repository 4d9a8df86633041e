import { AclOperation, everybody, PatternType, Permission, wildcard } from '../../state/acl.ts'
import type { AclsImage } from '../../state/acls.ts'
import { applyingAcls, hasAcls, type Resource } from './applying-acls.ts'
import type { AclRow } from './find-acls.ts'

/** The principal and the address of a client. */
export interface Caller {
  /** Its type and its name, as in `User:alice`. */
  readonly principal: string
  /** An IP address, in the form that ACLs use. */
  readonly host: string
}

/** An operation on a resource. */
export interface Action extends Resource {
  /** One of `AclOperation`, but not `any`. */
  readonly operation: number
}

/** Options of an {@link Authorizer}. */
export interface AuthorizerOptions {
  /** Principals that are allowed everything, regardless of ACLs. @default none */
  readonly superUsers?: Iterable<string>
  /** Whether a resource without any ACL is open to every principal. @default false */
  readonly allowIfNoAcl?: boolean
}

/** The number of resources whose ACLs are cached, by principal. */
const mostRemembered = 10_000

/** Evaluates the ACLs of committed images as Kafka's StandardAuthorizer does. */
export class Authorizer {
  readonly #superUsers: ReadonlySet<string>
  readonly #allowIfNoAcl: boolean
  /** A cache of lookups, valid until the ACLs change. */
  readonly #remembered = new Map<string, readonly AclRow[]>()
  #acls: AclsImage['acls'] | undefined

  constructor({ superUsers = [], allowIfNoAcl = false }: AuthorizerOptions = {}) {
    this.#superUsers = new Set(superUsers)
    this.#allowIfNoAcl = allowIfNoAcl
  }

  /**
   * Whether the caller may perform the action. A deny ACL takes precedence; otherwise an allow ACL is required. Allowing read,
   * write, delete or alter implies describe, and allowing alterConfigs implies describeConfigs. Denying them implies nothing.
   */
  isAllowed(image: AclsImage, { principal, host }: Caller, action: Action): boolean {
    if (this.#superUsers.has(principal)) return true
    let isAllowed = false
    for (const acl of this.#applying(image, principal, action)) {
      if ((acl.host !== wildcard && acl.host !== host) || !covers(acl, action.operation)) continue
      if (acl.permissionType === Permission.deny) return false
      isAllowed = true
    }
    return isAllowed || (this.#allowIfNoAcl && !hasAcls(image, action))
  }

  /**
   * Whether the caller may perform an operation on at least one resource of a type. Only ACLs for that operation or for `all`
   * count; implied operations do not.
   */
  isAllowedSomewhere(
    image: AclsImage,
    caller: Caller,
    { operation, resourceType }: Omit<Action, 'resourceName'>,
  ): boolean {
    // As in Kafka, a caller that may use any name may use this one.
    if (this.isAllowed(image, caller, { operation, resourceType, resourceName: 'hardcode' })) return true
    const { principal, host } = caller
    const entries = image.acls.by(['principal', 'resourceType', 'patternType', 'resourceName'])
    const denied = new Set<string>()
    const allowed: AclRow[] = []
    for (const who of new Set([principal, everybody])) {
      for (const acl of entries.prefix([who, resourceType])) {
        if (acl.host !== wildcard && acl.host !== host) continue
        if (acl.operation !== operation && acl.operation !== AclOperation.all) continue
        if (acl.permissionType === Permission.allow) allowed.push(acl)
        else denied.add(`${acl.patternType}${acl.resourceName}`)
      }
    }
    return !denied.has(`${PatternType.literal}${wildcard}`) && allowed.some((acl) => !isDenied(acl, denied))
  }

  #applying(image: AclsImage, principal: string, resource: Resource): readonly AclRow[] {
    const { resourceType, resourceName } = resource
    if (image.acls !== this.#acls || this.#remembered.size >= mostRemembered) this.#remembered.clear()
    this.#acls = image.acls
    const key = `${resourceType} ${principal.length} ${principal}${resourceName}`
    return this.#remembered.getOrInsertComputed(key, () => applyingAcls(image, principal, resource))
  }
}

/** Whether an ACL covers an operation. Only allow ACLs imply other operations. */
function covers({ operation, permissionType }: AclRow, wanted: number): boolean {
  if (operation === AclOperation.all || operation === wanted) return true
  return permissionType === Permission.allow && included.get(operation) === wanted
}

const included: ReadonlyMap<number, number> = new Map([
  [AclOperation.read, AclOperation.describe],
  [AclOperation.write, AclOperation.describe],
  [AclOperation.delete, AclOperation.describe],
  [AclOperation.alter, AclOperation.describe],
  [AclOperation.alterConfigs, AclOperation.describeConfigs],
])

/** Whether everything that an ACL allows is denied by others, given as the types and names of their patterns. */
function isDenied({ patternType, resourceName }: AclRow, denied: ReadonlySet<string>): boolean {
  const { literal, prefixed } = PatternType
  if (patternType === literal && resourceName === wildcard) return false
  if (patternType === literal && denied.has(`${literal}${resourceName}`)) return true
  for (let end = 1; end <= resourceName.length; end += 1)
    if (denied.has(`${prefixed}${resourceName.slice(0, end)}`)) return true
  return false
}
