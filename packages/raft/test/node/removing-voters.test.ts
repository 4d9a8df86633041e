import t from 'tap'
import { type TestNode, testQuorum } from './test-quorum.ts'

const named = ({ raft }: TestNode) => ({ id: raft.id, directoryId: raft.status().directoryId })

for (const removed of ['the healthy follower', 'itself'] as const)
  t.test(`a leader refuses to remove ${removed} just after another voter has stopped`, async (t) => {
    const { clock, leader, a, b, write, close } = await testQuorum(t)
    await close(a)
    await clock.advance(1)
    const removal = leader.raft.removeVoter(named(removed === 'itself' ? leader : b))
    await t.rejects(clock.settle(removal), { code: 'RAFT_QUORUM_AT_RISK' })
    t.equal(leader.raft.status().voters.length, 3)
    t.equal(await write('second'), 'committed')
    await clock.settle(leader.raft.removeVoter(named(a)))
    t.equal(leader.raft.status().voters.length, 2, 'it removes the stopped one')
  })

t.test('force removes a voter although the rest has no majority', async (t) => {
  const { clock, leader, a, b, close } = await testQuorum(t)
  await close(a)
  await clock.advance(1)
  const removal = leader.raft.removeVoter(named(b), { force: true })
  await t.rejects(clock.settle(removal), { code: 'RAFT_CHANGE_UNKNOWN' })
  t.equal(leader.raft.status().voters.length, 2)
})

t.test('the leader lists a removed voter while it runs, and forgets it soon after it stops', async (t) => {
  const { clock, leader, a, b, close } = await testQuorum(t)
  const listed = () => leader.raft.status().replicas.map(({ id }) => id)
  await clock.settle(leader.raft.removeVoter(named(a)))
  await clock.advance(3_000)
  t.equal(listed().length, 2)
  await close(a)
  await clock.advance(3_000)
  t.same(listed(), [b.raft.id])
})
