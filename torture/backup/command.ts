/**
 * Backs up a large store under writes, and kills backups and a restore midway:
 *
 *     pnpm torture backup [--rows N] [--kills K] [--seed S] [--json]
 *
 * Ends with exit code 1 if a write is lost, an image is inconsistent, or memory grows by three times the image.
 */
import { randomInt } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { printRows } from '../rows.ts'
import { runCampaign } from './campaign.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    rows: { type: 'string', default: '1000000' },
    kills: { type: 'string', default: '3' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    json: { type: 'boolean', default: false },
  },
})
const [rows, kills, seed] = [Number(values.rows), Number(values.kills), Number(values.seed)]
if (![rows, kills, seed].every(Number.isSafeInteger) || rows < 100_000 || kills < 0) {
  process.stderr.write('--rows (at least 100000), --kills and --seed must be integers\n')
  process.exit(1)
}

process.stderr.write(`backup: ${rows} rows, ${kills} kills, seed ${seed}\n`)
const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
const { figures, violations } = await runCampaign({ rows, kills, seed, directory })
printRows(figures, values.json ? { kills, seed } : undefined)
if (violations.length === 0) await rm(directory, { recursive: true })
else {
  process.stderr.write(`${violations.join('\n')}\nthe files are in ${directory}\n`)
  process.exitCode = 1
}
