import type { Clock } from '@quorate/base'
import { type Controller, entityKey, type EntityPart, EntityType } from '@quorate/controller'
import type { Image } from '@quorate/store'

/** The quotas that brokers enforce, in bytes per second. */
export type ByteRate = 'consumer_byte_rate' | 'producer_byte_rate'

/** The identities that a quota can be set for. */
export interface QuotaClient {
  readonly principal: string
  readonly clientId: string
}

/** Seconds of a quota that an idle client accumulates. */
const burstSeconds = 10
/** Beyond this many buckets, the least recently used one is dropped. */
const maxBuckets = 10_000

/** Token buckets for the byte-rate quotas of one broker. */
export class ByteQuotas {
  readonly #source: { readonly image: Pick<Image<Controller>, 'quotas'> }
  readonly #clock: Clock
  readonly #buckets = new Map<string, { readonly tokens: number; readonly atMs: number }>()

  constructor(source: { readonly image: Pick<Image<Controller>, 'quotas'> }, clock: Clock) {
    this.#source = source
    this.#clock = clock
  }

  /**
   * Counts `bytes` against the client's quota.
   *
   * @param longestMs - limits the result and the debt that this charge leaves, unless `bytes` alone take longer
   * @returns the milliseconds until the client is within its quota again
   */
  charge(name: ByteRate, client: QuotaClient, bytes: number, longestMs = Infinity): number {
    const quota = this.#quotaOf(name, client)
    if (quota === undefined) return 0
    const { rate, bucket } = quota
    const nowMs = this.#clock.now()
    const { tokens: before = Infinity, atMs = nowMs } = this.#buckets.get(bucket) ?? {}
    const refilled = Math.min(rate * burstSeconds, before + (rate * (nowMs - atMs)) / 1_000)
    const debt = Math.min(bytes - refilled, Math.max(bytes, (rate * longestMs) / 1_000))
    const tokens = Math.min(refilled, -debt)
    this.#buckets.delete(bucket)
    this.#buckets.set(bucket, { tokens, atMs: nowMs })
    if (this.#buckets.size > maxBuckets) this.#buckets.delete(this.#buckets.keys().next().value!)
    return debt <= 0 ? 0 : Math.min(Math.ceil((debt / rate) * 1_000), 0x7fff_ffff)
  }

  /** The most bytes that one response should carry, so that a throttled consumer is delayed by seconds rather than minutes. */
  burstBytes(name: ByteRate, client: QuotaClient): number {
    return Math.ceil((this.#quotaOf(name, client)?.rate ?? Infinity) * burstSeconds)
  }

  /** A key that is equal for the clients that share a quota, or undefined for a client without one. */
  bucketOf(name: ByteRate, client: QuotaClient): string | undefined {
    return this.#quotaOf(name, client)?.bucket
  }

  /** The most specific quota, in Kafka's order. Each client that falls under a default has a bucket of its own. */
  #quotaOf(
    name: ByteRate,
    { principal, clientId }: QuotaClient,
  ): { rate: number; bucket: string } | undefined {
    const { quotas } = this.#source.image
    if (quotas.size === 0) return undefined
    const user = principal.slice(principal.indexOf(':') + 1)
    for (const users of alternatives(EntityType.user, user)) {
      for (const clients of alternatives(EntityType.clientId, clientId)) {
        const rate = quotas.get([entityKey([...users, ...clients]), name])?.value
        if (rate === undefined) continue
        const owner = [name, users.length > 0 ? user : null, clients.length > 0 ? clientId : null]
        return { rate, bucket: JSON.stringify(owner) }
      }
    }
    return undefined
  }
}

/** One part of an entity: by name, as the default, or absent. */
function alternatives(entityType: string, entityName: string): readonly (readonly EntityPart[])[] {
  return [[{ entityType, entityName }], [{ entityType, entityName: null }], []]
}
