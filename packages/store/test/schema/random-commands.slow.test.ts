import t from 'tap'
import * as store from '../../src/index.ts'
import { runGenerated } from './arbitrary-command.ts'

const runs = Number(process.env['RUNS'] ?? 300)
t.setTimeout(100 * runs + 600_000)

t.test(`with writes: 'output', ${runs} generated commands store the model's row in every form`, async (t) => {
  const results = Array.from({ length: runs }, (_, i) => runGenerated(store, i + 1, 'output'))
  t.same(
    results.filter(({ outcomes }) => outcomes.some(({ outcome }) => outcome !== 'right')),
    [],
  )
})
