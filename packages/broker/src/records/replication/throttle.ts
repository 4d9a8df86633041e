import type { Cancel, Clock } from '@quorate/base'
import { ConfigResource, type ControllerImage } from '@quorate/controller'
import { ownMoves } from '@quorate/controller/internal'

/** A replica that waits for its turn. */
export interface Throttled {
  /** Whether it still has to. */
  readonly isThrottled: () => boolean
  readonly resume: () => void
}

/** A resumed replica needs a moment before its bytes are counted. Resuming all at once would cause a burst. */
const shortestWaitMs = 2
/** A change of the configs or of an ISR takes effect after this long at most. */
const longestWaitMs = 200

/** Limits the bytes per second that the throttled replicas of a broker send, or fetch. They take turns. */
export class Throttle {
  readonly #clock: Clock
  readonly #bytesPerSecond: () => number
  readonly #waiting = new Map<object, Throttled>()
  /** Bytes that were transferred ahead of the rate. */
  #debt = 0
  #paidMs = 0
  #checkedMs = 0
  #cancel: Cancel | undefined

  constructor(clock: Clock, bytesPerSecond: () => number) {
    this.#clock = clock
    this.#bytesPerSecond = bytesPerSecond
  }

  /** What one replica may transfer in its turn, apart from a single larger batch. */
  get bytesPerTurn(): number {
    return Math.ceil(this.#bytesPerSecond() / 10)
  }

  record(bytes: number): void {
    this.#pay()
    this.#debt += bytes
  }

  /** Queues a replica, unless `key` is queued already. */
  wait(key: object, throttled: Throttled): void {
    this.#waiting.set(key, throttled)
    if (this.#cancel === undefined) this.#schedule()
  }

  remove(key: object): void {
    if (!this.#waiting.delete(key) || this.#waiting.size > 0) return
    this.#cancel?.()
    this.#cancel = undefined
  }

  /** @returns the milliseconds until the rest is paid */
  #pay(): number {
    const [nowMs, perMs] = [this.#clock.now(), this.#bytesPerSecond() / 1_000]
    this.#debt = perMs === Infinity ? 0 : Math.max(0, this.#debt - (nowMs - this.#paidMs) * perMs)
    this.#paidMs = nowMs
    return this.#debt / perMs
  }

  #schedule(): void {
    const waitMs = Math.min(Math.max(Math.ceil(this.#pay()), shortestWaitMs), longestWaitMs)
    this.#cancel = this.#clock.setTimer(waitMs, () => this.#resume())
  }

  #resume(): void {
    const [first] = this.#waiting
    const due = new Map(this.#pay() === 0 && first !== undefined ? [first] : [])
    if (this.#paidMs - this.#checkedMs >= longestWaitMs) {
      this.#checkedMs = this.#paidMs
      for (const [key, throttled] of this.#waiting) if (!throttled.isThrottled()) due.set(key, throttled)
    }
    for (const key of due.keys()) this.#waiting.delete(key)
    this.#cancel = undefined
    if (this.#waiting.size > 0) this.#schedule()
    for (const { resume } of due.values()) resume()
  }
}

/** The rate of a broker's throttled replicas: the one that an operator has set, or else that of the balancer's moves. */
export function effectiveRate(
  image: Pick<ControllerImage, 'configs'>,
  brokerId: number,
  side: 'leader' | 'follower',
): number {
  return (
    throttledRate(image, brokerId, side) ??
    ownMoves.find(image, (move) => move.bytesPerSecond !== undefined)?.bytesPerSecond ??
    Infinity
  )
}

/** A broker's `leader.replication.throttled.rate` or that for followers, in bytes per second; `Infinity` for no limit, and `undefined` if it is not set. */
export function throttledRate(
  { configs }: Pick<ControllerImage, 'configs'>,
  brokerId: number,
  side: 'leader' | 'follower',
): number | undefined {
  const of = (resource: string): string | undefined =>
    configs.get([ConfigResource.broker, resource, `${side}.replication.throttled.rate`])?.value
  const text = (of(String(brokerId)) ?? of(''))?.trim()
  if (text === undefined) return undefined
  return /^[+-]?\d+$/.test(text) && Number(text) >= 0 ? Math.max(1, Number(text)) : Infinity
}
