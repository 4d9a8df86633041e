import { PerformanceObserver } from 'node:perf_hooks'
import { setTimeout } from 'node:timers/promises'

/** What a process has used during a burst. */
export interface Usage {
  /** Of all threads. */
  readonly cpuMs: number
  /** The largest resident size. */
  readonly megabytes: number
  /** The most CPU time of the main thread between two runs of a timer, without the share of garbage collection. */
  readonly stallMs: number
}

const tickMs = 10
const msOf = ({ user, system }: NodeJS.CpuUsage): number => (user + system) / 1_000

/** Starts to measure this process. @returns the function that ends it */
export function watchUsage(): () => Promise<Usage> {
  const collections: { readonly startTime: number; readonly duration: number }[] = []
  const observer = new PerformanceObserver((list) => collections.push(...list.getEntries()))
  observer.observe({ entryTypes: ['gc'] })
  const sample = () => ({
    atMs: performance.now(),
    cpuMs: msOf(process.threadCpuUsage()),
    bytes: process.memoryUsage.rss(),
  })
  const samples = [sample()]
  const timer = setInterval(() => samples.push(sample()), tickMs)
  const before = process.cpuUsage()
  return async () => {
    const cpuMs = msOf(process.cpuUsage(before))
    await setTimeout(2 * tickMs)
    clearInterval(timer)
    observer.disconnect()
    const stalls = samples.slice(1).map((to, index) => {
      const from = samples[index]!
      const within = collections.filter(({ startTime }) => startTime >= from.atMs && startTime < to.atMs)
      const collectingMs = within.reduce((sum, { duration }) => sum + duration, 0)
      return (to.cpuMs - from.cpuMs) * (1 - collectingMs / (to.atMs - from.atMs))
    })
    return {
      cpuMs,
      megabytes: Math.max(...samples.map(({ bytes }) => bytes)) / 1e6,
      stallMs: Math.max(...stalls),
    }
  }
}
