import { manualClock, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { MatchWaiters } from '../../src/event-index/match-waiters.ts'
import { matches } from '../../src/protocol/history/query.ts'
import { unknownTag } from '../../src/state-machine/events/taggers.ts'

t.test('an event wakes exactly the waiters whose query it matches', async (t) => {
  const [random, clock, waiters] = [seededRandom(1), manualClock(), new MatchWaiters()]
  const some = (names: string) => names.split('').filter(() => random() < 0.3)
  const waiting = new Set<{ query: { tags: string[]; typeIds: string[] }[] }>()
  for (let round = 0; round < 200; round++) {
    while (waiting.size < 30) {
      const length = 1 + Math.floor(random() * 2)
      const waiter = { query: Array.from({ length }, () => ({ tags: some('abcd1'), typeIds: some('123') })) }
      waiting.add(waiter)
      void waiters.wait(waiter.query, 1, clock).then(() => waiting.delete(waiter))
    }
    const [typeIds, isUnknown] = [[String(1 + (round % 4)), ...some('3')], round % 7 === 0]
    const tags = isUnknown ? 'abcd1'.split('') : some('abcd1')
    const expected = [...waiting].filter(
      ({ query }) => !query.some((filter) => typeIds.some((typeId) => matches(filter, { typeId, tags }))),
    )
    waiters.wake(typeIds, isUnknown ? [unknownTag] : tags)
    await clock.advance(0)
    if (JSON.stringify([...waiting]) !== JSON.stringify(expected)) t.same([...waiting], expected)
  }
  await clock.advance(1)
  t.same([waiting.size, waiters.isEmpty, clock.pendingTimers], [0, true, 0])
})
