import t from 'tap'
import { findBug } from '../find-bug.ts'

t.test("a copy that forwards to its original's leader is detected", async (t) => {
  const bug = 'copy: forwards to the leader that the copied log names'
  // Only an even seed has `listen`, without which nothing is forwarded.
  const { message } = await findBug(bug, 2)
  t.match(message, 'a command commits only in the log that its caller opened')
})
