// Runs seeds of the simulation. With --duties, it leaves out each duty in turn, and expects a seed to fail.
import { spawnSync } from 'node:child_process'
import { registerHooks } from 'node:module'
import { parseArgs } from 'node:util'
import { duties, urlOf } from './duties.ts'

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '500' },
    duties: { type: 'boolean' },
    without: { type: 'string' },
  },
})
const { seed, seeds, without } = values

if (values.duties) {
  for (const duty of Object.keys(duties)) {
    const args = [import.meta.filename, '--seed', seed, '--seeds', seeds, '--without', duty]
    const { stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    console.log(`${duty}: ${stdout.trim()}`)
    if (!stdout.includes('fails')) process.exitCode = 1
  }
} else {
  if (without !== undefined) {
    if (!(without in duties)) throw new Error(`--without must be one of: ${Object.keys(duties).join('; ')}`)
    const [file, find, replace] = duties[without]!
    registerHooks({
      load(url, context, next) {
        const loaded = next(url, context)
        if (url !== urlOf(file).href) return loaded
        return {
          ...loaded,
          source: Buffer.from(loaded.source as Uint8Array)
            .toString()
            .replace(find, replace),
        }
      },
    })
  }
  const { simulate } = await import('./simulation/simulate.ts')
  let requests = 0
  for (let next = Number(seed); next < Number(seed) + Number(seeds); next++)
    requests += await simulate(next).catch((error: unknown) => {
      console.log(`seed ${next} fails: ${String(error)}`)
      throw error
    })
  console.log(`${seeds} seeds from ${seed} pass, with ${requests} confirmed requests`)
}
