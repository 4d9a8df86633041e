import { readFileSync } from 'node:fs'
import t from 'tap'
import { duties, urlOf } from './duties.ts'
import { simulate } from './simulation/simulate.ts'

t.test('counters lose no write, return nothing stale, and end equal', async (t) => {
  for (let seed = 1; seed <= 6; seed++) t.ok((await simulate(seed))['confirmed requests'], `seed ${seed}`)
})

t.test('the edit of each duty fits the source', async (t) => {
  for (const [duty, [file, find]] of Object.entries(duties))
    t.equal(readFileSync(urlOf(file), 'utf8').split(find).length, 2, duty)
})
