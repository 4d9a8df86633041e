import {
  type BackoffLimits,
  backoffMs,
  type Cancel,
  type Clock,
  type Logger,
  type Random,
  sleep,
} from '@quorate/base'
import { errorMessage, secretMismatchOf } from '@quorate/base/internal'
import { bounds, type Trouble } from './problem.ts'
import type { Problems } from './problems.ts'

/** The ports of a {@link Retry}. */
export interface RetryPorts {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Absent in a client, which only warns. */
  readonly problems?: Pick<Problems, 'watch'> | undefined
}

/** How one background loop retries. */
export interface RetryPolicy extends Pick<Trouble, 'details'> {
  /** STORE_UNREACHABLE is only a warning, for a loop without `problems`. */
  readonly code: Trouble['code'] | 'STORE_UNREACHABLE'
  /** What fails, such as "cannot purge this node's files". */
  readonly what: string
  readonly backoff: BackoffLimits
  /** Milliseconds of failures after which they are a problem. @default bounds.outageMs */
  readonly afterMs?: number
  /**
   * For a loop whose attempts keep running when they succeed: an attempt that lasts this many milliseconds
   * counts as a success.
   * @default only a call of `succeeded` does
   */
  readonly steadyMs?: number
  /** The loop logs each failure itself, so only a problem is logged here. @default false */
  readonly isLoggedByLoop?: boolean
}

interface Failures {
  readonly count: number
  readonly firstMs: number
  /** When the next attempt begins. */
  readonly nextMs: number
  readonly message: string
  readonly isReported: boolean
}

/**
 * The one way in which background work retries. It backs off, and logs the first failure. At the first failure after its bound,
 * or over the secret, it warns with a code, and is listed among the node's problems until the loop succeeds or disposes of it.
 */
export class Retry implements Disposable {
  readonly #ports: RetryPorts
  readonly #policy: RetryPolicy
  #failures: Failures | undefined
  #unwatch: Cancel | undefined
  #warned = { message: '', atMs: -Infinity }

  constructor(ports: RetryPorts, policy: RetryPolicy) {
    this.#ports = ports
    this.#policy = policy
  }

  /** The number of failures in a row. */
  get failures(): number {
    return this.#current?.count ?? 0
  }

  /**
   * The current failures as a trouble, for an owner that reports them itself instead of passing `problems` in
   * the ports.
   */
  get trouble(): Trouble | undefined {
    const { code, details = {} } = this.#policy
    const failures = this.#current
    if (code === 'STORE_UNREACHABLE') return undefined
    return (
      failures && {
        code,
        details,
        message: failures.message,
        afterMs: failures.isReported ? 0 : Infinity,
        isLogged: true,
      }
    )
  }

  /** Takes note of a failure. @returns the milliseconds until the next attempt */
  failed(err: unknown): number {
    const { clock, random, logger, problems } = this.#ports
    const { code, details, what, backoff, afterMs = bounds.outageMs, isLoggedByLoop = false } = this.#policy
    const { count = 0, firstMs = clock.now(), isReported = false } = this.#current ?? {}
    const message = `${what}; retrying: ${errorMessage(err)}`
    const isProblem = clock.now() - firstMs >= afterMs || secretMismatchOf(err) !== undefined
    // A changed message is logged at most once in `stallMs`, because it may name another object or offset at
    // each attempt.
    const isNews = message !== this.#warned.message && clock.now() - this.#warned.atMs >= bounds.stallMs
    if (isProblem && !(isLoggedByLoop && afterMs === 0) && (!isReported || (isNews && !isLoggedByLoop))) {
      this.#warned = { message, atMs: clock.now() }
      logger.warn({ code, ...details, err }, message)
    } else if (count === 0 && !isLoggedByLoop) logger.warn({ ...details, err }, message)
    const delayMs = backoffMs(count, random, backoff)
    this.#failures = {
      count: count + 1,
      firstMs,
      nextMs: clock.now() + delayMs,
      message,
      isReported: isProblem,
    }
    this.#unwatch ??= problems?.watch(() => [this.trouble])
    return delayMs
  }

  /** Takes note of a failure. @returns when the next attempt is due, or `signal` has aborted */
  async wait(cause: unknown, signal: AbortSignal): Promise<void> {
    if (!signal.aborted) await sleep(this.#ports.clock, this.failed(cause), signal).catch(() => undefined)
  }

  succeeded(): void {
    this.#unwatch?.()
    this.#failures = this.#unwatch = undefined
  }

  [Symbol.dispose](): void {
    this.succeeded()
  }

  get #current(): Failures | undefined {
    const { steadyMs = Infinity } = this.#policy
    if (this.#failures !== undefined && this.#ports.clock.now() - this.#failures.nextMs > steadyMs)
      this.succeeded()
    return this.#failures
  }
}
