import { type CommandAt, memory, type Tx } from '@quorate/store/core'
import { type Failure, failure } from '../../failure.ts'
import { entityKey, EntityType, quotas } from '../../state/quotas.ts'

/** Seconds of a quota that can be saved up: Kafka's `controller.quota.window.num`, of a second each. */
const burstSeconds = 11
/** Above this many buckets, the least recently used one is evicted. */
const mostBuckets = 10_000

/** What is left of a quota. */
export interface Bucket {
  /** Partition mutations that remain; negative after a burst. */
  readonly tokens: number
  /** The time of that count, in milliseconds of this leadership. */
  readonly atMs: number
}

/** The state of {@link throttle}. As in Kafka, a new leader begins with full buckets. */
export const throttling = { quotas, mutationBuckets: memory({}, () => new Map<string, Bucket>()) }

/** {@link throttling} in a command. */
export type Throttling = Tx<typeof throttling>

/**
 * Charges created or deleted partitions to the caller's `controller_mutation_rate` (KIP-599). A caller whose bucket is not
 * negative passes, whatever the amount. The leader's own process has no quota.
 *
 * @returns THROTTLING_QUOTA_EXCEEDED with `throttleTimeMs`, in which case nothing is charged
 */
export function throttle(tx: Throttling, at: CommandAt, partitions: number): Failure | undefined {
  const quota = at.principal === undefined || tx.quotas.size === 0 ? undefined : quotaOf(tx, at.principal)
  if (quota === undefined) return undefined
  const { rate, bucket } = quota
  const buckets = tx.mutationBuckets
  const { tokens: left = Infinity, atMs = 0 } = buckets.get(bucket) ?? {}
  const { up } = at
  const tokens = Math.min(rate * burstSeconds, left + rate * ((up - atMs) / 1_000))
  buckets.delete(bucket)
  buckets.set(bucket, { tokens: tokens < 0 ? tokens : tokens - partitions, atMs: up })
  if (buckets.size > mostBuckets) buckets.delete(buckets.keys().next().value!)
  if (tokens >= 0) return undefined
  const throttleTimeMs = Math.ceil((-tokens / rate) * 1_000)
  const message = `controller_mutation_rate allows ${rate} partitions a second: try again in ${throttleTimeMs} ms`
  return { ...failure('THROTTLING_QUOTA_EXCEEDED', message), throttleTimeMs }
}

/** The applicable quota, in Kafka's order of precedence. Callers have no client id, so only the default client id applies. */
function quotaOf(
  tx: Throttling,
  principal: string,
): { readonly rate: number; readonly bucket: string } | undefined {
  const user = { entityType: EntityType.user, entityName: principal.slice(principal.indexOf(':') + 1) }
  const anyUser = { entityType: EntityType.user, entityName: null }
  const anyClient = { entityType: EntityType.clientId, entityName: null }
  for (const entity of [[user, anyClient], [user], [anyUser, anyClient], [anyUser], [anyClient]]) {
    const rate = tx.quotas.get([entityKey(entity), 'controller_mutation_rate'])?.value
    // Users do not share a default quota: each gets its own bucket.
    if (rate !== undefined)
      return { rate, bucket: entityKey(entity.map((part) => (part === anyUser ? user : part))) }
  }
  return undefined
}
