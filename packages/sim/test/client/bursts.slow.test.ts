import t from 'tap'
import { runBursts } from '../../src/client/bursts/scenario.ts'

t.test('bursts under small limits end, and most defer commands and close a gate', async (t) => {
  let runs = 0
  for (let seed = 1; seed <= 20; seed++) runs += (await runBursts(seed)).reach.runsWithBackpressure
  t.ok(runs >= 10, `${runs} of 20`)
})

t.test('a seed gives the same bursts', async (t) => {
  for (const seed of [1, 2, 3]) t.equal((await runBursts(seed)).traceHash, (await runBursts(seed)).traceHash)
})
