/**
 * `pnpm torture rolling-migration [--rows N]`: upgrades three voters one at a time under writes, with a migration that has a
 * `down`, and kills the leader during the rewrite. It fails if a row is lost or wrong, if a write is refused for the migration,
 * or if writes pause for longer than a failover can take.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import Table from 'cli-table3'
import { rollingMigration } from './rolling.ts'

/** Election timeouts are random, so one failover may take this much longer than another. */
const electionSpreadMs = 1000

const { values } = parseArgs({
  allowPositionals: true,
  options: { rows: { type: 'string', default: '1000000' } },
})
const rows = Number(values.rows)
if (!Number.isInteger(rows) || rows < 100_000)
  throw new TypeError(`--rows must be an integer from 100000, not ${values.rows}`)

const path = mkdtempSync(join(tmpdir(), 'quorate-rolling-'))
try {
  const { stages, errors, killedAt, wrong } = await rollingMigration(path, rows)
  const table = new Table({
    head: ['stage', 'seconds', 'writes', 'longest pause ms'],
    style: { head: [], border: [], compact: true },
  })
  for (const { name, seconds, writes, pauseMs } of stages)
    table.push([name, seconds.toFixed(1), writes, pauseMs.toFixed(0)])
  const failoverMs = (stages[0]?.pauseMs ?? 0) + electionSpreadMs
  const violations = [
    ...wrong.map((count, i) => count > 0 && `${count} rows are missing or wrong on voter ${i + 1}`),
    ...stages.map(
      ({ name, pauseMs }) => pauseMs > failoverMs && `${name}: writes paused longer than a failover`,
    ),
    errors.has('STORE_UPGRADE_PENDING') && 'writes were refused for the migration',
    killedAt > 0.95 && 'the rewrite ended before the kill; use more rows',
  ].filter((violation) => violation !== false)
  const repeated = [...errors].map(([code, count]) => `${count} after ${code}`).join(', ') || 'none'
  const facts = `killed with ${(100 * killedAt).toFixed(0)}% rewritten; repeated writes: ${repeated}`
  process.stdout.write(`${table.toString()}\n${facts}\n${violations.join('\n') || 'no violations'}\n`)
  if (violations.length > 0) process.exitCode = 1
} finally {
  rmSync(path, { recursive: true, force: true })
}
