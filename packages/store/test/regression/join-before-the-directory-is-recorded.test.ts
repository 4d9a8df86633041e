import t from 'tap'
import { answerOnLeader } from '../../src/backends/members/leader-members.ts'
import type { Any } from '../../src/schema/definition/any.ts'

t.test('a bootstrap voter that asks to join waits until the leader has recorded its directory', async (t) => {
  const voter: { id: number; directoryId?: string } = { id: 2 }
  const addVoter = t.captureFn(async () => undefined)
  const replicas = [{ id: 2, directoryId: 'two', voter: true }]
  const raft: Any = { id: 1, status: () => ({ voters: [{ id: 1 }, voter], replicas }), addVoter }
  const join = () => answerOnLeader(raft, {}, { do: 'join', id: 2, directoryId: 'two', address: 'b' })
  t.match(await join(), { waitsFor: /directory id/ })
  t.equal(addVoter.calls.length, 0, 'Raft would refuse it as a duplicate')
  voter.directoryId = 'two'
  t.same(await join(), { answer: null })
})
