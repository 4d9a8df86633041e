import t from 'tap'
import { searchFor } from '../../src/planted/search.ts'

t.test('a store that answers a command before it is committed is detected within a few seeds', async (t) => {
  const bug = 'answers a command before it is committed'
  const { seed, message } = await searchFor({ bug, firstSeed: 1, seeds: 10 })
  t.ok(seed)
  t.comment(message)
})
