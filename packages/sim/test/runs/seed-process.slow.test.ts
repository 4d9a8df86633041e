import t from 'tap'
import { SeedProcess, type SeedProcessOptions } from '../../src/runs/seed-process.ts'
import * as faulty from './faulty-seeds.ts'

type Behaviour = keyof typeof faulty.behaviours

const moduleUrl = new URL('./faulty-seeds.ts', import.meta.url).href

/** The message of each seed, all run by one `SeedProcess`. */
async function outcomesOf(limits: Partial<SeedProcessOptions>, ...names: Behaviour[]): Promise<string[]> {
  const runner = new SeedProcess({ moduleUrl, checkIntervalMs: 20, ...limits })
  const outcomes: string[] = []
  for (const name of names) {
    const seed = Object.keys(faulty.behaviours).indexOf(name)
    const { result } = await runner.run({ seed, application: 'registers' })
    outcomes.push('message' in result ? result.message : 'passed')
  }
  runner.kill()
  return outcomes
}

for (const [name, limits, message] of [
  ['loops in one event', { maxBlockedMs: 500 }, /^hangs: one event/],
  ['has endless events', { maxBlockedMs: 2_000, maxSeedMs: 2_500 }, /^hangs: no result/],
  ['sleeps', { maxSeedMs: 1_000 }, /^hangs: no result/],
  ['fills the heap', { maxMemoryMiB: 300 }, /out of memory/],
  ['fills buffers', { maxMemoryMiB: 300 }, /^out of memory/],
] as const) {
  t.test(`a seed that ${name} fails`, async (t) => {
    t.match(await outcomesOf(limits, name), [message])
  })
}

t.test('a seed that ends its thread or its process fails, and the next seed runs', async (t) => {
  const outcomes = await outcomesOf(
    {},
    'passes',
    'awaits nothing',
    'is killed',
    'leaves a rejection',
    'passes',
  )
  t.match(outcomes, ['passed', /^hangs: it waits/, /SIGKILL/, /left behind/, 'passed'])
})

t.test('time without a processor does not count against a seed', async (t) => {
  t.same(await outcomesOf({ maxBlockedMs: 2_000, maxSeedMs: 2_000 }, 'starves'), ['passed'])
})
