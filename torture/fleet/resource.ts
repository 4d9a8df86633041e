import type { Write } from './protocol.ts'

/** One call of `work`, as the resource has seen it. */
interface Holder {
  readonly token: number
  readonly call: string
  readonly firstMs: number
  lastMs: number
}

/** The time between two writes to a unit. */
export interface Pause {
  readonly ms: number
  readonly unit: string
  /** The calls that wrote before and after it. */
  readonly from: string
  readonly to: string
}

const noPause: Pause = { ms: 0, unit: '', from: '', to: '' }

/**
 * What the units write to. It refuses a token below the highest that it has seen for the unit.
 *
 * A refusal alone is no violation: a process can be paused between reading its signal and sending. So overlaps are judged by the
 * times in the writes, and not by their order of arrival.
 */
export class Resource {
  accepted = 0
  refused = 0
  starts = 0
  readonly overlaps = new Set<string>()
  /** By unit, ordered by token. */
  readonly #holders = new Map<string, Holder[]>()
  #longest = noPause

  write({ unit, token, call, atMs }: Write): void {
    const holders = this.#holders.getOrInsert(unit, [])
    const newest = holders.at(-1)
    if (newest !== undefined && token < newest.token) this.refused += 1
    else {
      this.accepted += 1
      const ms = atMs - (newest?.lastMs ?? atMs)
      if (newest !== undefined && ms > this.#longest.ms)
        this.#longest = { ms, unit, from: newest.call, to: call }
    }
    let holder = holders.findLast((known) => known.call === call)
    if (holder === undefined) {
      holder = { token, call, firstMs: atMs, lastMs: atMs }
      holders.splice(holders.findLastIndex((known) => known.token <= token) + 1, 0, holder)
      this.starts += 1
    }
    holder.lastMs = atMs
    const at = holders.lastIndexOf(holder)
    this.#compare(unit, holders[at - 1], holder)
    this.#compare(unit, holder, holders[at + 1])
  }

  /** For each unit, the call with the highest token, if that has written since `sinceMs`. */
  activeCalls(sinceMs: number): string[] {
    const newest = Array.from(this.#holders.values(), (holders) => holders.at(-1)!)
    return newest.filter(({ lastMs }) => lastMs >= sinceMs).map(({ call }) => call)
  }

  /** The longest pause that has ended since the previous call. */
  takeLongestPause(): Pause {
    const longest = this.#longest
    this.#longest = noPause
    return longest
  }

  #compare(unit: string, lower: Holder | undefined, higher: Holder | undefined): void {
    if (lower === undefined || higher === undefined) return
    if (lower.token === higher.token)
      this.overlaps.add(`${unit}: ${lower.call} and ${higher.call} both have token ${lower.token}`)
    else if (lower.lastMs > higher.firstMs)
      this.overlaps.add(
        `${unit}: ${lower.call} acted with token ${lower.token} after ${higher.call} had started with ${higher.token}`,
      )
  }
}
