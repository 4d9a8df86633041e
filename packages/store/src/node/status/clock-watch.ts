import type { Clock } from '@quorate/base'
import { bounds, maxSkewMs, type Trouble } from '../../problems/problem.ts'

/** Another node's wall clock, at one moment. */
export interface ClockSample {
  /** Its lead over this node's wall clock. */
  readonly offsetMs: number
  /** Its lead over this node's monotonic clock, which stays true if this node's wall clock is set. */
  readonly leadMs: number
}

/** Another voter. */
export interface ClockPeer {
  readonly id: number
  readonly clock: ClockSample | undefined
  readonly isResponding: boolean
}

/** Compares this node's clock with those of the other voters. */
export class ClockWatch {
  /** The clock that the node was given. */
  readonly own: Clock
  /** The same, but with the time of the majority while this node's is wrong. */
  readonly agreed: Clock
  trouble: Trouble | undefined
  #majority: ClockSample | undefined

  constructor(own: Clock) {
    this.own = own
    this.agreed = {
      now: () => own.now(),
      wallTime: () => (this.#majority ? Math.floor(own.now() + this.#majority.leadMs) : own.wallTime()),
      setTimer: (delayMs, callback) => own.setTimer(delayMs, callback),
    }
  }

  /** Whether a majority of the voters agree on the time, and this node belongs to no such majority. */
  get isWrong(): boolean {
    return this.#majority !== undefined
  }

  /** Call it after each sample. @param peers - all other voters */
  compare(nodeId: number, peers: readonly ClockPeer[]): void {
    const own = { offsetMs: 0, leadMs: this.own.wallTime() - this.own.now() }
    const current = peers.flatMap(({ id, clock, isResponding }) =>
      clock && isResponding ? [{ ...clock, id }] : [],
    )
    // A voter that has stopped still counts. Otherwise a wrong clock would be trusted again after a failover.
    const earlier = peers.flatMap(({ clock, isResponding }) =>
      clock && !isResponding ? [{ ...clock, offsetMs: clock.leadMs - own.leadMs }] : [],
    )
    const size = Math.floor((peers.length + 1) / 2) + 1
    const majorities = agreeing([own, ...current, ...earlier], size)
    const agrees = majorities.some((clocks) => clocks.includes(own))
    // The lower median, because a deadline had better be late than early.
    this.#majority =
      agrees || current.length + 1 < size ? undefined : majorities[0]?.[Math.floor((size - 1) / 2)]
    const other = agrees ? undefined : current.find(({ offsetMs }) => Math.abs(offsetMs) > maxSkewMs)
    const what = `the clock of node ${nodeId}`
    if (this.#majority !== undefined) {
      const message = `${what} is ${skew(this.#majority.offsetMs)} the majority's, so the node uses their time, and avoids leading; synchronize it`
      this.trouble = { code: 'STORE_CLOCK_SKEW', message }
    } else this.trouble = other && undecided(what, other.offsetMs, `node ${other.id}`)
  }

  /** @param backendMs - the time of the system that has the log, if it tells */
  troubleBeside(backendMs: number | undefined): Trouble | undefined {
    const offsetMs = backendMs === undefined ? 0 : backendMs - this.own.wallTime()
    return Math.abs(offsetMs) > maxSkewMs
      ? undecided('the clock of this process', offsetMs, 'the database')
      : undefined
  }
}

/** The groups of `size` neighbouring clocks that agree, each in the order of their times. */
function agreeing(clocks: readonly ClockSample[], size: number): ClockSample[][] {
  const sorted = clocks.toSorted((one, other) => one.offsetMs - other.offsetMs)
  return sorted
    .map((_, index) => sorted.slice(index, index + size))
    .filter((group) => group.length === size && group.at(-1)!.offsetMs - group[0]!.offsetMs <= maxSkewMs)
}

function undecided(what: string, offsetMs: number, other: string): Trouble {
  const message = `${what} is ${skew(offsetMs)} that of ${other}, and no majority says which is right, so deadlines can be early or late; synchronize them`
  return { code: 'STORE_CLOCK_SKEW', message, afterMs: bounds.outageMs }
}

function skew(offsetMs: number): string {
  return `${Math.round(Math.abs(offsetMs) / 1_000)} s ${offsetMs > 0 ? 'behind' : 'ahead of'}`
}
