import t from 'tap'
import { TestCluster } from '../plane/cluster.ts'

interface Page {
  readonly next: object | null
}

/** Every page of a command that answers in pages. */
function pagesOf<Answer extends Page>(cluster: TestCluster, command: string, first: object): Answer[] {
  const pages: Answer[] = []
  for (let input: object | null = first; input !== null; input = pages.at(-1)!.next)
    pages.push(cluster.run(command, input) as Answer)
  return pages
}

function exampleCluster(): TestCluster {
  const cluster = new TestCluster()
  cluster.create(
    'b',
    [
      [1, 2],
      [2, 3],
      [3, 1],
    ],
    [{ name: 'retention.ms', value: '5' }],
  )
  cluster.create('a', [[2, 1]])
  cluster.create('c', [
    [3, 1],
    [1, 2],
  ])
  cluster.sync('a', 0, [2])
  return cluster
}

t.test('partitions come in pages, in the order of the names of their topics, each once', async (t) => {
  const cluster = exampleCluster()
  for (const most of [1, 2, 3, 4, 5, 6, 7]) {
    const pages = pagesOf<Page & { partitions: { topic: string; partitionId: number }[] }>(
      cluster,
      'describePartitions',
      { most },
    )
    t.equal(pages.length, Math.ceil(6 / most))
    t.strictSame(
      pages.flatMap(({ partitions }) => partitions.map(({ topic, partitionId }) => `${topic}${partitionId}`)),
      ['a0', 'b0', 'b1', 'b2', 'c0', 'c1'],
    )
  }
  t.match(cluster.run('describePartitions', { topics: ['c', 'a', 'c'] }), {
    partitions: [{ topic: 'a' }, { topic: 'c' }, { topic: 'c' }],
    next: null,
  })
  t.match(cluster.run('describePartitions', { topics: ['none'] }), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
})

t.test('topics summarize their partitions', async (t) => {
  const cluster = exampleCluster()
  const counts = { leaderless: 0, underReplicated: 0 }
  const pages = pagesOf<Page & { topics: object[] }>(cluster, 'describeTopics', { most: 2 })
  t.equal(pages.length, 2)
  t.match(
    pages.flatMap(({ topics }) => topics),
    [
      { name: 'a', partitions: 1, replicationFactor: 2, ...counts, underReplicated: 1, configs: [] },
      {
        name: 'b',
        partitions: 3,
        replicationFactor: 2,
        ...counts,
        configs: [{ name: 'retention.ms', value: '5' }],
      },
      { name: 'c', partitions: 2, replicationFactor: 2, ...counts },
    ],
  )
})

t.test('brokers and their replicas are counted', async (t) => {
  const cluster = exampleCluster()
  t.match(cluster.run('describeCluster', {}), { clusterId: 'here', topics: 3, partitions: 6, leaderless: 0 })
  const { underReplicated, brokers, next } = cluster.run('countReplicas') as Page & {
    underReplicated: number
    brokers: { brokerId: number }[]
  }
  t.strictSame([underReplicated, next], [1, null])
  t.strictSame(
    brokers.toSorted((a, b) => a.brokerId - b.brokerId),
    [
      { brokerId: 1, replicas: 5, inSync: 4 },
      { brokerId: 2, replicas: 4, inSync: 4 },
      { brokerId: 3, replicas: 3, inSync: 3 },
    ],
  )
})
