import type { Logger } from '@quorate/base'
import type { Address } from '../transport.ts'
import { refusal } from './errors.ts'
import type { Principal } from './principal.ts'

/** A required permission: an operation on a resource, in the authorizer's own terms. */
export interface Need {
  readonly operation: string
  readonly resourceType: string
  readonly resourceName: string
  /** An alternative permission that also suffices, such as a cluster-wide one. */
  readonly or?: Need
}

/** A caller's request for one permission. */
export interface Access extends Omit<Need, 'or'> {
  readonly principal: Principal
  readonly remoteAddress: Address
  /** Name of the API. */
  readonly api: string
}

/** Returns every permission that a request requires. */
export type NeedsOf = (request: unknown) => readonly Need[]

/** Authorizes requests. */
export interface Authorization {
  /** The required permissions of each API, by key. `serveRpc` refuses an API that has no entry. */
  readonly needs: ReadonlyMap<number, NeedsOf>
  /** Evaluates one required permission. Only `true` allows it, so a promise refuses. If it cannot do so yet, it throws a retriable RpcError. */
  readonly isAllowed: (access: Access) => boolean
  /** Receives each decision: denials at `info`, and grants at `debug`. @default none */
  readonly audit?: Logger
}

/** The first of `needs` that the caller lacks; undefined if all are allowed. */
export function missingNeed(
  authorization: Pick<Authorization, 'audit' | 'isAllowed'>,
  who: Pick<Access, 'api' | 'principal' | 'remoteAddress'>,
  needs: readonly Need[],
): Need | undefined {
  return needs.find((need) => !isMet(authorization, who, need))
}

/** @throws RPC_NOT_AUTHORIZED if the caller lacks one of `needs`; the error of `isAllowed` */
export function assertAllowed(
  authorization: Pick<Authorization, 'audit' | 'isAllowed'>,
  who: Pick<Access, 'api' | 'principal' | 'remoteAddress'>,
  needs: readonly Need[],
): void {
  const missing = missingNeed(authorization, who, needs)
  if (missing === undefined) return
  const { operation, resourceType } = missing
  throw refusal(
    'RPC_NOT_AUTHORIZED',
    `${who.principal} is not authorized for this ${who.api} request: it needs ${operation} on a ${resourceType}`,
    { operation, resourceType },
  )
}

function isMet(
  { audit, isAllowed }: Pick<Authorization, 'audit' | 'isAllowed'>,
  who: Pick<Access, 'api' | 'principal' | 'remoteAddress'>,
  need: Need,
): boolean {
  for (let one: Need | undefined = need; one !== undefined; one = one.or) {
    const access = accessOf(who, one)
    // A promise is truthy, and would allow everything.
    if ((isAllowed(access) as unknown) !== true) continue
    audit?.debug(access, 'allowed')
    return true
  }
  audit?.info(accessOf(who, need), 'refused')
  return false
}

function accessOf(
  { principal, remoteAddress, api }: Pick<Access, 'api' | 'principal' | 'remoteAddress'>,
  { operation, resourceType, resourceName }: Need,
): Access {
  return { principal, remoteAddress, api, operation, resourceType, resourceName }
}
