import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'

/** Measures synchronous steps in the thread's CPU time, so that other processes do not count. */
export class StepMeter implements Disposable {
  readonly #steps: { readonly startMs: number; readonly endMs: number; readonly cpuMs: number }[] = []
  readonly #collections: PerformanceEntry[] = []
  readonly #observer = new PerformanceObserver((list) => this.#collections.push(...list.getEntries()))

  constructor() {
    this.#observer.observe({ entryTypes: ['gc'] })
  }

  /** Without the garbage collections that began within a step. */
  get longestMs(): number {
    const own = this.#steps.map(({ startMs, endMs, cpuMs }) =>
      this.#collections
        .filter(({ startTime }) => startTime >= startMs && startTime < endMs)
        .reduce((left, { duration }) => left - duration, cpuMs),
    )
    return Math.max(...own)
  }

  measure<Result>(step: () => Result): Result {
    const startMs = performance.now()
    // Linux updates a thread's time only at a tick, or when the process's time is read.
    process.cpuUsage()
    const before = process.threadCpuUsage()
    const result = step()
    process.cpuUsage()
    const { user, system } = process.threadCpuUsage(before)
    this.#steps.push({ startMs, endMs: performance.now(), cpuMs: (user + system) / 1_000 })
    return result
  }

  /** The share of a core that the steps take while `work` runs. */
  async percentDuring(work: () => Promise<unknown>): Promise<number> {
    const first = this.#steps.length
    const startMs = performance.now()
    await work()
    const totalMs = this.#steps.slice(first).reduce((sum, { cpuMs }) => sum + cpuMs, 0)
    return (100 * totalMs) / (performance.now() - startMs)
  }

  [Symbol.dispose](): void {
    this.#observer.disconnect()
  }
}
