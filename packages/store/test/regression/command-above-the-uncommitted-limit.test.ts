// Virtual time.
import t from 'tap'
import { people } from '../support/people.ts'
import { threeNodes } from '../support/three-nodes.ts'

t.test("a command that writes more than Raft's maxUncommittedBytes commits", async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(people, () => ({ raft: { maxUncommittedBytes: 1_500_000 } }))
  const store = nodes.node(3)
  await store.execute.noteMany({ user: 'ann', text: 'x'.repeat(1_000), count: 3_000 })
  t.equal(store.offset, 3_000)
})
