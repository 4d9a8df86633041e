import t from 'tap'
import { handlersWith } from '../../src/handlers/scenario.ts'
import { runScenario } from '../../src/scenario/scenario.ts'
import { findBug } from '../find-bug.ts'

// Without a key, each stall passes the name on. Several hung calls then try to commit the same event.
for (const mode of ['key', 'batch'] as const)
  t.test(
    `a consumer with ${mode} outlasts a handler that gives up, hangs, ends its process and fails for minutes`,
    async (t) => {
      const { reach } = await runScenario(1, handlersWith({ mode, commits: true }))
      for (const name of ['returnsOnAbort', 'callsHung', 'handlerDeaths', 'handlerOutages'] as const)
        t.ok(reach[name] > 0, name)
    },
  )

t.test('a stall that aborts the calls of other keys is detected', async (t) => {
  const { message } = await findBug('handlers: a hung call aborts the other calls')
  t.match(message, 'a failure belongs to its call')
})
