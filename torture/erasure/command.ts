/**
 * Measures what purging and shedding cost:
 *
 *     pnpm torture erasure [--nodes N] [--events N] [--json]
 *
 * Purges a quarter of the events and then all of them, under the writes of 100 callers: by default 10 million on one node, or a million
 * on several. Exits with 1 if an event is lost or comes back, if time or disk space grow faster than the history, if the live heap
 * grows, or if the writes lose more than half their rate. That rate is compared with the 15 seconds before and after the purge, both per
 * second and per CPU second of the nodes. If the nodes' use of a core differs between those periods, other load has distorted the first.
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
import { runPurging } from './purging.ts'
import { runShedding } from './shedding.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    shedding: { type: 'boolean', default: false },
    nodes: { type: 'string', default: '1' },
    updates: { type: 'string', default: '1000000' },
    events: { type: 'string' },
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)

function countOf(name: 'nodes' | 'updates' | 'events', byDefault?: number): number {
  const count = Number(values[name] ?? byDefault)
  if (Number.isSafeInteger(count) && count > 0) return count
  throw new TypeError(`--${name} must be a positive integer, not ${values[name]}`)
}

const nodeCount = countOf('nodes')
const events = countOf('events', values.shedding ? 10_000 : nodeCount === 1 ? 10_000_000 : 1_000_000)
const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`erasure: after a failure, the data remains in ${directory}`)
const { figures, violations } = await (values.shedding
  ? runShedding(directory, countOf('updates'), events)
  : runPurging(directory, { events, nodeCount, report }))
printRows({ ...figures, violations: violations.length }, values.json ? {} : undefined)
for (const violation of violations.slice(0, 20)) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
