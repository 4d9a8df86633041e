/** What an archive costs the writes, and how its bases and restores grow with the events. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { inDirectory } from './report/in-directory.ts'
import { type Benchmark, median } from './table.ts'

const appends = 40_000
const program = join(import.meta.dirname, 'event-store', 'orders', 'archiving.ts')

async function cpuOf(step: string, directory: string, events: number): Promise<number> {
  const args = ['--max-old-space-size=256', program, step, directory, `${events}`]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  return Number(stdout)
}

/** Microseconds of CPU for each event. */
function costsOf(events: number): Promise<Record<'base' | 'restore', number>> {
  return inDirectory(async (directory) => {
    await cpuOf('append', directory, events / 2)
    const base = (await cpuOf('base', directory, events / 2)) / (events / 2)
    return { base, restore: (await cpuOf('restore', directory, events / 2)) / events }
  })
}

export const benchmark: Benchmark = async function* ({ runs, rows: events }) {
  const [ours, peers] = [[] as number[], [] as number[]]
  for (let run = 0; run < runs; run++) {
    peers.push(await inDirectory((directory) => cpuOf('append', directory, appends)))
    ours.push(await inDirectory((directory) => cpuOf('append with an archive', directory, appends)))
  }
  const cost = { unit: 'µs of CPU', promise: 'at most' } as const
  const [value, peerValue] = [median(ours) / appends, median(peers) / appends]
  yield { row: 'append an event, 64 callers', ...cost, value, peer: 'no archive', peerValue, target: 1.15 }
  const [small, large] = [await costsOf(events / 10), await costsOf(events)]
  for (const [step, row] of [
    ['base', `an event of a base with ${events / 2}`],
    ['restore', `an event of a restore of ${events}`],
  ] as const)
    yield {
      row,
      ...cost,
      value: large[step],
      peer: 'a tenth of the events',
      peerValue: small[step],
      target: 1.3,
    }
}
