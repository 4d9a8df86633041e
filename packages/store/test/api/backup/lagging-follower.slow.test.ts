import t from 'tap'
import { backupStore } from '../../../src/index.ts'
import { virtualQuorum } from '../../support/virtual-quorum.ts'

t.test('a backup from a lagging follower has every acknowledged write, unless it may be stale', async (t) => {
  const { time, node, faults, write } = await virtualQuorum(t)
  const disk = Promise.withResolvers<void>()
  faults(3).sync = () => disk.promise
  // The follower fetches nothing more until it has synced the first write.
  await write(1)
  await write(1)
  const acknowledged = node(1).offset

  const current = backupStore(node(3), new WritableStream())
  const stale = await time.settle(backupStore(node(3), new WritableStream(), { allowStale: true }))
  disk.resolve()

  t.ok(stale.offset < acknowledged, 'the follower lagged when both began')
  t.equal((await time.settle(current)).offset, acknowledged)
})
