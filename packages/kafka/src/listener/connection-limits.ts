import { lookup } from 'node:dns/promises'
import type { Cancel, Clock, Logger } from '@quorate/base'

/** Kafka's configs that limit connections. */
export type ConnectionConfig =
  | 'max.connection.creation.rate'
  | 'max.connections'
  | 'max.connections.per.ip'
  | 'max.connections.per.ip.overrides'

/** What {@link ConnectionLimits} work with. */
export interface ConnectionLimitsOptions {
  /** The current value of a config, if it is set. */
  readonly config: (name: ConnectionConfig) => number | string | undefined
  readonly clock: Clock
  readonly logger: Logger
}

const defaultMaxConnections = 10_000
/** Connections that wait for `max.connections` or the creation rate, and for how long. */
const maxWaiting = 4_096
const longestWaitMs = 30_000
/** A changed config and the passing of time are noticed this soon. */
const pollMs = 50

interface Waiter {
  readonly sinceMs: number
  readonly decide: (isAdmitted: boolean) => void
}

/**
 * Limits the connections of all Kafka listeners of a broker. As in Kafka, a connection beyond the limit of its address is closed,
 * one beyond the other limits waits, and a lowered limit closes nothing.
 */
export class ConnectionLimits {
  readonly #options: ConnectionLimitsOptions
  readonly #countByAddress = new Map<string, number>()
  /** Oldest first. */
  readonly #waiters = new Set<Waiter>()
  #admitted = 0
  #overrides = { text: '', byAddress: Promise.resolve(new Map<string, number>()) }
  #bucket = { tokens: Infinity, atMs: -Infinity }
  #cancelPoll: Cancel | undefined

  constructor(options: ConnectionLimitsOptions) {
    this.#options = options
  }

  /** The `admit` option of the TCP transport. */
  readonly admit = async (ipAddress: string, closed: AbortSignal): Promise<boolean> => {
    const address = canonical(ipAddress)
    const limit = (await this.#currentOverrides()).get(address) ?? this.#limit('max.connections.per.ip')
    if (closed.aborted) return false
    if ((this.#countByAddress.get(address) ?? 0) >= limit)
      return this.#refuse('max.connections.per.ip', address)
    if (this.#waiters.size >= maxWaiting) return this.#refuse('max.connections', address)
    const { promise, resolve } = Promise.withResolvers<boolean>()
    let isAdmitted = false
    const waiter: Waiter = {
      sinceMs: this.#options.clock.now(),
      decide: (verdict) => resolve((isAdmitted = verdict) || this.#refuse('max.connections', address)),
    }
    this.#count(address, 1)
    this.#waiters.add(waiter)
    closed.addEventListener('abort', () => {
      this.#count(address, -1)
      this.#waiters.delete(waiter)
      if (isAdmitted) this.#admitted--
      resolve(false)
      this.#serveWaiters()
    })
    this.#serveWaiters()
    return promise
  }

  #serveWaiters(): void {
    const { clock } = this.#options
    const nowMs = clock.now()
    for (const waiter of this.#waiters) {
      const isAdmitted =
        this.#admitted < this.#limit('max.connections', defaultMaxConnections) && this.#takeToken(nowMs)
      if (!isAdmitted && nowMs - waiter.sinceMs < longestWaitMs) break
      if (isAdmitted) this.#admitted++
      this.#waiters.delete(waiter)
      waiter.decide(isAdmitted)
    }
    this.#cancelPoll?.()
    this.#cancelPoll = this.#waiters.size > 0 ? clock.setTimer(pollMs, () => this.#serveWaiters()) : undefined
  }

  /** A second's worth of connections may arrive at once. Kafka delays a connection by at most a second, so 0 acts as 1. */
  #takeToken(nowMs: number): boolean {
    const rate = Math.max(1, this.#limit('max.connection.creation.rate'))
    if (rate === Infinity) return true
    const tokens = Math.min(rate, this.#bucket.tokens + (rate * (nowMs - this.#bucket.atMs)) / 1_000)
    if (tokens >= 1) this.#bucket = { tokens: tokens - 1, atMs: nowMs }
    return tokens >= 1
  }

  #limit(name: ConnectionConfig, fallback = Infinity): number {
    return Number(this.#options.config(name) ?? fallback)
  }

  #count(address: string, change: number): void {
    const count = (this.#countByAddress.get(address) ?? 0) + change
    if (count === 0) this.#countByAddress.delete(address)
    else this.#countByAddress.set(address, count)
  }

  #refuse(config: ConnectionConfig, remoteAddress: string): false {
    this.#options.logger.warn({ config, remoteAddress }, 'a connection over the limit was closed')
    return false
  }

  #currentOverrides(): Promise<ReadonlyMap<string, number>> {
    const text = String(this.#options.config('max.connections.per.ip.overrides') ?? '')
    if (text !== this.#overrides.text) this.#overrides = { text, byAddress: this.#resolve(text) }
    return this.#overrides.byAddress
  }

  /** Host names are resolved once for each value of the config, as in Kafka. */
  async #resolve(text: string): Promise<Map<string, number>> {
    const byAddress = new Map<string, number>()
    for (const entry of text.split(',').filter((each) => each.trim() !== '')) {
      try {
        const [, host, count] = /^\[?([^[\]\s]+)]?\s*:\s*(\d+)$/.exec(entry.trim()) ?? []
        if (host === undefined) throw new TypeError('expected host:count')
        for (const { address } of await lookup(host, { all: true }))
          byAddress.set(canonical(address), Number(count))
      } catch (err) {
        this.#options.logger.warn({ err, entry }, 'an entry of max.connections.per.ip.overrides is ignored')
      }
    }
    return byAddress
  }
}

/** An IPv4 client of an IPv6 listener has a mapped address, and an IPv6 address has many spellings. */
function canonical(address: string): string {
  const plain = address.replace(/^::ffff:(?=\d+\.)/i, '')
  return URL.parse(`http://[${plain}]`)?.hostname ?? plain
}
