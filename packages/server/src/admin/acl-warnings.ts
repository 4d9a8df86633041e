import { isIP, SocketAddress } from 'node:net'
import type { AclOptions } from './acl-options.ts'
import { listAcls, type ShownAcl } from './acls.ts'
import type { Controllers } from './controllers.ts'

const maxNamedAcls = 20

/** Starts each warning of {@link unmatchableAcls}, for scripts. */
const unmatchable = { code: 'ACL_UNMATCHABLE' } as const

/** Names the ACLs that the principals of a removal still have. */
export async function remainingAcls(
  { execute }: Controllers,
  options: AclOptions,
): Promise<readonly string[]> {
  const principal = [options.principal, options.allowPrincipal, options.denyPrincipal].flatMap(
    (some) => some ?? [],
  )
  if (principal.length === 0) return []
  // Another node than the leader may not have the removal yet.
  const acls = await listAcls({ execute, read: execute }, { principal })
  const lines = acls
    .slice(0, maxNamedAcls)
    .map(
      (acl) =>
        `${acl.principal} still has an ACL: ${acl.permission} ${acl.operation} on the ${acl.patternType} ${acl.resourceType} ${acl.resourceName}, from host ${acl.host}`,
    )
  if (acls.length > maxNamedAcls)
    lines.push(`${acls.length - maxNamedAcls} more ACLs remain; see quorate acls list`)
  if (options.resourcePatternType === undefined && acls.some(({ patternType }) => patternType === 'prefixed'))
    lines.push('to remove prefixed ACLs too, pass --resource-pattern-type any')
  return lines
}

/** Says which parts of new ACLs no request can match. The cluster stores them all the same, as Kafka does. */
export function unmatchableAcls(acls: readonly ShownAcl[]): readonly string[] {
  const faults = acls.flatMap((acl) => [hostFault(acl), principalFault(acl), resourceFault(acl)])
  return [...new Set(faults)]
    .filter((fault) => fault !== undefined)
    .map((fault) => `${unmatchable.code}: ${fault}`)
}

function hostFault({ host }: ShownAcl): string | undefined {
  if (host === '*' || isIP(host) === 4) return undefined
  if (isIP(host) === 0) return `the host "${host}" matches no client; give one IP address, or *`
  const [address = ''] = host.split('%')
  const reported = new SocketAddress({ address, family: 'ipv6' }).address.replace(/^::ffff:(?=\d+\.)/, '')
  return reported === address ? undefined : `the host "${host}" matches no client; write it as ${reported}`
}

function principalFault({ principal, permission }: ShownAcl): string | undefined {
  if (/^User:(?:\s|.*\s$|.+\*$|\w+=.*[^\\], \w+=)/.test(principal))
    return `the principal "${principal}" matches only that exact name, with its spaces and stars; only User:* is a wildcard`
  // The `identify` of an embedded node may have its own types. A useless grant shows itself, and a useless denial does not.
  if (principal.startsWith('User:') || (permission === 'allow' && !/^\s*users?\s*:/i.test(principal)))
    return undefined
  return `the principal "${principal}" matches no built-in login or certificate; their principals start with "User:"`
}

function resourceFault({ resourceType, resourceName, patternType }: ShownAcl): string | undefined {
  const isWildcard = resourceName === '*' && patternType === 'literal'
  if (resourceType !== 'topic' || isWildcard || /^[\w.-]+$/.test(resourceName)) return undefined
  return `the ${patternType} name "${resourceName}" matches no topic; give a name, a literal *, or a prefix with --resource-pattern-type prefixed`
}
