import { AclOperation, PatternType, Permission, ResourceType } from '@quorate/controller'
import type { AclFilter } from '@quorate/controller/internal'
import { ServerError } from '../errors.ts'
import { numberOf } from './names.ts'

/** Options that select ACLs, as in Kafka's `kafka-acls.sh`. */
export interface AclOptions {
  readonly topic?: readonly string[]
  readonly group?: readonly string[]
  readonly transactionalId?: readonly string[]
  readonly delegationToken?: readonly string[]
  readonly userPrincipal?: readonly string[]
  readonly cluster?: boolean
  readonly resourcePatternType?: string
  readonly allowPrincipal?: readonly string[]
  readonly denyPrincipal?: readonly string[]
  readonly allowHost?: readonly string[]
  readonly denyHost?: readonly string[]
  readonly operation?: readonly string[]
  /** What producers need, without naming operations. */
  readonly producer?: boolean
  /** What consumers need. */
  readonly consumer?: boolean
  /** Producers may write idempotently. */
  readonly idempotent?: boolean
  /** For lists: of these principals, whatever they are allowed or denied. */
  readonly principal?: readonly string[]
}

/** An entry as controllers take it. */
type NewAcl = { readonly [Name in keyof AclFilter]: NonNullable<AclFilter[Name]> }

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

/** The cluster has one name. */
const cluster: Resource = { resourceType: ResourceType.cluster, resourceName: 'kafka-cluster' }

/** The ACLs that the options describe. @throws USAGE */
export function aclsFrom(options: AclOptions): readonly NewAcl[] {
  const patternType = patternTypeOf(options, PatternType.literal)
  const granted = grantsOf(options)
  const who = whoOf(options)
  if (granted.length === 0) throw usage('no resource was given', 'Pass --topic, --group or --cluster')
  if (who.length === 0)
    throw usage('no principal was given', 'Pass --allow-principal or --deny-principal, such as User:alice')
  return granted.flatMap(({ resource, operations }) =>
    who.flatMap((one) =>
      Array.from(operations, (operation) => ({ ...resource, ...one, patternType, operation })),
    ),
  )
}

/**
 * The filters that the options describe: all ACLs of the named resources, or those of the named principals and operations.
 * @throws USAGE
 */
export function filtersFrom(options: AclOptions, defaultPattern: number): readonly AclFilter[] {
  const patternType = patternTypeOf(options, defaultPattern)
  const resources = resourcesOf(options)
  const operations = operationsOf(options) ?? [AclOperation.any]
  const named = whoOf(options)
  const principals = (options.principal ?? []).map((principal) => ({
    principal: checkedPrincipal(principal),
    host: null,
    permissionType: Permission.any,
  }))
  const anybody = { principal: null, host: null, permissionType: Permission.any }
  const who = named.length + principals.length === 0 ? [anybody] : [...named, ...principals]
  const where = resources.length > 0 ? resources : [{ resourceType: ResourceType.any, resourceName: null }]
  return where.flatMap((resource) =>
    who.flatMap((one) =>
      Array.from(operations, (operation) => ({ ...resource, ...one, patternType, operation })),
    ),
  )
}

/** What is to be allowed or denied, and on what: what is named, or what producers and consumers need. */
function grantsOf(
  options: AclOptions,
): readonly { readonly resource: Resource; readonly operations: readonly number[] }[] {
  const { producer = false, consumer = false, idempotent = false } = options
  const resources = resourcesOf(options)
  if (!producer && !consumer) {
    const operations = operationsOf(options) ?? [AclOperation.all]
    return resources.map((resource) => ({ resource, operations }))
  }
  if (options.operation !== undefined)
    throw usage('--operation cannot be combined with --producer or --consumer', 'Leave out --operation')
  const { read, write, describe, create, idempotentWrite } = AclOperation
  const needed = new Map<number, readonly number[]>([
    [ResourceType.topic, [...(producer ? [write, create] : []), ...(consumer ? [read] : []), describe]],
    [ResourceType.group, consumer ? [read] : []],
    [ResourceType.transactionalId, producer ? [write, describe] : []],
  ])
  const wanting = (type: number): boolean => resources.every(({ resourceType }) => resourceType !== type)
  if (wanting(ResourceType.topic) || (consumer && wanting(ResourceType.group)))
    throw usage('--producer needs a topic, and --consumer a topic and a group', 'Pass --topic and --group')
  const grants = resources.map((resource) => ({
    resource,
    operations: needed.get(resource.resourceType) ?? [],
  }))
  const useless = grants.find(({ operations }) => operations.length === 0)
  if (useless !== undefined)
    throw usage(`--producer and --consumer grant nothing on ${useless.resource.resourceName}`, 'Leave it out')
  return idempotent ? [...grants, { resource: cluster, operations: [idempotentWrite] }] : grants
}

function resourcesOf(options: AclOptions): readonly Resource[] {
  const named = (resourceType: number, names: readonly string[] = []): readonly Resource[] =>
    names.map((resourceName) => ({ resourceType, resourceName }))
  return [
    ...named(ResourceType.topic, options.topic),
    ...named(ResourceType.group, options.group),
    ...named(ResourceType.transactionalId, options.transactionalId),
    ...named(ResourceType.delegationToken, options.delegationToken),
    ...named(ResourceType.user, options.userPrincipal),
    ...(options.cluster ? [cluster] : []),
  ]
}

function whoOf({ allowPrincipal = [], denyPrincipal = [], ...options }: AclOptions) {
  const entries = (
    permissionType: number,
    principals: readonly string[],
    hosts: readonly string[] | undefined,
    option: string,
  ) => {
    if (principals.length === 0 && hosts !== undefined)
      throw usage(`${option}-host was given without a principal`, `Add ${option}-principal`)
    return principals.flatMap((principal) =>
      (hosts ?? ['*']).map((host) => ({ permissionType, principal: checkedPrincipal(principal), host })),
    )
  }
  return [
    ...entries(Permission.allow, allowPrincipal, options.allowHost, '--allow'),
    ...entries(Permission.deny, denyPrincipal, options.denyHost, '--deny'),
  ]
}

function checkedPrincipal(principal: string): string {
  if (/^[^:]+:./.test(principal)) return principal
  throw usage(`the principal "${principal}" has no type`, 'Write it as User:alice')
}

function operationsOf({ operation }: AclOptions): readonly number[] | undefined {
  return operation?.map((name) => numberOf(AclOperation, name, 'operation'))
}

function patternTypeOf({ resourcePatternType }: AclOptions, fallback: number): number {
  return resourcePatternType === undefined
    ? fallback
    : numberOf(PatternType, resourcePatternType, 'pattern type')
}

function usage(what: string, action: string): ServerError {
  return new ServerError('USAGE', what, action)
}
