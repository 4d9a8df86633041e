import { readFileSync } from 'node:fs'

/** How long something took. */
export interface Lap {
  readonly ms: number
  /** How much of it one process or another that was needed waited for a processor. */
  readonly starvedMs: number
}

/** From when to when something waited. */
export type Interval = readonly [fromMs: number, toMs: number]

/** Milliseconds between two looks at processes, which may end. */
const lookEveryMs = 20

/** Measures time, and how much of it processes could not run though they wanted to, on a machine with more to do than it can. */
export class Stopwatch implements Disposable {
  readonly #pids: () => readonly (number | undefined)[]
  readonly #timer = setInterval(() => this.#look(), lookEveryMs)
  /** Milliseconds that each had waited for a processor when it was looked at last. */
  readonly #waited = new Map<number, number>()
  #waits: Interval[] = []
  #startMs = performance.now()

  /** @param pids - who has to run for it to end, beside this process */
  constructor(pids: () => readonly (number | undefined)[]) {
    this.#pids = pids
    this.lap()
  }

  /** What went by since the last lap. */
  lap(): Lap {
    this.#look()
    const [startMs, endMs] = [this.#startMs, performance.now()]
    const starvedMs = lengthWithin([startMs, endMs], this.#waits)
    this.#startMs = endMs
    this.#waits = []
    return { ms: endMs - startMs, starvedMs }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }

  /** A process's wait is known only when it runs again, so the wait ended just now. */
  #look(): void {
    const nowMs = performance.now()
    for (const pid of [process.pid, ...this.#pids()]) {
      const waitedMs = pid === undefined ? undefined : readWaitedMs(pid)
      if (pid === undefined || waitedMs === undefined) continue
      const newMs = waitedMs - (this.#waited.get(pid) ?? 0)
      this.#waited.set(pid, waitedMs)
      if (newMs > 0) this.#waits.push([nowMs - newMs, nowMs])
    }
  }
}

/** How much of `whole` the `intervals` cover together. */
export function lengthWithin([startMs, endMs]: Interval, intervals: readonly Interval[]): number {
  let [length, coveredMs] = [0, startMs]
  for (const [fromMs, toMs] of intervals.toSorted((a, b) => a[0] - b[0])) {
    const untilMs = Math.min(toMs, endMs)
    length += Math.max(0, untilMs - Math.max(fromMs, coveredMs))
    coveredMs = Math.max(coveredMs, untilMs)
  }
  return length
}

/** What Linux says of the main thread; undefined if the process is gone, or another system runs here. */
function readWaitedMs(pid: number): number | undefined {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'latin1').split(' ')[1]) / 1e6
  } catch {
    return undefined
  }
}
