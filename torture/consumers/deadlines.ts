import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { Process, until } from '@quorate/testkit'
import { clusterFlags } from '../campaign/options.ts'
import { type Context, defineCampaign, type Outcome, violationsAmong } from '../runner/campaign.ts'
import { ignored, integer, positive, UsageError } from '../runner/flags.ts'
import type { Operations } from './deadline-node.ts'

const perCommand = 1_000
/** Neighbours in groups of this size share a deadline. The groups become due in another order than they were written. */
const [groupSize, stride] = [50, 7_919]

/** Writes the events in the first half of the time, and their deadlines fall into the second. */
async function runDeadlines({
  events: count,
  minutes,
  directory,
  report,
}: Context & { readonly events: number; readonly minutes: number }): Promise<Outcome> {
  if (count % perCommand !== 0)
    throw new UsageError(`--events must be a multiple of ${perCommand}, not '${count}'`)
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
    const figures = {
      'pending at the first kill': count,
      'heap with all pending (MiB)': heapMib,
      missed,
      repeated,
      early,
      'latest before the second kill (ms)': latestMs,
    }
    const violations = violationsAmong([
      missed > 0 && `${missed} deadlines were missed`,
      repeated > 0 && `${repeated} deadlines were repeated`,
      early > 0 && `${early} deadlines came early`,
      latestMs > 1_000 && `a deadline came ${latestMs} ms late`,
      ...node.failures,
    ])
    return { figures, violations }
  } finally {
    await node.kill()
  }
}

export const deadlines = defineCampaign({
  name: 'deadlines',
  help: `Keeps a million deadlines pending under a heap of 256 MiB, with two kills.
Fails if a deadline is missed, repeated, early, or more than a second late.`,
  flags: {
    ...clusterFlags,
    seed: ignored(0),
    nodes: ignored(3),
    events: integer(1_000_000, `events, each with a deadline; a multiple of ${perCommand}`),
    minutes: positive(12, 'how long it runs; the events must be written in the first half'),
  },
  run: runDeadlines,
})
