import t from 'tap'
import { none, pushed, SharedLists } from '../src/records/lists.ts'

t.test('equal lists share one frozen copy, and the oldest copies are forgotten', async (t) => {
  const lists = new SharedLists()
  const given = [1, 2]
  const shared = lists.of(given)
  given.push(3)
  t.strictSame(shared, [1, 2])
  t.ok(Object.isFrozen(shared))
  t.equal(lists.of([1, 2]), shared)
  for (const other of [[2, 1], ['1', '2'], ['1,2']]) t.strictSame(lists.of<number | string>(other), other)
  for (let id = 0; id < 5_000; id++) lists.of([id])
  t.not(lists.of([1, 2]), shared)
})

t.test('an append to the shared empty list gives a list of its own', async (t) => {
  t.strictSame([pushed(pushed(none, 1), 2), pushed(none, 3), none], [[1, 2], [3], []])
})
