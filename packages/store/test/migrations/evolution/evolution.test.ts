// Virtual time.
import { readFileSync } from 'node:fs'
import t from 'tap'
import * as store from '../../../src/index.ts'
import { captureWarnings } from '../../support/warnings.ts'
import { exceptions, verdictsOn } from './property.ts'
import { describe, planOf } from './trial.ts'

t.test(
  'after a drawn change, the store refuses, warns or returns right types, and the dry run agrees',
  async (t) => {
    captureWarnings(t)
    const faults: string[] = []
    const kinds = new Set<string>()
    for (let seed = 2_201; seed <= 2_400; seed++) {
      const plan = planOf(seed)
      for (const { kind, isFault } of await verdictsOn(plan, store)) {
        kinds.add(kind.split(' of ')[0]!)
        if (isFault) faults.push(`${kind}, at ${describe(plan)}`)
      }
    }
    t.same(faults, [])
    for (const kind of ['opens, and is right', 'refused', 'warns']) t.ok(kinds.has(kind), kind)
  },
)

t.test('each exception to that has its row in the known issues', async (t) => {
  const page = readFileSync(new URL('../../../../../docs/known-issues.md', import.meta.url), 'utf8')
  for (const { row } of exceptions) t.ok(page.includes(`| ${row} `), row)
})
