import t from 'tap'
import { findBug } from '../find-bug.ts'

for (const bug of [
  'votes twice in an epoch',
  'commits an earlier epoch by counting',
  'acknowledges before it is durable',
  'gives the target of a transfer no head start',
]) {
  t.test(`a node that ${bug} is detected`, async (t) => {
    const { seed, message } = await findBug(bug)
    t.ok(seed)
    t.comment(message)
  })
}
