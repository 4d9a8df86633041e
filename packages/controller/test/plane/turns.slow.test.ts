import t from 'tap'
import { TestCluster } from './cluster.ts'

const assignments = (count: number) => Array.from({ length: count }, () => [1, 2, 3])
const topics = ['a', 'b', 'c', 'd']

function cluster() {
  const made = new TestCluster({ partitionsInTurn: 3 })
  for (const name of topics) made.create(name, assignments(3))
  return made
}
type Cluster = ReturnType<typeof cluster>
const led = ({ image }: Cluster, brokerId: number): number => image.partitions.rows.leaderships(brokerId)

t.test('a fenced broker gains no leadership while its partitions are updated in steps', async (t) => {
  const made = cluster()
  const heartbeat = made.heartbeat(1, { wantFence: true })
  t.ok(made.turn('heartbeat', heartbeat).again)
  t.equal(made.image.brokers.get(1)?.fenced, true)
  t.equal(led(made, 1), 9, 'one topic has followed')
  made.create('e', [[1, 2]])
  t.match(made.partition('e'), { isr: [2], leader: 2 })
  made.run('heartbeat', heartbeat)
  t.equal(led(made, 1), 0)
  t.equal(made.image.sweeps.size, 0)
})

t.test('a new leader finishes what the previous one began', async (t) => {
  const made = cluster()
  t.ok(made.turn('unregisterBroker', { brokerId: 1 }).again)
  made.failOver()
  made.run('fenceSilentBrokers')
  t.equal(made.image.brokers.get(1), undefined)
  t.equal(led(made, 1), 0)
  t.equal(made.image.sweeps.size, 0)
})

t.test('a broker that comes back during that finishes it first', async (t) => {
  const made = cluster()
  made.upMs = 9_000
  for (const brokerId of [2, 3]) made.beat(brokerId)
  t.ok(made.turn('fenceSilentBrokers').again)
  t.match(made.beat(1), { isFenced: false })
  t.match(made.partition('d'), { isr: [2, 3], leader: 2 })
  made.run('fenceSilentBrokers')
  t.equal(made.image.brokers.get(1)?.fenced, false)
})

t.test('the check that fences a broker also moves all its leaderships', async (t) => {
  const made = cluster()
  made.upMs = 9_000
  for (const brokerId of [2, 3]) made.beat(brokerId)
  made.run('fenceSilentBrokers')
  t.equal(led(made, 1), 0)
})

t.test('a fenced broker is unregistered without an error if a check runs between the steps', async (t) => {
  const made = cluster()
  made.upMs = 9_000
  for (const brokerId of [2, 3]) made.beat(brokerId)
  made.run('fenceSilentBrokers')
  t.ok(made.turn('unregisterBroker', { brokerId: 1 }).again)
  made.run('fenceSilentBrokers', {}, 2)
  t.equal(made.run('unregisterBroker', { brokerId: 1 }), undefined)
})

t.test('leadership returns to preferred replicas in steps', async (t) => {
  const made = cluster()
  made.beat(1, { wantFence: true })
  made.beat(1)
  for (const name of topics) for (const id of [0, 1, 2]) made.sync(name, id, [1, 2, 3])
  t.equal(led(made, 1), 0)
  t.ok(made.turn('balanceLeaders').again)
  t.equal(led(made, 1), 3)
  made.run('balanceLeaders')
  t.equal(led(made, 1), 12)
  t.equal(made.image.partitions.rows.misled, 0)
})

t.test('partitions whose preferred replica cannot lead do not hold up the others', async (t) => {
  const made = new TestCluster({ partitionsInTurn: 1 })
  made.create('a', [
    [1, 2],
    [1, 2],
    [1, 2],
  ])
  made.beat(1, { wantFence: true })
  made.beat(1)
  made.sync('a', 2, [1, 2])
  made.run('balanceLeaders')
  t.equal(made.partition('a', 2).leader, 1)
})

t.test('topics are created and deleted in steps, each atomically, across leader changes', async (t) => {
  const made = cluster()
  const created = {
    topics: ['e', 'f', 'g'].map((name) => ({ name, numPartitions: 4, replicationFactor: 1 })),
  }
  const { size } = made.image.partitions
  t.ok(made.turn('createTopics', created).again)
  t.equal(made.image.partitions.size, size + 4, 'one topic is there')
  made.failOver()
  const answer = made.run('createTopics', created) as { topics: object[] }
  t.match(answer, { topics: ['e', 'f', 'g'].map((name) => ({ name, topicId: String, error: undefined })) })
  t.equal(made.image.partitions.size, size + 12)
  t.match(made.run('createTopics', created), { topics: [{ error: 'TOPIC_ALREADY_EXISTS' }, {}, {}] })

  const deleted = { topics: ['e', 'none', 'f', 'g'].map((name) => ({ name })) }
  t.ok(made.turn('deleteTopics', deleted).again)
  made.failOver()
  t.match(made.run('deleteTopics', deleted), {
    topics: ['e', 'none', 'f', 'g'].map((name) => ({
      name,
      error: name === 'none' ? 'UNKNOWN_TOPIC_OR_PARTITION' : undefined,
    })),
  })
  t.equal(made.image.partitions.size, size)
  t.equal(made.image.turns.size, 0)
})

t.test('topics grow in steps, within the partition limit of a request', async (t) => {
  const made = cluster()
  const growing = { topics: topics.map((name) => ({ name, count: name === 'c' ? 10_000 : 6 })) }
  t.ok(made.turn('createPartitions', growing).again)
  t.match(made.run('createPartitions', growing), {
    topics: topics.map((name) => ({ name, error: name === 'c' ? 'POLICY_VIOLATION' : undefined })),
  })
  t.equal(made.image.partitions.size, 6 + 6 + 3 + 6)
})

t.test('leaders are elected in steps for all partitions that need one', async (t) => {
  const made = cluster()
  made.beat(1, { wantFence: true })
  const electing = { election: 'preferred', topicPartitions: null }
  const unavailable = { error: 'PREFERRED_LEADER_NOT_AVAILABLE' }
  const all = topics.map(() => ({ partitions: [unavailable, unavailable, unavailable] }))
  t.match(made.run('electLeaders', electing), { topics: all, untold: 0 })
  made.beat(1)
  for (const id of [0, 1, 2]) made.sync('b', id, [1, 2, 3])
  t.ok(made.turn('electLeaders', electing).again)
  made.failOver()
  const { topics: elected } = made.run('electLeaders', electing) as { topics: object[] }
  t.equal(elected.length, 4)
  t.equal(made.image.turns.size, 0, 'no progress is left in the metadata')
  t.match(
    elected.find((one) => 'topic' in one && one.topic === 'b'),
    {
      partitions: [0, 1, 2].map((partitionId) => ({ partitionId, error: undefined })),
    },
  )
  t.equal(led(made, 1), 3)
  t.match(
    made.run('electLeaders', {
      election: 'preferred',
      topicPartitions: [{ topic: 'b', partitions: [0, 9] }],
    }),
    {
      topics: [{ partitions: [{ error: 'ELECTION_NOT_NEEDED' }, { error: 'UNKNOWN_TOPIC_OR_PARTITION' }] }],
    },
  )
})

t.test('the steps of two requests can alternate', async (t) => {
  const made = cluster()
  const named = (...names: string[]) => ({
    topics: names.map((name) => ({ name, numPartitions: 4, replicationFactor: 1 })),
  })
  t.ok(made.turn('createTopics', named('e', 'f')).again)
  t.ok(made.turn('createTopics', named('g', 'h'), 2).again)
  const created = { topics: [{ error: undefined }, { error: undefined }] }
  t.match(made.run('createTopics', named('e', 'f')), created)
  t.match(made.run('createTopics', named('g', 'h'), 2), created)
})

t.test('partitions are reassigned in steps', async (t) => {
  const made = cluster()
  const partitions = [0, 1, 2].map((partitionIndex) => ({ partitionIndex, replicas: [3, 2, 1] }))
  made.run('alterPartitionReassignments', { topics: topics.map((name) => ({ name, partitions })) })
  t.same(made.partition('d', 2).replicas, [3, 2, 1])
})

t.test('an election for more named partitions than fit in a step has a result for each', async (t) => {
  const made = cluster()
  const topicPartitions = topics.map((topic) => ({ topic, partitions: [0] }))
  t.match(made.run('electLeaders', { election: 'preferred', topicPartitions }), {
    topics: topics.map((topic) => ({ topic, partitions: [{ error: 'ELECTION_NOT_NEEDED' }] })),
  })
})

t.test('ISRs are changed in steps', async (t) => {
  const made = cluster()
  const { brokerEpoch } = made.image.brokers.get(1)!
  const partitions = [
    { partitionIndex: 0, leaderEpoch: 0, partitionEpoch: 0, newIsrWithEpochs: [{ brokerId: 1 }] },
  ]
  const named = topics.map((name) => ({ topicId: made.partition(name).topicId, partitions }))
  t.match(made.run('alterPartition', { brokerId: 1, brokerEpoch, topics: named }), {
    topics: named.map(({ topicId }) => ({ topicId, partitions: [{ partitionEpoch: 1 }] })),
  })
  t.same(made.partition('d').isr, [1])
})

t.test('replicas are assigned to directories in steps', async (t) => {
  const made = cluster()
  const { brokerEpoch } = made.image.brokers.get(1)!
  const named = topics.map((name) => ({
    topicId: made.partition(name).topicId,
    partitions: [{ partitionIndex: 0 }],
  }))
  const directories = [{ id: 'directory 1', topics: named }]
  t.same(made.run('assignReplicasToDirectories', { brokerId: 1, brokerEpoch, directories }), { directories })
  t.equal(made.partition('d').directories[0], 'directory 1')
})

t.test('a broker that asks to be fenced while it is elected in steps keeps no leadership', async (t) => {
  const made = new TestCluster({ partitionsInTurn: 1 })
  made.create('a', [[1], [1], [1]])
  made.beat(1, { wantFence: true })
  t.ok(made.turn('heartbeat', made.heartbeat(1)).again)
  made.beat(1, { wantFence: true })
  t.equal(led(made, 1), 0)
})

t.test('a directory that fails during a long shutdown is recorded before the response', async (t) => {
  const made = cluster()
  for (const _ of [1, 2]) made.turn('heartbeat', made.heartbeat(1, { wantShutDown: true }))
  made.upMs += 3_000
  made.beat(1, { wantShutDown: true, offlineLogDirs: ['directory 1'] })
  t.same(made.image.brokers.get(1)?.logDirs, ['other directory 1'])
})

t.test('each step of a long heartbeat renews the session', async (t) => {
  const made = new TestCluster({ brokers: [1], partitionsInTurn: 1 })
  made.create('a', [[1], [1], [1]])
  made.beat(1, { wantFence: true })
  for (const _ of [1, 2]) {
    t.ok(made.turn('heartbeat', made.heartbeat(1)).again)
    made.upMs += 5_000
  }
  made.run('fenceSilentBrokers')
  t.equal(made.image.brokers.get(1)?.fenced, false)
})

t.test('a broker that is fenced in steps during its shutdown is not told that it is unfenced', async (t) => {
  const made = cluster()
  made.beat(1, { wantShutDown: true })
  for (const id of [2, 3]) made.beat(id)
  for (const _ of [1, 2]) made.turn('heartbeat', made.heartbeat(1, { wantShutDown: true }))
  made.upMs += 3_000
  t.match(made.beat(1, { wantShutDown: true }), { isFenced: true, shouldShutDown: true })
})

t.test('topics count towards the limit of a request', async (t) => {
  const electIn = (length: number): unknown => {
    const topicPartitions = Array.from({ length }, () => ({ topic: 'a', partitions: [] }))
    return cluster().run('electLeaders', { election: 'preferred', topicPartitions })
  }
  t.doesNotThrow(() => electIn(10_000))
  t.throws(() => electIn(10_001), /at most 10000/)
})
