/**
 * Upgrades three nodes from a release without permanent history and switches it on, replaces every disk, and moves the store to
 * PostgreSQL and back, under writes and kills. Needs PostgreSQL:
 *
 *     pnpm torture events [--from COMMIT | CHECKOUT] [--seed N] [--json]
 *
 * Exits with 1 if a node, a restored backup or a subscriber that is killed repeatedly lacks or repeats an event.
 */
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { freshClone } from '../../release/pack.ts'
import { printRows } from '../rows.ts'
import { runEvents } from './campaign.ts'
import { ownRoot } from './task.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    from: { type: 'string', default: 'c3848d5' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)
const seed = Number(values.seed)
if (!Number.isSafeInteger(seed) || seed < 1)
  throw new TypeError(`--seed must be a positive integer, not ${values.seed}`)

using clone = existsSync(join(values.from, 'packages')) ? undefined : freshClone(ownRoot, values.from)
const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`events: seed ${seed}; after a failure, the data and logs remain in ${directory}`)
const { figures, violations } = await runEvents({
  oldRoot: resolve(clone?.root ?? values.from),
  directory,
  seed,
  report,
})
printRows({ ...figures, violations: violations.length }, values.json ? { seed } : undefined)
for (const violation of violations.slice(0, 20)) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
