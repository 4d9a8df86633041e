import { errorCode } from '@quorate/base'
import type { Page, PageRequest, PageSource } from '../../../protocol/history/pages.ts'
import type { Query } from '../../../protocol/history/query.ts'
import type { Pages } from '../event-iterator.ts'
import type { TagComparison } from '../tags/tag-comparison.ts'
import { bounds } from '../../../problems/problem.ts'
import { Retry, type RetryPolicy, type RetryPorts } from '../../../problems/retry.ts'

/** What the subscriptions of one reader share. See `EventReaderOptions`. */
interface Ports extends RetryPorts {
  readonly comparison: Pick<TagComparison, 'isIncomplete'>
  readonly isClosed: () => boolean
  readonly waitMs: number
  readonly isRemote: boolean
}

/** One subscription. */
interface Subscription {
  readonly query: Query
  readonly after: number
  readonly signal: AbortSignal | undefined
  readonly reportsProgress: () => boolean
  readonly onCaughtUp: (() => void) | undefined
  readonly page: PageSource
}

/** Milliseconds between two attempts to read a page. */
export const retry = { minMs: 20, maxMs: 1_000 }

/** A node reports the cause of this among its own problems. */
const unreachable: RetryPolicy = {
  code: 'STORE_UNREACHABLE',
  what: 'a subscription cannot read from the store',
  backoff: retry,
  isLoggedByLoop: true,
}

const untagged: RetryPolicy = {
  ...unreachable,
  code: 'STORE_UPGRADE_PENDING',
  details: { reason: 'tags-missing' },
  what: 'a subscription, consumer or projection waits until stored events have its tags',
  afterMs: bounds.stallMs,
}

/** A subscription outlasts these. */
const passing: ReadonlySet<string | undefined> = new Set(['STORE_NO_LEADER', 'STORE_UNREACHABLE'])
const loginFailures: ReadonlySet<string | undefined> = new Set(['RPC_LOGIN_FAILED', 'RPC_NOT_AUTHENTICATED'])
/** Without a reason, each abort would capture a stack. */
const ended = new Error('the subscription has ended')
/** By signal, the subscriptions that wait. Adding a listener takes time for each one that a signal has, and thousands may share it. */
const waitingOn = new WeakMap<AbortSignal, Set<SubscriptionPages>>()

/** Requests the consecutive pages of a subscription, through elections, lost connections and changes of tags. */
export class SubscriptionPages implements Pages {
  readonly #ports: Ports
  readonly #subscription: Subscription
  readonly #stop = new AbortController()
  #after: number
  #isIdle = false
  /** Until a subscriber is told that it has caught up, no request waits for new events. */
  #backlog: 'unread' | 'read' | 'reported'
  #interrupt: ((page: undefined) => void) | undefined

  constructor(ports: Ports, subscription: Subscription) {
    this.#ports = ports
    this.#subscription = subscription
    this.#after = subscription.after
    this.#backlog = subscription.onCaughtUp === undefined ? 'reported' : 'unread'
  }

  next(): Promise<Page | undefined> {
    return new Promise((resolve, reject) => {
      this.#interrupt = resolve
      this.#read().then(resolve, reject)
    })
  }

  rewind(offset: number): void {
    this.#after = offset - 1
  }

  stop(): void {
    this.#interrupt?.(undefined)
    this.#stop.abort(ended)
  }

  get #isOver(): boolean {
    return this.#stop.signal.aborted || this.#subscription.signal?.aborted === true || this.#ports.isClosed()
  }

  async #read(): Promise<Page | undefined> {
    const { signal, page: source } = this.#subscription
    if (this.#backlog === 'read' && !this.#isOver) {
      this.#backlog = 'reported'
      this.#subscription.onCaughtUp?.()
    }
    const waiting = signal && subscriptionsOf(signal).add(this)
    let attempts: { readonly policy: RetryPolicy; readonly retry: Retry } | undefined
    try {
      while (!this.#isOver) {
        try {
          const page = await source(this.#request(), this.#stop.signal)
          this.#after = page.reached
          this.#isIdle = page.entries.length === 0
          if (this.#backlog === 'unread' && page.reached >= page.end) this.#backlog = 'read'
          return page
        } catch (error) {
          if (this.#isOver) break
          this.#assertPassing(error, attempts === undefined)
          const policy = errorCode(error) === 'STORE_UPGRADE_PENDING' ? untagged : unreachable
          if (attempts?.policy !== policy) {
            attempts?.retry.succeeded()
            attempts = { policy, retry: new Retry(this.#ports, policy) }
          }
          await attempts.retry.wait(error, this.#stop.signal)
        }
      }
      return undefined
    } finally {
      attempts?.retry.succeeded()
      waiting?.delete(this)
      this.#interrupt = undefined
    }
  }

  #request(): PageRequest {
    const { waitMs, isRemote } = this.#ports
    const { query, reportsProgress } = this.#subscription
    return {
      query,
      after: this.#after,
      until: Infinity,
      limit: Infinity,
      waitMs: this.#backlog === 'unread' ? 0 : waitMs,
      // An idle remote node may be cut off from the leader. A confirmation finds that out.
      isLinearizable: isRemote && (this.#isIdle || this.#backlog === 'unread'),
      reportsProgress: reportsProgress(),
      isOfSubscription: true,
    }
  }

  /** @throws `err`, unless a later attempt may succeed */
  #assertPassing(err: unknown, isFirst: boolean): void {
    const { comparison, logger } = this.#ports
    const code = errorCode(err)
    if (code === 'STORE_UPGRADE_PENDING' && comparison.isIncomplete(this.#subscription.query, this.#after)) {
      if (isFirst) logger.warn({ code, err }, 'a subscription waits until stored events have its tags')
      return
    }
    if (!passing.has(code) || loginFailures.has(errorCode((err as Error).cause))) throw err
    if (isFirst) logger.warn({ err }, 'a subscription cannot reach the store; retrying')
  }
}

function subscriptionsOf(signal: AbortSignal): Set<SubscriptionPages> {
  const known = waitingOn.get(signal)
  if (known !== undefined) return known
  const waiting = new Set<SubscriptionPages>()
  waitingOn.set(signal, waiting)
  signal.addEventListener('abort', () => waiting.forEach((pages) => pages.stop()), { once: true })
  return waiting
}
