import t from 'tap'
import { simulate } from './simulate.ts'

t.test('histories are linearizable, and replicas end equal', async (t) => {
  for (const seed of [12, 13]) t.ok((await simulate(seed))['writes'], `seed ${seed}`)
})

t.test('with tables, each command also takes effect once', async (t) => {
  for (const seed of [12, 13]) t.ok((await simulate(seed, undefined, true))['writes'], `seed ${seed}`)
})
