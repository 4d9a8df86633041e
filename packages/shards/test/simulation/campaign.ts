// Runs seeds of three layers: the counters on `openShardServer`, this package, and its built-in tables. With --duties, it leaves out each
// duty or rule in turn, and expects a seed to fail.
import { spawnSync } from 'node:child_process'
import { registerHooks } from 'node:module'
import { parseArgs } from 'node:util'
import { duties, urlOf } from '../../../broker/test/shards/duties.ts'
import { type Edit, rules, tableRules } from './rules.ts'

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '500' },
    layer: { type: 'string' },
    duties: { type: 'boolean' },
    without: { type: 'string' },
    trace: { type: 'boolean' },
  },
})
const { seed, seeds, without } = values
const trace = values.trace ? console.log : undefined

interface Layer {
  readonly edits: Readonly<Record<string, readonly Edit[]>>
  /** It imports its simulation late, so that the edits apply. @returns what it has counted */
  readonly simulate: (seed: number) => Promise<Readonly<Record<string, number>>>
}

const layers: Readonly<Record<string, Layer>> = {
  broker: {
    edits: Object.fromEntries(
      Object.entries(duties).map(([duty, [file, find, replace]]) => [duty, [[urlOf(file), find, replace]]]),
    ),
    async simulate(next) {
      const { simulate } = await import('../../../broker/test/shards/simulation/simulate.ts')
      return simulate(next, trace)
    },
  },
  package: {
    edits: rules,
    simulate: async (next) => (await import('./simulate.ts')).simulate(next, trace),
  },
  tables: {
    edits: tableRules,
    simulate: async (next) => (await import('./simulate.ts')).simulate(next, trace, true),
  },
}

const chosen = Object.entries(layers).filter(([name]) => name === (values.layer ?? name))
if (chosen.length === 0) throw new Error(`--layer must be one of: ${Object.keys(layers).join('; ')}`)
const names = chosen.flatMap(([, { edits }]) => Object.keys(edits))

if (values.duties) {
  for (const duty of names) {
    const args = [import.meta.filename, '--seed', seed, '--seeds', seeds, '--without', duty]
    const { stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    console.log(`${duty}: ${stdout.split('\n')[0]}`)
    if (!stdout.includes('fails')) process.exitCode = 1
  }
} else if (without === undefined) {
  for (const [name, layer] of chosen) await runSeeds(name, layer)
} else {
  const found = chosen.find(([, { edits }]) => without in edits)
  if (found === undefined) throw new Error(`--without must be one of: ${names.join('; ')}`)
  inject(found[1].edits[without]!)
  await runSeeds(...found)
}

function inject(edits: readonly Edit[]): void {
  for (const [file, find, replace] of edits)
    registerHooks({
      load(url, context, next) {
        const loaded = next(url, context)
        if (url !== file.href) return loaded
        const source = Buffer.from(loaded.source as Uint8Array).toString()
        return { ...loaded, source: source.replace(find, replace) }
      },
    })
}

async function runSeeds(name: string, { simulate }: Layer): Promise<void> {
  const totals = new Map<string, number>()
  let next = Number(seed)
  // A broken invariant can end the process without rejecting its seed.
  const report = (error: unknown): void => console.log(`seed ${next} of the ${name} fails: ${String(error)}`)
  process.on('uncaughtExceptionMonitor', report)
  for (; next < Number(seed) + Number(seeds); next++) {
    const counts = await simulate(next)
    for (const [what, count] of Object.entries(counts)) totals.set(what, (totals.get(what) ?? 0) + count)
  }
  process.off('uncaughtExceptionMonitor', report)
  console.log(`${seeds} seeds of the ${name} from ${seed} pass`)
  for (const what of [...totals.keys()].toSorted())
    console.log(`${String(totals.get(what)).padStart(9)} ${what}`)
}
