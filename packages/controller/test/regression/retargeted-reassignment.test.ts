// A replica that a first reassignment was adding, and a second one no longer wanted, stayed after a cancellation.
import t from 'tap'
import { TestCluster } from '../plane/cluster.ts'

function moving(originals: readonly number[], target: readonly number[], minInsyncReplicas = 1) {
  const cluster = new TestCluster({ brokers: [1, 2, 3, 4, 5], haveStorage: true })
  cluster.create('a', [originals], [{ name: 'min.insync.replicas', value: String(minInsyncReplicas) }])
  cluster.reassign('a', 0, target)
  const lists = () => {
    const { replicas, addingReplicas, removingReplicas } = cluster.partition('a')
    return [replicas.toSorted((a, b) => a - b), addingReplicas, removingReplicas].map(String)
  }
  return { cluster, lists }
}

for (const [what, first, isr] of [
  ['is still copying', [1, 2, 4], [1, 2, 3]],
  ['is one of two', [1, 4, 5], [1, 2, 3]],
  ['is in sync', [1, 4, 5], [1, 2, 3, 4]],
] as const)
  t.test(`a cancellation restores the original replicas if the abandoned one ${what}`, async (t) => {
    const { cluster, lists } = moving([1, 2, 3], first, 2)
    cluster.sync('a', 0, isr)
    cluster.reassign('a', 0, [1, 2, 5])
    t.same(lists(), what === 'is in sync' ? ['1,2,3,4,5', '5', '3,4'] : ['1,2,3,5', '5', '3'])
    cluster.reassign('a', 0, null)
    t.same(lists(), ['1,2,3', '', ''])
    t.same(cluster.partition('a').isr, [1, 2, 3])
  })

t.test('an abandoned copy stays while the complete replica is stopped, which may never return', async (t) => {
  const { cluster, lists } = moving([1], [4])
  cluster.beat(1, { wantFence: true })
  cluster.reassign('a', 0, [5])
  t.same(lists(), ['1,4,5', '5', '1,4'])
  cluster.beat(1)
  cluster.reassign('a', 0, null)
  t.same(lists(), ['1', '', ''])
})

t.test('an abandoned replica that the minimum ISR needs stays, and does not block the move', async (t) => {
  const { cluster, lists } = moving([1], [4, 5], 2)
  cluster.sync('a', 0, [1, 4])
  cluster.reassign('a', 0, [3, 5])
  // A reassignment waits for every replica that is listed as added.
  t.same(lists(), ['1,3,4,5', '3,5', '1,4'])
  cluster.beat(4, { wantFence: true })
  cluster.sync('a', 0, [1, 3, 5])
  t.same(lists(), ['3,5', '', ''])
})

t.test('an abandoned replica that stays is neither original nor the preferred leader', async (t) => {
  const { cluster, lists } = moving([1], [4, 5], 2)
  cluster.sync('a', 0, [1, 4])
  cluster.reassign('a', 0, [1, 5])
  t.equal(cluster.partition('a').replicas[0], 1)
  cluster.run('createPartitions', { topics: [{ name: 'a', count: 2 }] })
  t.equal(cluster.partition('a', 1).replicas.length, 1)
  cluster.reassign('a', 0, null)
  t.same(lists(), ['1', '', ''])
})

t.test('an abandoned copy that becomes the target again must catch up', async (t) => {
  const { cluster, lists } = moving([1], [4])
  cluster.register(1, { hasLockedLogDirs: true })
  cluster.reassign('a', 0, [5])
  cluster.reassign('a', 0, [4])
  t.same(lists(), ['1,4,5', '4', '1,5'])
})

t.test('a cancellation keeps an abandoned replica that alone has every record', async (t) => {
  const { cluster, lists } = moving([1], [4, 5])
  cluster.sync('a', 0, [1, 4])
  cluster.beat(1, { wantFence: true })
  cluster.sync('a', 0, [4])
  cluster.reassign('a', 0, [5])
  cluster.reassign('a', 0, null)
  t.same([lists(), cluster.partition('a').leader], [['1,4', '', ''], 4])
})
