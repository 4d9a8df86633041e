import { setTimeout } from 'node:timers/promises'
import { median } from '../table.ts'

/** Seconds of the processor that `work` takes, the collector's among them; the median of `runs`, after one that nobody counts. */
export function processorSeconds(runs: number, work: () => unknown): number {
  work()
  const seconds = Array.from({ length: runs }, () => {
    const start = process.cpuUsage()
    work()
    const { user, system } = process.cpuUsage(start)
    return (user + system) / 1e6
  })
  return median(seconds)
}

/** Microseconds of CPU in all threads of this process, once its work in the background has ended. */
export async function cpuWhenIdle(): Promise<number> {
  for (let before = -Infinity; ; await setTimeout(250)) {
    const { user, system } = process.cpuUsage()
    if (user + system - before < 5_000) return user + system
    before = user + system
  }
}

/** Microseconds of CPU that `task` takes, with the work that it leaves in the background. */
export async function cpuUntilIdle(task: () => unknown): Promise<number> {
  const before = await cpuWhenIdle()
  await task()
  return (await cpuWhenIdle()) - before
}
