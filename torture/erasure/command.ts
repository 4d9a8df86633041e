/**
 * Measures the disk use of a permanent history:
 *
 *     pnpm torture erasure --shedding [--updates N] [--events N] [--json]
 *
 * Updates 100 rows a million times beside 10,000 events, each of 1 KB. Exits with 1 if an event changes, or if the directory ever
 * exceeds the bound in docs/erasure.md.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { printRows } from '../rows.ts'
import { runShedding } from './shedding.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    shedding: { type: 'boolean', default: false },
    updates: { type: 'string', default: '1000000' },
    events: { type: 'string' },
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)

function countOf(name: 'updates' | 'events', byDefault?: number): number {
  const count = Number(values[name] ?? byDefault)
  if (Number.isSafeInteger(count) && count > 0) return count
  throw new TypeError(`--${name} must be a positive integer, not ${values[name]}`)
}

const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`erasure: after a failure, the data remains in ${directory}`)
const { figures, violations } = await runShedding(directory, countOf('updates'), countOf('events', 10_000))
printRows({ ...figures, violations: violations.length }, values.json ? {} : undefined)
for (const violation of violations.slice(0, 20)) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
