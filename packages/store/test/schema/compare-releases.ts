/**
 * `node --no-warnings compare-releases.ts RUNS CHECKOUT...` runs generated commands without `writes` here and in installed
 * checkouts of releases, and counts the results that differ. `VERBOSE=1` shows each for the last checkout.
 */
import { resolve } from 'node:path'
import * as current from '../../src/index.ts'
import { runGenerated } from './arbitrary-command.ts'

const [runs, ...checkouts] = process.argv.slice(2)
const seeds = Array.from({ length: Number(runs) }, (_, i) => i + 1)
const ours = seeds.map((seed) => runGenerated(current, seed))

for (const checkout of checkouts) {
  const release: unknown = await import(resolve(checkout, 'packages/store/src/index.ts'))
  const counts: Record<string, Record<string, number>> = {}
  let right = 0
  for (const [i, { kind, shown, outcomes }] of ours.entries()) {
    for (const [j, { form, outcome: was }] of runGenerated(release, i + 1).outcomes.entries()) {
      const now = outcomes[j]?.outcome
      if (was === 'right') right += 1
      if (was === now) continue
      const row = (counts[kind] ??= {})
      const change = `${was} > ${now}`
      row[change] = (row[change] ?? 0) + 1
      if (process.env['VERBOSE'] && checkout === checkouts.at(-1) && now !== 'right')
        console.log(change, form, shown)
    }
  }
  console.log(
    `${checkout}: ${right} of ${ours.flatMap(({ outcomes }) => outcomes).length} results were right`,
  )
  console.table(counts)
}
