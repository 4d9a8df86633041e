import { sleep } from '@quorate/base'
import { check } from '../../checks/violation.ts'
import type { Instance } from '../instance.ts'
import type { Shared } from '../shared.ts'

/** Asks for every run of a task when it is due by the machine's own clock. */
export async function claimRuns(instance: Instance, shared: Shared): Promise<void> {
  const { sessionTimeoutMs, monitor, claimed } = shared
  const { host, cluster } = instance
  const { reach } = monitor
  const everyMs = sessionTimeoutMs / 4
  while (host.isCurrent) {
    const nowMs = host.clock.wallTime()
    const dueAt = Math.ceil((nowMs + 1) / everyMs) * everyMs
    await sleep(host.clock, dueAt - nowMs)
    const isOurs = await instance.attempt(() =>
      cluster.claimRun('report', dueAt, { timeoutMs: sessionTimeoutMs }),
    )
    if (isOurs === false) reach.runsRefused += 1
    if (isOurs !== true) continue
    reach.runsClaimed += 1
    monitor.check(() =>
      check(!claimed.has(String(dueAt)), 'a run is claimed once', () => `the run due at ${dueAt}`),
    )
    claimed.add(String(dueAt))
  }
}
