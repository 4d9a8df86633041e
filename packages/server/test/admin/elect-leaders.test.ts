// Virtual time.
import t from 'tap'
import { electLeaders } from '../../src/admin/elect-leaders.ts'
import { openCluster } from './cluster.ts'

t.test('more named partitions than one request takes are elected in several', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({
    topics: [{ name: 'orders', numPartitions: 10_000, replicationFactor: 1 }],
  })
  const partitions = Array.from({ length: 10_000 }, (_, index) => 9_999 - index)
  const elections = await electLeaders(cluster, { electionType: 'preferred', topics: ['orders'], partitions })
  t.equal(elections.map(({ partition, error }) => error ?? partition).join(), partitions.join())
})
