/**
 * An event loop in virtual time, for a whole process.
 *
 * A manual clock is not enough for a voter: its log uses the real disk and the system clock, so the speed of the machine would
 * decide the order of events. Here timers, immediates and the results of I/O are the events of one queue. No event runs while the
 * thread pool or a socket works. When nothing is left to do, the clock jumps to the next timer.
 */

const real = { setImmediate, setTimeout }

/** Connecting and closing a socket take several turns of the real loop, and not each of them emits an event. */
const turnsUntilQuiet = 3
/** Sockets that exchange messages without a pause hold back other events for this many turns. */
const maxSocketTurns = 32

/** An entry of the queue. */
export interface LoopEvent {
  readonly atMs: number
  readonly sequence: number
  readonly run: () => void
  keepsProcess: boolean
}

interface RunLimits {
  readonly maxMs: number
  readonly maxEvents: number
}

export class EventLoop {
  /** The time that each event takes, so that timers also fire beside work that never pauses. */
  readonly eventMs: number
  /** Whether the kernel holds bytes for which a socket of this process waits. */
  hasBytesInFlight: () => boolean = () => false
  #nowMs = 0
  /** The next one is last. */
  readonly #queue: LoopEvent[] = []
  #sequence = 0
  #holds = 0
  #turnsUntilQuiet = 0
  #socketTurns = 0
  #isAwake = false
  #onEvent: (() => void) | undefined
  readonly #poll: NodeJS.Timeout = real.setTimeout(() => this.wake(), 1)

  constructor(eventMs: number) {
    this.eventMs = eventMs
  }

  get nowMs(): number {
    return this.#nowMs
  }

  /** Lets time pass without running an event, as a blocked thread does. */
  block(ms: number): void {
    this.#nowMs += ms
  }

  schedule(run: () => void, delayMs = 0, keepsProcess = true): LoopEvent {
    const event = { atMs: this.#nowMs + delayMs, sequence: this.#sequence++, run, keepsProcess }
    this.#queue.splice(this.#placeOf(event), 0, event)
    this.wake()
    return event
  }

  /** Does nothing if `event` has run. */
  cancel(event: LoopEvent): void {
    const index = this.#placeOf(event)
    if (this.#queue[index] === event) this.#queue.splice(index, 1)
  }

  /** Passes the result of `io` on as an event, so that results arrive in the order in which their I/O began. */
  inOrder<Value>(io: Promise<Value>): Promise<Value> {
    const wake = (): void => this.wake()
    io.then(wake, wake)
    return new Promise((resolve) => void this.schedule(() => resolve(io)))
  }

  /** Runs no event until `job` has settled. It is for the work of the thread pool that Node.js does not list as a request. */
  holdUntil(job: Promise<unknown>): void {
    this.#holds += 1
    const release = (): void => {
      this.#holds -= 1
      this.wake()
    }
    job.then(release, release)
  }

  noteSocketActivity(): void {
    this.#turnsUntilQuiet = turnsUntilQuiet
    this.wake()
  }

  /** Each event has a turn of the real loop, in which promises settle and sockets are read. */
  wake(): void {
    if (this.#isAwake) return
    this.#isAwake = true
    real.setImmediate(() => {
      this.#isAwake = false
      this.#turn()
    })
  }

  /** Runs `work` from time 0, and discards the timers that it leaves. @throws Error if it exceeds a limit */
  async runFromZero({ maxMs, maxEvents }: RunLimits, work: () => Promise<void>): Promise<void> {
    const exceeded = Promise.withResolvers<void>()
    let events = 0
    const fail = (): void =>
      exceeded.reject(new Error(`the program has not finished after ${this.#nowMs} ms and ${events} events`))
    this.#nowMs = 0
    this.#queue.length = 0
    this.schedule(fail, maxMs)
    this.#onEvent = () => {
      if (++events > maxEvents) fail()
    }
    try {
      await Promise.race([work(), exceeded.promise])
    } finally {
      this.#onEvent = undefined
      this.#queue.length = 0
    }
  }

  #turn(): void {
    const areSocketsBusy = this.#turnsUntilQuiet > 0
    this.#socketTurns = areSocketsBusy ? this.#socketTurns + 1 : 0
    if (areSocketsBusy) {
      this.#turnsUntilQuiet -= 1
      this.wake()
      if (this.#socketTurns <= maxSocketTurns) return
    }
    const next = this.#queue.at(-1)
    if (next === undefined || this.#holds > 0) return
    if (hasRequestInFlight()) return void this.#poll.refresh()
    if (next.atMs > this.#nowMs) {
      if (areSocketsBusy) return void (this.#nowMs += this.eventMs)
      if (this.hasBytesInFlight()) return void this.#poll.refresh()
      if (!this.#queue.some(({ keepsProcess }) => keepsProcess) && !hasOpenSocket()) return
    }
    this.#queue.pop()
    this.#nowMs = Math.max(this.#nowMs, next.atMs) + this.eventMs
    this.wake()
    this.#onEvent?.()
    next.run()
  }

  /** The number of events that run after `event`. */
  #placeOf({ atMs, sequence }: LoopEvent): number {
    let low = 0
    for (let high = this.#queue.length; low < high;) {
      const middle = (low + high) >>> 1
      const other = this.#queue[middle]!
      if ((other.atMs - atMs || other.sequence - sequence) > 0) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** Files, name lookups and connection attempts count. A socket's write does not, because its peer may never read. */
function hasRequestInFlight(): boolean {
  // The public `getActiveResourcesInfo` also visits every socket, which is too slow for each event.
  const requests: object[] = Reflect.get(process, '_getActiveRequests')()
  return requests.some(({ constructor: { name } }) => name !== 'WriteWrap' && name !== 'ShutdownWrap')
}

/** Unreferenced timers fire for as long as a socket keeps the process alive. */
function hasOpenSocket(): boolean {
  return process.getActiveResourcesInfo().some((name) => name.startsWith('TCP'))
}
