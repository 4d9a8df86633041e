/**
 * Upgrades three nodes from a release without permanent history and switches it on, replaces every disk, and moves the store to
 * PostgreSQL and back, under writes and kills. Needs PostgreSQL:
 *
 *     pnpm torture events [--from COMMIT | CHECKOUT] [--seed N] [--json]
 *
 * Exits with 1 if a node, a restored backup or a subscriber that is killed repeatedly lacks or repeats an event.
 *
 *     pnpm torture events --versions [--log quorum | postgresql] [--minutes M]
 *
 * Upgrades and rolls back three minified versions of one application at random, under kills, and with replaced disks or the
 * promotion of a standby that is behind. Exits with 1 if an account is overdrawn, or a read, condition or subscriber misses an event.
 *
 *     pnpm torture events --rewrite [--from COMMIT | CHECKOUT] [--events N]
 *
 * Upgrades a history that bfdfcf1 wrote, gives it a new tag, and reports time, disk space and pauses. Exits with 1 if an event or the
 * result of a key changes.
 *
 *     pnpm torture events --transfer [--events N]
 *
 * Exports a history and imports it into another store, with a heap of 256 MiB and one kill. Exits with 1 if an event differs.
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
import { runRewrite } from './rewrite/campaign.ts'
import { ownRoot } from './task.ts'
import { runTransfer } from './transfer.ts'
import { runVersions } from './versions/campaign.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    from: { type: 'string' },
    versions: { type: 'boolean', default: false },
    log: { type: 'string', default: 'quorum' },
    minutes: { type: 'string', default: '10' },
    rewrite: { type: 'boolean', default: false },
    transfer: { type: 'boolean', default: false },
    events: { type: 'string', default: '1000000' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)
const seed = Number(values.seed)
if (!Number.isSafeInteger(seed) || seed < 1)
  throw new TypeError(`--seed must be a positive integer, not ${values.seed}`)
const { log, versions, rewrite, transfer, from = rewrite ? 'bfdfcf1' : 'c3848d5' } = values
const [minutes, events] = [Number(values.minutes), Number(values.events)]
if (log !== 'quorum' && log !== 'postgresql')
  throw new TypeError(`--log must be quorum or postgresql, not ${log}`)
if (!(minutes > 0)) throw new TypeError(`--minutes must be above 0, not ${values.minutes}`)
if (!(events > 0 && events % 10 === 0))
  throw new TypeError(`--events must be a multiple of 10, not ${values.events}`)

using clone =
  versions || transfer || existsSync(join(from, 'packages')) ? undefined : freshClone(ownRoot, from)
const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`events: seed ${seed}; after a failure, the data and logs remain in ${directory}`)
const options = { oldRoot: resolve(clone?.root ?? from), directory, seed, report }
const { figures, violations } = await (versions
  ? runVersions({ ...options, log, minutes })
  : rewrite
    ? runRewrite(options, events)
    : transfer
      ? runTransfer(options, events)
      : runEvents(options))
printRows({ ...figures, violations: violations.length }, values.json ? { seed } : undefined)
for (const violation of violations.slice(0, 20)) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
