import t from 'tap'
import { oneVoter } from '../callbacks/voter.ts'

t.test('an exception of canSnapshot stops the node when a snapshot is due by time', async (t) => {
  const voter = oneVoter(t)
  const bug = new Error('a bug')
  const canSnapshot = () => {
    throw bug
  }
  const { raft } = await voter.open({ canSnapshot }, { snapshotIntervalMs: 5_000 })
  await voter.clock.advance(6_000)
  t.equal(await raft.failed, bug)
})
