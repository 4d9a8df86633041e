import t from 'tap'
import { findBug } from '../find-bug.ts'

t.test('a store that answers a command before it is committed is detected', async (t) => {
  const bug = 'answers a command before it is committed'
  const { seed, message } = await findBug(bug)
  t.ok(seed)
  t.comment(message)
})
