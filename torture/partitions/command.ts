import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { chosenParts, roundsFlags } from '../campaign/parts.ts'
import { seededRandom } from '../random.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { seedFlag } from '../runner/flags.ts'
import { corrupt } from './corrupt.ts'
import { failedSync } from './failed-sync.ts'
import { full } from './full.ts'
import { journal } from './journal.ts'
import { kill } from './kill.ts'
import { powerCut } from './power-cut.ts'
import { Outcomes } from './scenario.ts'

const parts = {
  kill: { run: kill, rounds: 300, help: 'kills of the writer' },
  powerCut: { run: powerCut, rounds: 500, help: 'power cuts' },
  corrupt: { run: corrupt, rounds: 2_000, help: 'corruptions of a file' },
  full: { run: full, rounds: 100, help: 'full disks' },
  failedSync: { run: failedSync, rounds: 300, help: 'failed syncs' },
  journal: { run: journal, rounds: 1_000, help: 'damaged journals' },
}

export const partitions = defineCampaign({
  name: 'partitions',
  help: `Breaks the disk and the process under a broker's partition storage.
It injects the faults whose flags are given, or all of them. The first violation ends it.`,
  flags: { ...roundsFlags(parts), seed: seedFlag },
  async run(options) {
    // The storage's timers do not keep a process alive, and the campaigns wait for them.
    using _keepAlive = setInterval(() => undefined, 1_000)
    for (const { name, run, rounds } of chosenParts(parts, options)) {
      options.report(`${name}: ${rounds} rounds`)
      const directory = join(options.directory, name)
      mkdirSync(directory)
      const outcomes = new Outcomes()
      try {
        await run({ rounds, random: seededRandom(options.seed), directory }, outcomes)
      } catch (error) {
        return { violations: [`${name}: ${inspect(error)}`] }
      }
      rmSync(directory, { recursive: true })
      const counts = Object.entries(outcomes.counts).toSorted(([a], [b]) => a.localeCompare(b))
      options.addRow({ campaign: name, rounds, ...Object.fromEntries(counts) })
    }
    return { violations: [] }
  },
})
