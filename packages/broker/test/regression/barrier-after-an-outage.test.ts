import t from 'tap'
import { begin, givenUp, noCatchUps, review } from '../../src/lifecycle/catch-ups.ts'
import { situationOf } from '../lifecycle/situation.ts'

t.test(
  'a broker gives up for a lagging image half a session after the first overdue heartbeat',
  async (t) => {
    let catchUps = begin(noCatchUps, 'fenced', undefined, 0)
    const wishes = [20_000, 24_000, 24_500].map((nowMs) => {
      catchUps = review(catchUps, situationOf({ nowMs, blocksPartitions: 'never' }))
      return givenUp(catchUps) !== undefined
    })
    t.same(wishes, [false, false, true])
  },
)
