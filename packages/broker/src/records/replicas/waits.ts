import type { CancelSignal, Clock } from '@quorate/base'
import type { Replica } from './replica.ts'

/** What a request waits for. */
export interface Wait<Result> {
  readonly replicas: readonly Pick<Replica, 'unwatch' | 'watch'>[]
  /** Called at once, and whenever one of the replicas changes, until it returns a result. */
  readonly check: () => Result | undefined
  readonly timeoutMs: number
  readonly signal?: CancelSignal | undefined
  /** The request has its place from {@link Waits.reserve}. */
  readonly isReserved?: boolean
}

/** The client requests that wait for replicas (Kafka's purgatory). */
export class Waits {
  readonly #clock: Clock
  readonly #limit: number
  readonly #checks = new Set<() => void>()
  #count = 0
  #drained: PromiseWithResolvers<void> | undefined

  constructor(clock: Clock, limit: number) {
    this.#clock = clock
    this.#limit = limit
  }

  get isFull(): boolean {
    return this.#count >= this.#limit
  }

  /** A promise while the limit is near. The last tenth is left to appends that cannot wait, such as committed offsets. */
  drained(): Promise<void> | undefined {
    return this.#isNearlyFull ? (this.#drained ??= Promise.withResolvers()).promise : undefined
  }

  /** Counts a request until the returned function is called. */
  reserve(): () => void {
    this.#count++
    return () => {
      this.#count--
      if (this.#isNearlyFull) return
      this.#drained?.resolve()
      this.#drained = undefined
    }
  }

  get #isNearlyFull(): boolean {
    return this.#count >= this.#limit * 0.9
  }

  /** Resolves with the result, or with `undefined` after the timeout, when the signal aborts, or at the limit. */
  until<Result>({
    replicas,
    check,
    timeoutMs,
    signal,
    isReserved = false,
  }: Wait<Result>): Promise<Result | undefined> {
    const known = check()
    if (known !== undefined || (this.isFull && !isReserved) || signal?.aborted === true)
      return Promise.resolve(known)
    const release = isReserved ? undefined : this.reserve()
    return new Promise((resolve) => {
      const finish = (result?: Result): void => {
        cancelTimer()
        release?.()
        signal?.removeEventListener('abort', giveUp)
        this.#checks.delete(recheck)
        for (const replica of replicas) replica.unwatch(watcher)
        resolve(result)
      }
      const giveUp = (): void => finish()
      const recheck = (): void => {
        const result = check()
        if (result !== undefined) finish(result)
      }
      const watcher = { onChange: recheck }
      const cancelTimer = timeoutMs === Infinity ? () => undefined : this.#clock.setTimer(timeoutMs, giveUp)
      signal?.addEventListener('abort', giveUp, { once: true })
      this.#checks.add(recheck)
      for (const replica of replicas) replica.watch(watcher)
    })
  }

  /** Checks every waiting request again. */
  recheck(): void {
    for (const recheck of this.#checks) recheck()
  }
}
