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

interface Quota {
  readonly rate: number
  readonly bucket: string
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
   * @param overdraftMs - a longer result is shortened towards this, by at most as much, unless `bytes` alone take longer. The debt remains
   * @returns the milliseconds for which the client must wait
   */
  charge(name: ByteRate, client: QuotaClient, bytes: number, overdraftMs = 0): number {
    const quota = this.#quotaOf(name, client)
    if (quota === undefined) return 0
    const { rate, bucket } = quota
    const nowMs = this.#clock.now()
    const tokens = this.#tokensOf(quota, nowMs) - bytes
    const overdraft = (rate * overdraftMs) / 1_000
    const debt = Math.min(-tokens, Math.max(bytes, overdraft, -tokens - overdraft))
    this.#buckets.delete(bucket)
    this.#buckets.set(bucket, { tokens, atMs: nowMs })
    if (this.#buckets.size > maxBuckets) this.#buckets.delete(this.#buckets.keys().next().value!)
    return debt <= 0 ? 0 : Math.min(Math.ceil((debt / rate) * 1_000), 0x7fff_ffff)
  }

  /** Cancels the debt that the quota would pay in `ms`. */
  forgive(name: ByteRate, client: QuotaClient, ms: number): void {
    const quota = this.#quotaOf(name, client)
    if (quota !== undefined) this.charge(name, client, (-quota.rate * ms) / 1_000)
  }

  /** The milliseconds of its quota that the client has left unused. A debt is negative. */
  creditMs(name: ByteRate, client: QuotaClient): number {
    const quota = this.#quotaOf(name, client)
    return quota === undefined ? Infinity : (this.#tokensOf(quota, this.#clock.now()) / quota.rate) * 1_000
  }

  /** The most bytes that one response should carry, so that a throttled consumer is delayed by seconds rather than minutes. */
  burstBytes(name: ByteRate, client: QuotaClient): number {
    return Math.ceil((this.#quotaOf(name, client)?.rate ?? Infinity) * burstSeconds)
  }

  /** A key that is equal for the clients that share a quota, or undefined for a client without one. */
  bucketOf(name: ByteRate, client: QuotaClient): string | undefined {
    return this.#quotaOf(name, client)?.bucket
  }

  #tokensOf({ rate, bucket }: Quota, nowMs: number): number {
    const { tokens = Infinity, atMs = nowMs } = this.#buckets.get(bucket) ?? {}
    return Math.min(rate * burstSeconds, tokens + (rate * (nowMs - atMs)) / 1_000)
  }

  /** The most specific quota, in Kafka's order. Each client that falls under a default has a bucket of its own. */
  #quotaOf(name: ByteRate, { principal, clientId }: QuotaClient): Quota | undefined {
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
