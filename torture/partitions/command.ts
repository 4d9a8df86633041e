/**
 * Breaks the disk and the process under the partition storage:
 *
 *     pnpm torture partitions [--kill N] [--power-cut N] [--corrupt N] [--full N] [--failed-sync N] [--journal N]
 *                             [--seed S] [--json] [--directory DIR]
 *
 * Ends with exit code 1 at the first violation. docs/testing.md describes the campaigns.
 */
import { randomInt } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { seededRandom } from '../random.ts'
import { corrupt } from './corrupt.ts'
import { failedSync } from './failed-sync.ts'
import { full } from './full.ts'
import { journal } from './journal.ts'
import { kill } from './kill.ts'
import { powerCut } from './power-cut.ts'
import { Outcomes } from './scenario.ts'

const campaigns = [
  ['kill', kill, 300],
  ['power-cut', powerCut, 500],
  ['corrupt', corrupt, 2_000],
  ['full', full, 100],
  ['failed-sync', failedSync, 300],
  ['journal', journal, 1_000],
] as const

const text = { type: 'string' } as const
const { values } = parseArgs({
  args: process.argv.slice(3),
  options: {
    kill: text,
    'power-cut': text,
    corrupt: text,
    full: text,
    'failed-sync': text,
    journal: text,
    seed: text,
    directory: text,
    json: { type: 'boolean' },
  },
})
const seed = wholeNumber('seed', values.seed ?? randomInt(1, 2 ** 31))
const parent = resolve(values.directory ?? tmpdir())
const named = campaigns.filter(([name]) => values[name] !== undefined)

// The storage's timers do not keep a process alive, and the campaigns wait for them.
const keepAlive = setInterval(() => undefined, 1_000)
mkdirSync(parent, { recursive: true })
for (const [name, campaign, defaultRounds] of named.length > 0 ? named : campaigns) {
  const rounds = wholeNumber(name, values[name] ?? defaultRounds)
  const directory = mkdtempSync(join(parent, 'quorate-torture-'))
  const outcomes = new Outcomes()
  try {
    await campaign({ rounds, random: seededRandom(seed), directory }, outcomes)
  } catch (error) {
    console.error(`violation in ${name}, seed ${seed}; the files are in ${directory}\n`, error)
    process.exit(1)
  }
  rmSync(directory, { recursive: true })
  const lines = Object.entries(outcomes.counts).map(([outcome, count]) => `\n  ${outcome}: ${count}`)
  const summary = `${name}: ${rounds} rounds, seed ${seed}, 0 violations${lines.toSorted().join('')}`
  console.log(values.json ? JSON.stringify({ campaign: name, rounds, seed, ...outcomes.counts }) : summary)
}
clearInterval(keepAlive)

function wholeNumber(name: string, value: number | string): number {
  if (Number.isSafeInteger(Number(value)) && Number(value) > 0) return Number(value)
  console.error(`--${name} must be a whole number from 1`)
  return process.exit(1)
}
