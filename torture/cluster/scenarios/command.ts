/** Runs one scenario, or all in a row, and prints what they measured. Sets the exit code 1 if anything is more than it may be. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import Table from 'cli-table3'
import { Cluster } from '../cluster.ts'
import { deadBroker } from './dead-broker.ts'
import { fullOutput } from './full-output.ts'
import { oneOfThirty } from './one-of-thirty.ts'
import { powerCut } from './power-cut.ts'
import { rollingRestarts } from './rolling-restarts.ts'
import { isKept, type Measurement, type Scenario } from './scenario.ts'
import { selfFencing } from './self-fencing.ts'
import { silentController } from './silent-controller.ts'
import { stopAll } from './stop-all.ts'

const scenarios: readonly Scenario[] = [
  selfFencing,
  deadBroker,
  powerCut,
  stopAll,
  oneOfThirty,
  silentController,
  rollingRestarts,
  fullOutput,
]

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    scenario: { type: 'string', default: 'all' },
    json: { type: 'boolean', default: false },
    directory: { type: 'string', default: tmpdir() },
  },
})
const chosen = scenarios.filter(({ name }) => values.scenario === 'all' || values.scenario === name)
if (chosen.length === 0) {
  process.stderr.write(`--scenario must be all, or one of: ${scenarios.map(({ name }) => name).join(', ')}\n`)
  process.exit(1)
}

const table = new Table({
  head: ['scenario', 'measured', 'value', 'at most', 'waited for a processor, ms', ''],
  colAligns: ['left', 'left', 'right', 'right', 'right', 'left'],
  style: { head: [], border: [] },
})
mkdirSync(resolve(values.directory), { recursive: true })
await keepCompiled()
for (const scenario of chosen) {
  const { name } = scenario
  process.stderr.write(`${name}\n`)
  const directory = mkdtempSync(join(resolve(values.directory), `quorate-${name}-`))
  const measured = await scenario.run(directory)
  for (const one of measured) print(name, one)
  if (measured.every(isKept)) rmSync(directory, { recursive: true })
  else {
    process.exitCode = 1
    process.stderr.write(`the files of this run are in ${directory}\n`)
  }
}
if (!values.json) process.stdout.write(`${table.toString()}\n`)

/** A process whose code is new writes what it has compiled to the disk when it ends in order, and ends later. That is not measured. */
async function keepCompiled(): Promise<void> {
  const directory = mkdtempSync(join(resolve(values.directory), 'quorate-'))
  {
    await using cluster = await Cluster.start({ directory, controllers: 1, brokers: 1 })
    await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
  }
  rmSync(directory, { recursive: true })
}

function print(scenario: string, measurement: Measurement): void {
  const { what, value, most, starvedMs } = measurement
  const rounded = {
    value: Math.round(value),
    ...(starvedMs === undefined ? {} : { starvedMs: Math.round(starvedMs) }),
  }
  const kept = isKept(measurement)
  if (values.json)
    process.stdout.write(`${JSON.stringify({ scenario, what, ...rounded, most, isKept: kept })}\n`)
  const figures = [rounded.value, most, rounded.starvedMs].map((figure) => figure?.toLocaleString('en') ?? '')
  table.push([scenario, what, ...figures, kept ? '' : 'TOO MUCH'])
}
