/**
 * Runs one benchmark: `pnpm bench <name> [--json] [--plot] [--runs N] [--seconds S] [--gigabytes G] [--rounds N] [--partitions N] [--rows N]`.
 *
 * Every other file in this folder that exports `benchmark` is one. `log --sustained` is `log-sustained`; `quorum --counts` is named likewise.
 * `--release PATH` compares with another installed checkout. `instructions --path NAME` counts one path.
 * `headline --only GROUP` measures a group of the README's rows.
 * `--plot` writes the result, with the number of this release, to docs/performance/NAME.md and docs/plots.
 */
import { readdirSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { formatTable, verdict } from './table.ts'
import type { Benchmark, Verdict } from './table.ts'

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    json: { type: 'boolean', default: false },
    plot: { type: 'boolean', default: false },
    runs: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '1' },
    gigabytes: { type: 'string' },
    sustained: { type: 'boolean', default: false },
    counts: { type: 'boolean', default: false },
    growth: { type: 'boolean', default: false },
    rounds: { type: 'string', default: '100' },
    release: { type: 'string' },
    path: { type: 'string' },
    storage: { type: 'string' },
    system: { type: 'string' },
    only: { type: 'string' },
    partitions: { type: 'string' },
    rows: { type: 'string', default: '1000000' },
  },
})

const names = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith('.ts') && file !== 'index.ts' && file !== 'table.ts')
  .map((file) => file.slice(0, -'.ts'.length))
const variant = (['sustained', 'counts'] as const).find((option) => values[option])
const name = variant === undefined ? positionals[0] : `${positionals[0]}-${variant}`
const size = values.gigabytes ?? (name === 'log-sustained' ? '4' : '1')
const [runs, seconds, gigabytes, rounds] = [values.runs, values.seconds, size, values.rounds].map(Number) as [
  number,
  number,
  number,
  number,
]

if (name === undefined || !names.includes(name)) fail(`which benchmark? There is: ${names.join(', ')}`)
const part = values.growth ? ('growth' as const) : undefined
if (part !== undefined && (name !== 'kafka' || values.plot))
  fail('--growth selects rows of the benchmark "kafka", and cannot be used with --plot')
const withRelease = [
  'documents',
  'bursts',
  'event-store',
  'fold',
  'instructions',
  'kafka',
  'log-reads',
  'partitions',
  'quorum',
  'shards',
  'store-tables',
  'wide-consumer',
]
if (values.release !== undefined && !withRelease.includes(name))
  fail(`--release is an option of: ${withRelease.join(', ')}`)
if (values.release !== undefined && name === 'kafka' && (values.plot || part !== undefined))
  fail('--release selects rows of the benchmark "kafka", and cannot be used with --plot or another selection')
if (values.system !== undefined && (name !== 'partitions' || !['quorate', 'peer'].includes(values.system)))
  fail('--system takes "quorate" or "peer", of the benchmark "partitions"')
const partitionsParts = ['life-cycle', 'early-restart', 'failover', 'deletion', 'floor', 'load']
if (name === 'distance') {
  if (values.only !== undefined && !['virtual', '2', '20', '100'].includes(values.only))
    fail('--only takes "virtual", or a round trip of 2, 20 or 100 ms, of the benchmark "distance"')
} else if (name === 'headline') {
  const { parts } = await import('./headline.ts')
  if (!parts.includes(values.only ?? ''))
    fail(`the benchmark "headline" needs --only with one of: ${parts.join(', ')}`)
} else if (name === 'bursts') {
  const parts = Object.keys((await import('./bursts.ts')).parts)
  if (values.only !== undefined && !parts.includes(values.only))
    fail(`--only takes a part of the benchmark "bursts": ${parts.join(', ')}`)
  if (values.only === 'small' && values.release === undefined) fail('--only small needs --release')
} else if (name === 'shards') {
  if (values.only !== undefined && !['events', 'failover', 'interface', 'secret'].includes(values.only))
    fail('--only takes "events", "failover", "interface" or "secret", of the benchmark "shards"')
} else if (name === 'kafka' && values.only !== undefined) {
  if (values.release === undefined || !['100', '1024'].includes(values.only))
    fail('--only takes a record size of 100 or 1024 bytes, of the benchmark "kafka" with --release')
} else if (values.only !== undefined && (name !== 'partitions' || !partitionsParts.includes(values.only)))
  fail(`--only takes a part of the benchmark "partitions": ${partitionsParts.join(', ')}`)
if (values.path !== undefined && name !== 'instructions') fail('--path is an option of "instructions"')
if (values.storage !== undefined && (name !== 'store-tables' || !['memory', 'disk'].includes(values.storage)))
  fail('--storage takes "memory" or "disk", of the benchmark "store-tables"')
if (!Number.isInteger(runs) || runs < 1) fail('--runs must be a whole number from 1')
if (!Number.isInteger(rounds) || rounds < 1) fail('--rounds must be a whole number from 1')
if (!(seconds > 0)) fail('--seconds must be above 0')
if (!(gigabytes > 0)) fail('--gigabytes must be above 0')
const partitions = Number(values.partitions ?? 1_000_000)
const partitionsStep = name === 'partitions' ? 100 : 100_000
if (!(partitions > 0) || partitions % partitionsStep !== 0)
  fail(`--partitions must be a multiple of ${partitionsStep}`)
const tableRows = Number(values.rows)
if (!(tableRows > 0) || tableRows % 10 !== 0) fail('--rows must be a multiple of 10')

const { benchmark } = (await import(`./${name}.ts`)) as { benchmark: Benchmark }
const rows: Verdict[] = []
const options = { runs, seconds, gigabytes, rounds, partitions, rows: tableRows, release: values.release }
const { storage, path, system, only } = values
const selection = { part, storage, path, system, only, size: values.partitions ? partitions : undefined }
for await (const row of benchmark({ ...options, ...selection })) {
  const line = verdict(row)
  rows.push(line)
  if (values.json) process.stdout.write(`${JSON.stringify(line)}\n`)
  else process.stderr.write(`${line.row}: ${line.ratio} of ${line.peer}\n`)
}
if (!values.json) process.stdout.write(`${formatTable(rows)}\n`)
if (values.plot) {
  const { publish } = await import('./report/publish.ts')
  const given = process.argv.slice(2).map((word) => (word === values.release ? 'PATH' : word))
  for (const [group, own] of Map.groupBy(rows, (row) => row.group))
    publish(name, `pnpm bench ${given.join(' ')}`, own, name === 'headline' ? only : group)
}

function fail(message: string): never {
  process.stderr.write(`${message}\n`)
  process.exit(1)
}
