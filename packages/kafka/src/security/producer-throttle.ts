import type { Clock } from '@quorate/base'
import type { ConnectionState } from '../listener/connection-state.ts'
import type { ByteQuotas, QuotaClient } from './byte-quotas.ts'

interface Producer extends QuotaClient {
  readonly connection: ConnectionState
}

/** A connection after its last Produce request. Debts are in milliseconds of the quota. */
interface Account extends QuotaClient {
  readonly throttledUntilMs: number
  /** When the quota will have paid for that request and all before it. */
  readonly paidAtMs: number
  /** The debt that its requests have added on top of an earlier debt. */
  readonly stackedMs: number
  /** Whether that request has waited for a throttle time. */
  readonly hasWaited: boolean
}

const rate = 'producer_byte_rate'
/** A new connection has not been told to wait, so its delay must stay well below the clients' timeouts. */
const firstHoldMs = 5_000
/** A Java producer fails a record after 120 s by default, also while it waits as it was told. */
const overdraftMs = 110_000
/** First requests stack no debt beyond this. A job may leave its connection open, and a close after unread requests is seen late. */
const maxFirstDebtMs = 300_000

/**
 * Decides how long the producers of an exceeded quota wait.
 *
 * A producer pays for a request by waiting afterwards. One that closes instead leaves its debt to the others, and short-lived
 * producers would pile up hours of it. A closing connection therefore takes back what it has stacked on an earlier debt.
 */
export class ProducerThrottle {
  readonly #quotas: ByteQuotas
  readonly #clock: Clock
  readonly #accounts = new WeakMap<ConnectionState, Account>()

  constructor(quotas: ByteQuotas, clock: Clock) {
    this.#quotas = quotas
    this.#clock = clock
  }

  /**
   * How long to hold a request: what is left of its connection's throttle time. Holding it for the debt of all producers of the
   * quota would make those time out that have waited as they were told.
   */
  holdMs(producer: Producer): number {
    const account = this.#accounts.get(producer.connection)
    const leftMs = account === undefined ? firstHoldMs : account.throttledUntilMs - this.#clock.now()
    return leftMs > 0 ? Math.min(leftMs, this.#quotas.charge(rate, producer, 0)) : 0
  }

  /** Counts the bytes of a request. @returns the throttle time of its response, in milliseconds */
  charge(producer: Producer, bytes: number): number {
    const { connection, principal, clientId } = producer
    const last = this.#accounts.get(connection)
    const earlierMs = this.#debtMs(producer)
    const throttleTimeMs = this.#quotas.charge(rate, producer, bytes, overdraftMs)
    const debtMs = throttleTimeMs > 0 ? this.#debtMs(producer) : 0
    const stackedMs = Math.min(earlierMs, debtMs - earlierMs)
    const forgivenMs = last === undefined ? this.#forgive(producer, stackedMs, maxFirstDebtMs) : 0
    // Another client id can have another quota.
    const unpaidMs = last?.clientId === clientId ? this.#unpaidMs(last) : 0
    const nowMs = this.#clock.now()
    this.#accounts.set(connection, {
      principal,
      clientId,
      throttledUntilMs: nowMs + throttleTimeMs,
      paidAtMs: nowMs + debtMs - forgivenMs,
      stackedMs: unpaidMs + stackedMs - forgivenMs,
      hasWaited: last !== undefined,
    })
    if (connection.isClosed) this.#settle(connection)
    else connection.onClose(this.#settle)
    return throttleTimeMs
  }

  /** Leaves as much debt as the next such connection would wait for, so that producers gain nothing by reconnecting below that. */
  readonly #settle = (connection: ConnectionState): void => {
    const account = this.#accounts.get(connection)!
    this.#accounts.delete(connection)
    this.#forgive(account, this.#unpaidMs(account), account.hasWaited ? overdraftMs : firstHoldMs)
  }

  /** Cancels up to `mostMs` of the debt beyond `keptMs`. @returns how much */
  #forgive(client: QuotaClient, mostMs: number, keptMs: number): number {
    const forgivenMs = Math.max(0, Math.min(mostMs, this.#debtMs(client) - keptMs))
    if (forgivenMs > 0) this.#quotas.forgive(rate, client, forgivenMs)
    return forgivenMs
  }

  #unpaidMs({ stackedMs, paidAtMs }: Account): number {
    return Math.max(0, Math.min(stackedMs, paidAtMs - this.#clock.now()))
  }

  #debtMs(client: QuotaClient): number {
    return Math.max(0, -this.#quotas.creditMs(rate, client))
  }
}
