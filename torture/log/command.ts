import { chosenParts, roundsFlags } from '../campaign/parts.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { integer, seedFlag, toggle, UsageError } from '../runner/flags.ts'
import { violationsIn } from './campaign.ts'
import { corrupt } from './corrupt.ts'
import { full } from './full.ts'
import { kill } from './kill.ts'
import { powerCut } from './power-cut.ts'

const parts = {
  kill: { run: kill, rounds: 50, help: 'kills of the writer' },
  powerCut: { run: powerCut, rounds: 200, help: 'power cuts' },
  corrupt: { run: corrupt, rounds: 1_000, help: 'corruptions of a file' },
  full: { run: full, rounds: 20, help: 'full disks' },
}

export const log = defineCampaign({
  name: 'log',
  help: `Kills a process that writes a log, cuts its power, corrupts its files and fills its disk.
It injects the faults whose flags are given, or all of them. Fails if a log loses an acknowledged request without
reporting damage, or serves a wrong one.`,
  flags: {
    ...roundsFlags(parts),
    logs: integer(1, 'logs that are written at the same time'),
    idle: integer(undefined, 'leaves every fifth log idle behind this many MiB of another log'),
    migrate: toggle('starts from format 1'),
    seed: seedFlag,
  },
  async run(options) {
    const { seed, logs, idle: idleMebibytes = 0, migrate, directory, addRow } = options
    if (idleMebibytes > 0 && logs === 1) throw new UsageError('--idle needs a set: give --logs 2 or more')
    const violations: string[] = []
    const report = (violation: string): void => {
      violations.push(violation)
      options.report(violation)
    }
    for (const { name, run, rounds } of chosenParts(parts, options)) {
      options.report(`${name}: ${rounds} rounds`)
      for (const row of await run({ rounds, seed, logs, idleMebibytes, migrate, directory, report })) {
        const target = logs === 1 ? row.target : `${row.target}, ${logs} logs`
        addRow({ ...row, target, ok: violationsIn([row]) === 0 })
      }
    }
    return { violations }
  },
})
