// Found by `pnpm sim --cluster`: a request was cut short by a transfer of leadership that failed, and its caller never asked again.
import t from 'tap'
import { TestCluster } from '../plane/cluster.ts'

t.test('the leader finishes a stalled sweep, and leaves an advancing one to its request', async (t) => {
  const cluster = new TestCluster({ partitionsInTurn: 1 })
  for (const name of ['a', 'b', 'c', 'd']) cluster.create(name, [[1, 2, 3]])
  const ledAfterLook = (): number => {
    cluster.run('fenceSilentBrokers')
    return cluster.image.partitions.rows.leaderships(1)
  }
  t.equal(ledAfterLook(), 4)
  for (const left of [3, 2]) {
    cluster.turn('unregisterBroker', { brokerId: 1 })
    t.equal(ledAfterLook(), left)
  }
  t.equal(ledAfterLook(), 0)
  t.equal(cluster.image.sweeps.size, 0)
})
