import { defineCampaign, violationsAmong } from '../runner/campaign.ts'
import { integer, seedFlag } from '../runner/flags.ts'
import { rollingMigration } from './rolling.ts'

/** Election timeouts are random, so one failover may take this much longer than another. */
const electionSpreadMs = 1000

export const migrationRolling = defineCampaign({
  name: 'rolling-migration',
  help: `Upgrades three voters one at a time under writes, and kills the leader while it rewrites the rows.
The migration has a "down". Fails if a row is lost or wrong, if a write is refused for the migration, or if writes pause
for longer than a failover can take.`,
  flags: { rows: integer(1_000_000, 'rows in the table', { least: 100_000 }), seed: seedFlag },
  async run({ rows, seed, directory, addRow }) {
    const { stages, errors, killedAt, wrong } = await rollingMigration(directory, rows, seed)
    for (const { name, seconds, writes, pauseMs } of stages)
      addRow({
        stage: name,
        seconds: Number(seconds.toFixed(1)),
        writes,
        'longest pause ms': Math.round(pauseMs),
      })
    const failoverMs = (stages[0]?.pauseMs ?? 0) + electionSpreadMs
    const violations = violationsAmong([
      ...wrong.map((count, i) => count > 0 && `${count} rows are missing or wrong on voter ${i + 1}`),
      ...stages.map(
        ({ name, pauseMs }) => pauseMs > failoverMs && `${name}: writes paused longer than a failover`,
      ),
      errors.has('STORE_UPGRADE_PENDING') && 'writes were refused for the migration',
      killedAt > 0.95 && 'the rewrite ended before the kill; use more rows',
    ])
    const figures = {
      'rewritten at the kill, %': Math.round(100 * killedAt),
      ...Object.fromEntries([...errors].map(([code, count]) => [`writes repeated after ${code}`, count])),
    }
    return { figures, violations }
  },
})
