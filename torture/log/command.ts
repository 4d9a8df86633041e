import { chosenParts, roundsFlags } from '../campaign/parts.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { integer, seedFlag, toggle, UsageError } from '../runner/flags.ts'
import { violationsIn } from './campaign.ts'
import { corrupt } from './corrupt.ts'
import { full } from './full.ts'
import { kill } from './kill.ts'
import { powerCut } from './power-cut.ts'
import { zeroBlock } from './zero-block.ts'

const parts = {
  kill: { run: kill, rounds: 50, help: 'kills of the writer' },
  powerCut: { run: powerCut, rounds: 200, help: 'power cuts' },
  corrupt: { run: corrupt, rounds: 1_000, help: 'corruptions of a file' },
  full: { run: full, rounds: 20, help: 'full disks' },
  zeroBlock: { run: zeroBlock, rounds: 50, help: 'zeroed blocks in one log of 140 MB' },
}

export const log = defineCampaign({
  name: 'log',
  help: `Kills a process that writes a log, cuts its power, corrupts its files and fills its disk.
It injects the faults whose flags are given, or all of them. Fails if a log loses an acknowledged request without
reporting damage, serves a wrong one, or aborts its process.`,
  flags: {
    ...roundsFlags(parts),
    logs: integer(1, 'logs that are written at the same time'),
    idle: integer(undefined, 'leaves every fifth log idle behind this many MiB of another log'),
    migrate: toggle('starts from format 1'),
    database: toggle("keeps the logs in a caller's LevelDB; for --kill and --full"),
    seed: seedFlag,
  },
  async run(options) {
    const { seed, logs, idle: idleMebibytes = 0, migrate, database, directory, addRow } = options
    if (idleMebibytes > 0 && logs === 1) throw new UsageError('--idle needs a set: give --logs 2 or more')
    const chosen = chosenParts(parts, options)
    if (database && (migrate || idleMebibytes > 0 || chosen.some(({ run }) => run !== kill && run !== full)))
      throw new UsageError(
        '--database needs --kill or --full, and excludes the other faults, --idle and --migrate',
      )
    const violations: string[] = []
    const report = (violation: string): void => {
      violations.push(violation)
      options.report(violation)
    }
    for (const { name, run, rounds } of chosen) {
      options.report(`${name}: ${rounds} rounds`)
      for (const row of await run({
        rounds,
        seed,
        logs,
        idleMebibytes,
        migrate,
        database,
        directory,
        report,
      })) {
        const target = logs === 1 || run === zeroBlock ? row.target : `${row.target}, ${logs} logs`
        addRow({ ...row, target, ok: violationsIn([row]) === 0 })
      }
    }
    return { violations }
  },
})
