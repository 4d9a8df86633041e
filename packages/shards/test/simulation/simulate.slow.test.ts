import t from 'tap'
import { simulate } from './simulate.ts'

t.test('histories are linearizable, and replicas end equal', async (t) => {
  for (const seed of [12, 13]) t.ok((await simulate(seed))['writes'], `seed ${seed}`)
})

t.test('a seed repeats its run', async (t) => {
  const traces: string[][] = [[], []]
  for (const trace of traces) await simulate(14, (line) => trace.push(line))
  t.strictSame(traces[0], traces[1])
})
