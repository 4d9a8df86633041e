import t from 'tap'
import { type BugSearch, searchAll } from '../../src/planted/search.ts'
import { searchedSeeds } from '../find-bug.ts'

t.test('two jobs search at once, and a search that fails does not end the others', async (t) => {
  const bugs = ['does not exist', 'does not exist either', 'acknowledges before it is durable']
  const now = t.captureFn(() => 0)
  const results = new Map<string, BugSearch>()
  const ended = searchAll({ bugs, jobs: 2, firstSeed: 1, seeds: searchedSeeds, clock: { now } }, (result) =>
    results.set(result.bug, result),
  )
  t.equal(now.calls.length, 2, 'two searches have begun')
  await ended
  t.same(
    bugs.map((bug) => typeof results.get(bug)?.seed),
    ['undefined', 'undefined', 'number'],
  )
  t.equal(results.get('does not exist')?.message, 'no planted bug is called does not exist')
})
