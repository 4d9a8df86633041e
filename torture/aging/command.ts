import { join } from 'node:path'
import { Process } from '@quorate/testkit'
import { checkoutOf } from '../campaign/checkout.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { integer, text } from '../runner/flags.ts'
import type { Operations, Task, Usage } from './aging-process.ts'
import { lifeCycles } from './life-cycles.ts'

/** The growth of a node that still counts as flat: its bounded caches fill, and the log merges its tables only at 24. */
const slack: Usage = { heap: 1.5 * 2 ** 20, buffers: 2 * 2 ** 20, descriptors: 4, files: 30, metrics: 4_096 }
const measures = Object.keys(slack) as (keyof Usage)[]

const format = (measure: keyof Usage, value: number): string =>
  measure === 'descriptors' || measure === 'files' ? value.toFixed(0) : `${(value / 1_024).toFixed(0)} KiB`

export const aging = defineCampaign({
  name: 'aging',
  help: `Repeats each life cycle N and 10 N times, and prints by how much a node has grown in between.
Fails if its heap, buffers, descriptors, files or /metrics grow beyond a documented limit.`,
  operands: Object.keys(lifeCycles),
  flags: {
    count: integer(100, 'N; the expensive life cycles run a share of it'),
    release: text(
      'COMMIT',
      undefined,
      'an earlier release to test, or a directory with its installed checkout',
    ),
  },
  async run({ count, release, operands, directory, report, addRow }) {
    using checkout = checkoutOf(release ?? join(import.meta.dirname, '..', '..'))
    const violations: string[] = []
    for (const name of operands) {
      const { nodes = 1, share = 1, keptBytes = 0 } = lifeCycles[name]!
      const first = Math.ceil(count * share)
      report(`${name}: ${first} and ${10 * first} times`)
      await using child = new Process<Operations, Task>(
        join(import.meta.dirname, 'aging-process.ts'),
        join(directory, name),
        {
          task: { name, root: checkout.root, path: join(directory, name, 'data') },
          // V8 would otherwise add and free megabytes of code during the run, which could hide a leak.
          execArgv: [
            '--expose-gc',
            '--no-compilation-cache',
            '--no-flush-bytecode',
            '--no-opt',
            '--no-maglev',
            '--no-lazy-feedback-allocation',
          ],
          callTimeoutMs: 60_000 + 3_000 * count,
        },
      )
      await child.start()
      const after = (times: number): Promise<Usage> =>
        child.call('repeatUntil', times).then(() => child.call('measure'))
      const young = await after(first)
      const old = await after(10 * first)
      const row: Record<string, unknown> = { 'life cycle': name, N: first }
      for (const measure of measures) {
        const growth = (old[measure] - young[measure]) / nodes
        const limit =
          slack[measure] + (measure === 'heap' || measure === 'buffers' ? 9 * first * keptBytes : 0)
        row[measure] = young[measure] === 0 ? 'none' : format(measure, growth)
        if (growth > limit)
          violations.push(
            `${name}: ${measure} grew by ${format(measure, growth)}; the limit is ${format(measure, limit)}`,
          )
      }
      addRow(row)
    }
    return { violations }
  },
})
