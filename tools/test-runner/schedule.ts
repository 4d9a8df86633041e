import { cpus } from 'node:os'

/** Options of {@link schedule}. */
export interface ScheduleOptions {
  /** This many tasks run at once, whatever the load. */
  readonly jobs: number
  /** While tasks leave a core idle, more are started, up to this many at once. */
  readonly maxJobs: number
  /** The CPU time that the whole machine has used, in milliseconds. */
  readonly busyMs?: () => number
}

const sampleMs = 100

function machineBusyMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0)
}

/** Starts the tasks in order, and resolves when all have ended. Rejects with the first error. */
export async function schedule(
  tasks: readonly (() => Promise<void>)[],
  { jobs, maxJobs, busyMs = machineBusyMs }: ScheduleOptions,
): Promise<void> {
  const done = Promise.withResolvers<void>()
  let started = 0
  let running = 0
  const startUpTo = (limit: number): void => {
    for (; running < limit && started < tasks.length; running++) tasks[started++]!().then(onEnd, done.reject)
    if (running === 0) done.resolve()
  }
  const onEnd = (): void => {
    running--
    startUpTo(jobs)
  }
  let last = { at: performance.now(), busyMs: busyMs() }
  const sampler = setInterval(() => {
    const now = { at: performance.now(), busyMs: busyMs() }
    const idleCores = jobs - (now.busyMs - last.busyMs) / (now.at - last.at)
    last = now
    if (idleCores > 0.5) startUpTo(Math.min(running + 1, maxJobs))
  }, sampleMs)
  try {
    startUpTo(jobs)
    await done.promise
  } finally {
    clearInterval(sampler)
  }
}
