import t from 'tap'
import { searchFor } from '../../src/planted/search.ts'

t.test("a copy that forwards to its original's leader is detected within a few seeds", async (t) => {
  const bug = 'copy: forwards to the leader that the copied log names'
  const { message } = await searchFor({ bug, firstSeed: 2, seeds: 7 })
  t.match(message, 'a command commits only in the log that its caller opened')
})
