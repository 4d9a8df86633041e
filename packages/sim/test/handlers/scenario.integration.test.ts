import t from 'tap'
import { searchFor } from '../../src/planted/search.ts'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'

t.test(
  'a consumer outlasts a handler that gives up, hangs, ends its process and fails for minutes',
  async (t) => {
    const { reach } = await runScenario(6, applications.handlers)
    for (const name of ['returnsOnAbort', 'callsHung', 'handlerDeaths', 'handlerOutages'] as const)
      t.ok(reach[name] > 0, name)
  },
)

t.test('a stall that aborts the calls of other keys is detected', async (t) => {
  const { message } = await searchFor({
    bug: 'handlers: a hung call aborts the other calls',
    firstSeed: 1,
    seeds: 2,
  })
  t.match(message, 'a failure belongs to its call')
})
