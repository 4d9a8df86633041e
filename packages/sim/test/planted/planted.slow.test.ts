import t from 'tap'
import { searchFor } from '../../src/planted/search.ts'

for (const bug of [
  'votes twice in an epoch',
  'commits an earlier epoch by counting',
  'acknowledges before it is durable',
]) {
  t.test(`a node that ${bug} is detected within a few seeds`, async (t) => {
    const { seed, message } = await searchFor({ bug, firstSeed: 1, seeds: 10 })
    t.ok(seed)
    t.comment(message)
  })
}
