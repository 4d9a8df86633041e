import t from 'tap'
import { partitionHealth } from '../../src/operations/partitions/health.ts'
import { TestCluster } from './cluster.ts'

/** A partition that needs both of its replicas, and the codes that successive health checks report. */
function monitored() {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]], [{ name: 'min.insync.replicas', value: '2' }])
  const check = partitionHealth()
  const codesAt = (nowMs: number): string[] =>
    check({ image: cluster.image, nowMs, term: 0, isLeader: true }).troubles.flatMap((trouble) =>
      trouble ? [trouble.code] : [],
    )
  return { cluster, codesAt }
}

const underMinimum = ['STORE_PARTITIONS_UNDER_MIN_ISR']

t.test('a partition that fails after the first check is reported until it recovers', async (t) => {
  const { cluster, codesAt } = monitored()
  t.same(codesAt(0), [])
  cluster.beat(2, { wantFence: true })
  t.same([codesAt(1_000), codesAt(21_000)], [[], underMinimum])
  cluster.beat(2)
  cluster.sync('a', 0, [1, 2])
  t.same(codesAt(22_000), [])
})

for (const [title, nextStopMs, codes] of [
  ['a rolling restart is not reported, even if no check sees the partition recover', 19_999, []],
  ['a partition that has been reported stays so when the next broker stops', 20_000, underMinimum],
] as const)
  t.test(title, async (t) => {
    const { cluster, codesAt } = monitored()
    cluster.beat(2, { wantFence: true })
    for (const nowMs of [0, nextStopMs]) codesAt(nowMs)
    cluster.beat(2)
    cluster.sync('a', 0, [1, 2])
    cluster.beat(1, { wantFence: true })
    codesAt(nextStopMs)
    t.same(codesAt(30_000), codes)
  })

t.test('a topic that needs one replica is not reported when it loses a follower', async (t) => {
  const { cluster, codesAt } = monitored()
  cluster.create('b', [[1, 3]])
  cluster.beat(3, { wantFence: true })
  t.same([codesAt(0), codesAt(20_000)], [[], []])
})
