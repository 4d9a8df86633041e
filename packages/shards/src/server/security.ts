import type { Logger } from '@quorate/base'
import { redact, tlsTraitsOf } from '@quorate/base/internal'
import { securityOf } from '@quorate/store/internal'
import type { Authorization, Need, NeedsOf } from '@quorate/transport'
import type { ShardErrorCode } from '../errors.ts'
import { endExportApi, exportApi, importApi, locateApi, readApi, writeApi } from '../protocol/client-apis.ts'
import { executeApi, queryApi, roomApi } from '../protocol/command-apis.ts'
import { replicationApis } from '../protocol/replication-apis.ts'
import { watchApi } from '../protocol/watch-api.ts'
import type { ParsedOptions } from './options.ts'

/** Any one of the operations suffices. */
function onTopic(...operations: readonly [string, ...string[]]): NeedsOf {
  return (request) => {
    const resourceName = (request as { readonly topicName: string }).topicName
    const needOf = ([operation, ...others]: readonly string[]): Need => ({
      operation: operation!,
      resourceType: 'topic',
      resourceName,
      ...(others.length > 0 && { or: needOf(others) }),
    })
    return [needOf(operations)]
  }
}

const clusterAction: NeedsOf = () => [
  { operation: 'clusterAction', resourceType: 'cluster', resourceName: 'kafka-cluster' },
]

/** The required permissions, by API key. */
const needs: ReadonlyMap<number, NeedsOf> = new Map([
  [locateApi.key, onTopic('read', 'write', 'describe')],
  ...[readApi, queryApi, exportApi, endExportApi].map(({ key }) => [key, onTopic('read')] as const),
  ...[writeApi, executeApi, importApi].map(({ key }) => [key, onTopic('write')] as const),
  ...[...Object.values(replicationApis), roomApi, watchApi].map(({ key }) => [key, clusterAction] as const),
])

export function withNeeds(given: NonNullable<ParsedOptions['authorization']>): Authorization {
  return { needs, isAllowed: (access) => given.isAllowed(access), ...(given.audit && { audit: given.audit }) }
}

/** Securing the store is easily taken for securing the shards. */
export function warnIfLessSecured(
  { others, transport, authentication, listen }: ParsedOptions,
  logger: Logger,
): void {
  const store = securityOf(others.store)
  const address = redact(listen)
  const code: ShardErrorCode = 'SHARD_LISTENER_OPEN'
  const warn = (why: string): void => logger.warn({ code, address }, `the shard server at ${address} ${why}`)
  // Only the program knows whether a transport that it has named encrypts.
  if (store?.hasTls === true && transport === undefined)
    warn(
      'has no TLS, although its store has; give it `transport: tcp({ tls })`, or `tcp()` if that is on purpose',
    )
  // An observer's own listener, if it has one, does not show what its controllers require of it.
  const requiresCertificate = tlsTraitsOf(transport)?.requiresCertificate
  const needsCertificate =
    store?.requiresCertificate === true || (store?.hasTls === true && requiresCertificate === false)
  const isAsStrict = store?.hasLogins !== true && (!needsCertificate || requiresCertificate === true)
  if (authentication === undefined && !isAsStrict)
    warn(
      'lets every caller read, write and replicate, although its store is secured; give it `authentication` and `authorization`',
    )
}
