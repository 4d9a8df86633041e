import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { errorCode } from '@quorate/base'
import type { Random } from '../random.ts'
import type { Machine } from './machine.ts'
import type { Books } from './task.ts'

type Call = (process: Machine['process']) => Promise<unknown>

/** After these, a caller tries another process. */
const retriable: ReadonlySet<string | undefined> = new Set([
  'PROCESS_ENDED',
  'STORE_CLOSED',
  'STORE_INDEX_PENDING',
  'STORE_LOG_UNAVAILABLE',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
  'STORE_OVERLOADED',
  'STORE_PURGE_INCOMPLETE',
  'STORE_UPGRADE_PENDING',
])
const products = ['lamp', 'desk', 'chair']
const cartCount = 200
/** Milliseconds after which a call that still fails is a violation. An erasure waits for a whole deployment. */
const patienceMs = 240_000

/** The callers of the service, and what it has acknowledged to them. */
export class Customers {
  readonly counts = { orders: 0, carts: 0, reviews: 0, erasures: 0, purges: 0, backups: 0 }
  /** The longest time without an acknowledged write. */
  longestPauseMs = 0
  /** The newest backup, and the number of orders that were acknowledged before it began. */
  lastBackup: { readonly file: string; readonly orders: number } | undefined
  readonly #machines: readonly Machine[]
  readonly #random: Random
  readonly #violate: (what: string) => void
  readonly #stopped = new AbortController()
  readonly #carts = new Map<number, number>()
  #loops: Promise<void>[] = []
  #writtenMs = 0

  constructor(machines: readonly Machine[], random: Random, violate: (what: string) => void) {
    this.#machines = machines
    this.#random = random
    this.#violate = violate
  }

  /** @param ordersPerSecond - a fixed rate. By default, each order follows 100 ms after the response to the last. */
  async start(directory: string, ordersPerSecond?: number): Promise<void> {
    for (const product of products)
      await this.#call((node) => node.call('restock', { key: product, product, quantity: 1e9 }))
    this.#writtenMs = performance.now()
    const startMs = this.#writtenMs
    const untilOrderMs = (): number =>
      ordersPerSecond === undefined
        ? 100
        : Math.max(0, startMs + (1_000 * this.counts.orders) / ordersPerSecond - performance.now())
    this.#loops = [
      this.#repeat('orders', untilOrderMs, (number) => this.#order(number)),
      this.#repeat('carts', 100, (number) => this.#saveCart(number)),
      this.#repeat('reviews', 250, (number) => {
        const review = { key: `review-${number}`, customer: `${number >> 4}`, text: 'good' }
        return this.#call((node) => node.call('review', review))
      }),
      this.#repeat('erasures', 10_000, async (number) => {
        // Every other customer, after the last of their reviews.
        if (2 * number + 1 > this.counts.reviews >> 4) return false
        return this.#call((node) => node.call('forget', `${2 * number}`))
      }),
      this.#repeat('purges', 170_000, () => this.#call((node) => node.call('purge'))),
      this.#repeat('backups', 40_000, async (number) => {
        const backup = { file: join(directory, `backup-${number % 2}`), orders: this.counts.orders }
        await this.#call((node) => node.call('backup', backup.file))
        this.lastBackup = backup
      }),
    ]
  }

  async stop(): Promise<void> {
    this.#stopped.abort()
    await Promise.all(this.#loops)
  }

  /** How `books` differ from what was acknowledged, once the callers have stopped and the consumers have caught up. */
  *differences({ orders, cents, reviews, carts, consumerFaults }: Books): Generator<string, void, undefined> {
    yield* consumerFaults
    const { counts } = this
    for (let number = 0; number < counts.orders; number++) {
      const types = orders[`${number}`]?.join()
      if (types !== `Ordered,${centsOf(number) > 10_000 ? 'Cancelled' : 'Paid'}`)
        yield `order ${number} has the events ${types}`
    }
    if (cents[0] !== cents[1]) yield `${cents[0]} cents were paid, and the projection has ${cents[1]}`
    for (let customer = 0; customer < counts.reviews >> 4; customer++) {
      const due = customer % 2 === 0 && customer / 2 < counts.erasures ? 0 : 16
      if ((reviews[customer] ?? 0) !== due)
        yield `customer ${customer} has ${reviews[customer]} reviews of ${due}`
    }
    for (const [cart, revision] of this.#carts)
      if (carts[cart] !== revision) yield `cart ${cart} is at revision ${carts[cart]}, not ${revision}`
  }

  #noteWrite(): void {
    const nowMs = performance.now()
    const pauseMs = Math.round(nowMs - this.#writtenMs)
    if (pauseMs > 10_000) this.#violate(`no write was acknowledged for ${pauseMs} ms`)
    this.longestPauseMs = Math.max(this.longestPauseMs, pauseMs)
    this.#writtenMs = nowMs
  }

  async #order(number: number): Promise<void> {
    const line = {
      order: `${number}`,
      product: this.#random.pick(products),
      quantity: 1,
      cents: centsOf(number),
    }
    await this.#call((node) => node.call('order', { key: `order-${number}`, ...line }))
  }

  async #saveCart(number: number): Promise<void> {
    const cart = { cart: this.#random.between(1, cartCount), revision: number + 1 }
    await this.#call((node) => node.call('saveCart', cart))
    this.#carts.set(cart.cart, cart.revision)
  }

  /** @param step - gets the number of its successes, and returns false if it had nothing to do */
  async #repeat(
    name: keyof Customers['counts'],
    pauseMs: number | (() => number),
    step: (number: number) => Promise<unknown>,
  ): Promise<void> {
    const { signal } = this.#stopped
    try {
      while (
        await delay(typeof pauseMs === 'number' ? pauseMs : pauseMs(), true, { signal }).catch(() => false)
      )
        if ((await step(this.counts[name])) !== false) {
          this.counts[name] += 1
          if (name !== 'backups' && name !== 'purges') this.#noteWrite()
        }
    } catch (error) {
      this.#violate(`the ${name} ended with ${errorCode(error)}: ${String(error)}`)
    }
  }

  /** Calls one process after another, as a load balancer does, until one succeeds. */
  async #call(call: Call): Promise<void> {
    const deadlineMs = performance.now() + patienceMs
    for (let turn = this.#random.between(0, 2); ; turn++) {
      try {
        return void (await call(this.#machines[turn % this.#machines.length]!.process))
      } catch (error) {
        // The command was executed before a purge, and none of these commands refuses.
        if (errorCode(error) === 'STORE_RESULT_PURGED') return
        if (!retriable.has(errorCode(error)) || performance.now() > deadlineMs) throw error
        await delay(50)
      }
    }
  }
}

function centsOf(order: number): number {
  return order % 10 === 0 ? 20_000 : 1 + (order % 1_000)
}
