import { add } from './partition-watch.ts'

/** The balancer reads all its moves in each run, and a topic's list of throttled replicas must fit a string of Kafka's protocol. */
const maxRunning = 500

/**
 * The copies that each broker may still begin in one run: it sends `limit`, and receives as many.
 *
 * An overdue copy may be the fault of either side, and must not block the other side's unrelated moves. So up to `limit` overdue
 * copies of a broker count only against further copies between the same two brokers.
 */
export class CopyLimits {
  readonly #limit: number
  readonly #receives: Map<number, number>
  readonly #sends = new Map<number, number>()
  readonly #overdueReceives = new Map<number, number>()
  readonly #overdueSends = new Map<number, number>()
  readonly #overduePairs = new Set<string>()
  #running = 0

  /** @param catchingUp - by broker, including the running copies */
  constructor(limit: number, catchingUp: ReadonlyMap<number, number>) {
    this.#limit = limit
    this.#receives = new Map(catchingUp)
  }

  countRunning(sender: number, receiver: number, isOverdue: boolean): void {
    this.#running += 1
    add(this.#sends, sender, 1)
    if (!isOverdue) return
    add(this.#overdueSends, sender, 1)
    add(this.#overdueReceives, receiver, 1)
    this.#overduePairs.add(`${sender}:${receiver}`)
  }

  /** A paused copy takes no bandwidth, and must not hold up one that a partition needs to reach its minimum ISR. */
  countPaused(receiver: number): void {
    add(this.#receives, receiver, -1)
  }

  canReceive(receiver: number): boolean {
    return this.#hasRoom(this.#receives.get(receiver), this.#overdueReceives.get(receiver))
  }

  /** Counts a new copy, if both brokers have room. */
  take(sender: number, receiver: number): boolean {
    const sends = this.#sends.get(sender)
    const hasRoom = this.#overduePairs.has(`${sender}:${receiver}`)
      ? this.#hasRoom(sends) && this.#hasRoom(this.#receives.get(receiver))
      : this.#hasRoom(sends, this.#overdueSends.get(sender)) && this.canReceive(receiver)
    if (!hasRoom || this.#running >= maxRunning) return false
    this.countRunning(sender, receiver, false)
    add(this.#receives, receiver, 1)
    return true
  }

  #hasRoom(copies: number = 0, overdue: number = 0): boolean {
    return copies - Math.min(overdue, this.#limit) < this.#limit
  }
}
