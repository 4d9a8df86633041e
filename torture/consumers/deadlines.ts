/** `pnpm torture deadlines`: see docs/reference/campaigns.md. */
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { Process, until } from '@quorate/testkit'
import { type CampaignOptions, runCommand, type Summary } from '../campaign/command.ts'
import type { Operations } from './deadline-node.ts'

const [count, perCommand] = [1_000_000, 1_000]
/** Neighbours in groups of this size share a deadline. The groups become due in another order than they were written. */
const [groupSize, stride] = [50, 7_919]

/** Writes the events in the first half of the time, and their deadlines fall into the second. */
async function runDeadlines({ minutes, directory, report }: CampaignOptions): Promise<Summary> {
  const [halfMs, groups] = [minutes * 30_000, count / groupSize]
  const node = new Process<Operations, { path: string }>(
    join(import.meta.dirname, 'deadline-node.ts'),
    directory,
    { execArgv: ['--max-old-space-size=256', '--expose-gc'] },
  )
  const reach = (pending: number): Promise<unknown> =>
    until(async () => (await node.call('pending')) === pending, { timeoutMs: 4 * halfMs, maxPauseMs: 1_000 })
  try {
    await node.restart({ path: join(directory, 'store') })
    const firstMs = Date.now() + halfMs
    const dueMsOf = (index: number): number =>
      Math.round(firstMs + (((Math.floor(index / groupSize) * stride) % groups) / groups) * halfMs)
    for (let from = 0; from < count; from += perCommand)
      await node.call(
        'arm',
        Array.from({ length: perCommand }, (_, index) => dueMsOf(from + index)),
      )
    await reach(count)
    const heapMib = await node.call('heapMib')
    await node.restart()
    report(
      `all deadlines are pending, and the process has been killed; the first is due in ${firstMs - Date.now()} ms`,
    )
    // A second kill, during the deliveries.
    const killMs = firstMs + 0.9 * halfMs
    await delay(killMs - Date.now())
    await node.restart()
    await reach(0)
    const { missed, repeated, early, latestMs } = await node.call('tally', killMs - 1_000)
    for (const failure of node.failures) report(failure)
    const rows = {
      'pending at the first kill': count,
      'heap with all pending (MiB)': heapMib,
      missed,
      repeated,
      early,
      'latest before the second kill (ms)': latestMs,
    }
    return {
      rows,
      hasViolations: missed + repeated + early + node.failures.length > 0,
      isPoor: latestMs > 1_000,
    }
  } finally {
    await node.kill()
  }
}

await runCommand('deadlines', runDeadlines, ['quorum'], 12)
