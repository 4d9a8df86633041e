import { systemClock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import t from 'tap'
import { TopicMatcher } from '../../src/coordinator/topic-matcher.ts'
import { compilePattern, type Matcher } from '../../src/pattern.ts'

const { signal } = new AbortController()
const topics = (count: number) => Array.from({ length: count }, (_, index) => ({ name: `t${index}` }))

/** A clock that advances whenever it is read, as if every name took that long. */
function slowClock(stepMs: number) {
  let nowMs = 0
  return { ...systemClock, now: () => (nowMs += stepMs) }
}

t.test('a pattern matches whole names, in RE2 syntax', async (t) => {
  const matching = async (pattern: string) =>
    ['', 'a', 'ab', 'AB', 'b', 'abc'].filter((await compilePattern(pattern)) as Matcher).join()
  t.equal(await matching('a|b'), 'a,b')
  t.equal(await matching('(?i)^ab$'), 'ab,AB')
  t.equal(await matching(String.raw`(\pL{2}){1,8}|\x{62}`), 'ab,AB,b')
  for (const pattern of ['*a', '(', 'a)(b', String.raw`(a)\1`, '(?=a)'])
    t.match(await compilePattern(pattern), { error: 'INVALID_REGULAR_EXPRESSION' }, pattern)
})

t.test('patterns that are slow to compile or to match are refused', async (t) => {
  for (const pattern of [
    'a{1000}'.repeat(500),
    `(${'a'.repeat(1_000)})\\Q\\E{1000}`,
    '(?:.?){1000}',
    `${'(?:'.repeat(500)}a${'|b*)'.repeat(500)}`,
    String.raw`\pL`.repeat(100),
    `(?i)${String.raw`[B-\x{1E942}]`.repeat(100)}`,
  ])
    t.match(await compilePattern(pattern), { message: /too complex/ }, pattern.slice(0, 20))
})

t.test('a long search yields to the event loop, and returns only visible topics', async (t) => {
  const search = new TopicMatcher(slowClock(1)).match('t9.', topics(100), (name) => name > 't97', signal)
  let rounds = 0
  while (!Array.isArray(await Promise.race([search, afterOthers()]))) rounds++
  t.same(await search, ['t98', 't99'])
  t.ok(rounds >= 20, `${rounds} rounds`)
})

t.test('searches are limited in time, results and number', async (t) => {
  const match = (matcher: TopicMatcher, count: number) =>
    matcher.match('.*', topics(count), () => true, signal)
  t.match(await match(new TopicMatcher(slowClock(100)), 100), { message: /takes more than/ })
  t.match(await match(new TopicMatcher(slowClock(0)), 20_001), { message: /matches more than/ })
  const shared = new TopicMatcher(slowClock(1))
  const results = await Promise.all([100, 100, 100, 100, 100, 1].map((count) => match(shared, count)))
  t.match(results.slice(3), [{ length: 100 }, { error: 'COORDINATOR_LOAD_IN_PROGRESS' }, ['t0']])
})
