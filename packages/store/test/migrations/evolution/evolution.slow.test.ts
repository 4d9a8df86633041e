// Virtual time.
import t from 'tap'
import * as store from '../../../src/index.ts'
import { captureWarnings } from '../../support/warnings.ts'
import { verdictsOn } from './property.ts'
import { describe, planOf } from './trial.ts'

t.test(
  'after a drawn change, the store refuses or returns right types, and the dry run agrees',
  async (t) => {
    captureWarnings(t)
    const faults: string[] = []
    const kinds = new Set<string>()
    for (let seed = 2_201; seed <= 2_400; seed++) {
      const plan = planOf(seed)
      for (const { kind, isFault } of await verdictsOn(plan, store)) {
        kinds.add(kind)
        if (isFault) faults.push(`${kind}, at ${describe(plan)}`)
      }
    }
    t.same(faults, [])
    for (const kind of [
      'opens, and is right',
      'refused: another layout',
      'refused: a stored value lacks its type',
    ])
      t.ok(kinds.has(kind), kind)
  },
)
