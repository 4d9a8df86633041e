// Where we decide otherwise than Apache Kafka, one test for each row of docs/reference/kafka.md.
import t from 'tap'
import type { DescribedPartition } from '../../src/index.ts'
import { logComparison } from '../../src/state/comparison.ts'
import { isrConfirmation } from '../../src/state/isr-confirmation.ts'
import { OfflineDirectory } from '../../src/state/offline-directory.ts'
import { TestCluster } from './cluster.ts'

t.test('of new topics whose names collide, the first is created', async (t) => {
  const cluster = new TestCluster()
  const topics = ['a.b', 'a_b'].map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }))
  t.match(cluster.run('createTopics', { topics }), {
    topics: [
      { name: 'a.b', error: undefined },
      { name: 'a_b', error: 'INVALID_TOPIC_EXCEPTION' },
    ],
  })
})

t.test('a broker whose last log directory has failed has none', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]])
  cluster.beat(1, { offlineLogDirs: ['directory 1', 'other directory 1'] })
  t.same(cluster.image.brokers.get(1)?.logDirs, [])
})

t.test(
  'a second reassignment continues what the first was adding, and keeps its target replicas',
  async (t) => {
    const cluster = new TestCluster({ brokers: [1, 2, 3, 4] })
    cluster.create('a', [[1, 2]])
    cluster.reassign('a', 0, [3])
    cluster.reassign('a', 0, [3, 4])
    t.match(cluster.partition('a'), { addingReplicas: [3, 4], removingReplicas: [1, 2] })
    cluster.reassign('a', 0, [1, 2, 3, 4])
    t.same(cluster.partition('a').addingReplicas, [3, 4])
    t.same(cluster.partition('a').removingReplicas, [])
  },
)

t.test('a topic that is being moved grows by partitions of the size it is to keep', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1]])
  cluster.reassign('a', 0, [1, 2, 3])
  cluster.run('createPartitions', { topics: [{ name: 'a', count: 2 }] })
  t.equal(cluster.partition('a', 1).replicas.length, 1)
})

const grow = (cluster: TestCluster, name: string, more: object = {}, validateOnly = false) =>
  cluster.run('createPartitions', { topics: [{ name, count: 3, ...more }], validateOnly })
const onFirst = { assignments: [{ brokerIds: [1] }] }

/** Registers a broker with `isCaughtUp`. */
function addShardServer(cluster: TestCluster, id: number): void {
  cluster.register(id)
  cluster.register(id, { features: [...cluster.image.brokers.get(id)!.features, isrConfirmation] })
  cluster.beat(id)
}

t.test("Kafka's internal topics do not grow, not even with assignments", async (t) => {
  const cluster = new TestCluster()
  for (const name of ['__consumer_offsets', '__transaction_state', '__other']) {
    cluster.create(name, [[1], [2]])
    const error = name === '__other' ? undefined : 'INVALID_REQUEST'
    t.match(grow(cluster, name, {}, true), { topics: [{ error }] })
    t.match(grow(cluster, name, onFirst), { topics: [{ error }] })
  }
  t.equal(cluster.image.partitions.size, 7)
})

t.test('a topic with a replica on a shard server grows only with assignments', async (t) => {
  const cluster = new TestCluster()
  addShardServer(cluster, 4)
  cluster.create('shards', [[1], [4]])
  cluster.create('records', [[1], [2]])
  cluster.beat(4, { wantFence: true })
  for (const validateOnly of [true, false])
    t.match(grow(cluster, 'shards', {}, validateOnly), { topics: [{ error: 'INVALID_PARTITIONS' }] })
  t.strictSame(grow(cluster, 'shards', onFirst), { topics: [{ name: 'shards' }] })
  t.strictSame(grow(cluster, 'records'), { topics: [{ name: 'records' }] })
})

t.test('a topic whose brokers are all unregistered does not grow beside a shard server', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[2], [2]])
  cluster.run('unregisterBroker', { brokerId: 2 })
  t.strictSame(grow(cluster, 'a', {}, true), { topics: [{ name: 'a' }] })
  addShardServer(cluster, 4)
  t.match(grow(cluster, 'a'), { topics: [{ error: 'INVALID_PARTITIONS' }] })
})

t.test('a broker that had storage must register with storage, of any level', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  const before = cluster.image.brokers.get(1)!
  const features = before.features.filter(({ name }) => name !== logComparison.name)
  const restart = (...more: object[]) =>
    cluster.register(1, { hasLockedLogDirs: true, features: [...features, ...more] })
  for (const more of [[], [isrConfirmation]]) t.match(restart(...more), { code: 'INVALID_REGISTRATION' })
  t.strictSame(cluster.image.brokers.get(1), before)
  for (const maxSupportedVersion of [1, 2])
    t.match(restart({ ...logComparison, maxSupportedVersion }), { brokerEpoch: Number })
})

const minTwo = [{ name: 'min.insync.replicas', value: '2' }]

t.test('an eligible leader stays eligible when a replica moves to another directory', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]], minTwo)
  cluster.sync('a', 0, [1])
  const { topicId } = cluster.partition('a')
  const topics = [{ topicId, partitions: [{ partitionIndex: 0 }] }]
  const { brokerEpoch } = cluster.image.brokers.get(1)!
  const directories = [{ id: 'directory 1', topics }]
  cluster.run('assignReplicasToDirectories', { brokerId: 1, brokerEpoch, directories })
  t.match(cluster.partition('a'), { directories: ['directory 1', String], eligibleLeaderReplicas: [2] })
})

t.test('a replica that was removed is not eligible to lead when it is added again', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]], minTwo)
  cluster.reassign('a', 0, [1])
  t.same(cluster.partition('a').replicas, [1])
  t.same(cluster.partition('a').eligibleLeaderReplicas, [])
})

t.test('a broker that was told to shut down leads nothing until it restarts', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]])
  cluster.beat(1, { wantShutDown: true })
  for (const brokerId of [2, 3]) cluster.beat(brokerId)
  t.match(cluster.beat(1, { wantShutDown: true }), { shouldShutDown: true })
  t.match(cluster.beat(1), { isFenced: false })
  t.match(cluster.sync('a', 0, [1, 2]), { topics: [{ partitions: [{ error: 'INELIGIBLE_REPLICA' }] }] })
  cluster.beat(1, { wantFence: true })
  cluster.upMs += 10_000
  cluster.register(1)
  cluster.beat(1)
  t.match(cluster.sync('a', 0, [1, 2]), { topics: [{ partitions: [{ isr: [1, 2] }] }] })
})

t.test('more than 10,000 partitions are refused before any is made', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1]])
  t.match(cluster.run('createPartitions', { topics: [{ name: 'a', count: 10_002 }] }), {
    topics: [{ error: 'POLICY_VIOLATION' }],
  })
  const topics = ['b', 'c'].map((name) => ({ name, numPartitions: 6_000, replicationFactor: 1 }))
  t.match(cluster.run('createTopics', { topics }), {
    topics: topics.map(() => ({ error: 'POLICY_VIOLATION' })),
  })
  t.equal(cluster.image.partitions.size, 1)
})

t.test('a broker that is dead is fenced, however often another controller takes over', async (t) => {
  const cluster = new TestCluster()
  cluster.upMs += 4_000
  cluster.run('fenceSilentBrokers')
  t.equal(
    cluster.image.silences.size,
    0,
    'nothing is written about those who are silent between two heartbeats',
  )
  for (let led = 0; led < 20; led += 1) {
    cluster.failOver()
    for (const brokerId of [1, 2]) cluster.beat(brokerId)
    cluster.upMs += 1_125
    cluster.run('fenceSilentBrokers')
  }
  t.match([...cluster.image.brokers], [{ fenced: false }, { fenced: false }, { fenced: true }])
  t.match([...cluster.image.silences], [{ brokerId: 3, silentMs: 9_000 }])
  cluster.beat(3)
  t.equal(cluster.image.silences.size, 0)
})

t.test(
  'a broker that was silent for long and is back may answer a new controller before it is fenced',
  async (t) => {
    const cluster = new TestCluster()
    const isFenced = (brokerId: number): boolean | undefined => cluster.image.brokers.get(brokerId)?.fenced
    cluster.upMs += 8_990
    for (const brokerId of [1, 2]) cluster.beat(brokerId)
    cluster.run('fenceSilentBrokers')
    cluster.failOver()
    cluster.upMs += 1_124
    cluster.run('fenceSilentBrokers')
    t.equal(isFenced(3), false)
    cluster.beat(3)
    cluster.upMs += 1
    cluster.run('fenceSilentBrokers')
    t.equal(isFenced(3), false, 'it has answered')
  },
)

t.test('a process that has locked the log directories of a broker replaces it immediately', async (t) => {
  const cluster = new TestCluster()
  const refused = { code: 'DUPLICATE_BROKER_REGISTRATION' }
  t.match(cluster.register(1), refused)
  t.match(cluster.register(1, { hasLockedLogDirs: true, logDirs: ['new'] }), refused)
  t.match(cluster.register(1, { hasLockedLogDirs: true, logDirs: ['new', 'directory 1'] }), {
    brokerEpoch: Number,
  })
  t.equal(cluster.image.brokers.get(1)?.fenced, true)
})

t.test('the only live broker keeps its partitions when it restarts', async (t) => {
  const cluster = new TestCluster({ brokers: [1] })
  cluster.create('a', [[1]])
  const { partitions, brokers } = cluster.image
  const { brokerEpoch: previousBrokerEpoch } = brokers.get(1)!
  const next = { hasLockedLogDirs: true, previousBrokerEpoch }
  t.match(cluster.register(1, next), { brokerEpoch: Number })
  t.equal(cluster.image.partitions.rows, partitions.rows, 'nothing is written about them')
  t.equal(cluster.image.brokers.get(1)?.fenced, false)
  t.match(cluster.beat(1, { currentMetadataOffset: 0 }), { isFenced: false, isCaughtUp: false })
  cluster.upMs += 8_999
  cluster.run('fenceSilentBrokers')
  t.equal(cluster.partition('a').leader, 1)
  cluster.upMs += 1
  cluster.run('fenceSilentBrokers')
  t.equal(cluster.partition('a').leader, -1, 'as long as that one is heard from')
})

t.test(
  'a broker is fenced with its next process if others could lead, or if something is lost',
  async (t) => {
    for (const [brokers, lost] of [
      [[1, 2], {}],
      [[1], { previousBrokerEpoch: -1 }],
      [[1], { logDirs: ['directory 1'] }],
    ] as const) {
      const cluster = new TestCluster({ brokers })
      cluster.create('a', [[1]])
      const { brokerEpoch: previousBrokerEpoch } = cluster.image.brokers.get(1)!
      cluster.register(1, { hasLockedLogDirs: true, previousBrokerEpoch, ...lost })
      t.match([cluster.image.brokers.get(1)?.fenced, cluster.partition('a').leader], [true, -1])
    }
  },
)

t.test('of several silent brokers, the one that was silent the longest is fenced first', async (t) => {
  const cluster = new TestCluster()
  for (const brokerId of [2, 3, 1]) {
    cluster.upMs += 10
    cluster.beat(brokerId)
  }
  cluster.upMs += 9_000
  cluster.turn('fenceSilentBrokers')
  t.same(
    Array.from(cluster.image.brokers, ({ fenced }) => fenced),
    [false, true, false],
  )
})

t.test('an election for all partitions lists 2,000 and counts the rest', async (t) => {
  const cluster = new TestCluster()
  cluster.create(
    'a',
    Array.from({ length: 2_010 }, () => [1, 2]),
  )
  cluster.beat(1, { wantFence: true })
  const { topics, untold } = cluster.run('electLeaders', {
    election: 'preferred',
    topicPartitions: null,
  }) as {
    readonly topics: readonly { readonly partitions: readonly unknown[] }[]
    readonly untold: number
  }
  t.same([topics[0]?.partitions.length, untold], [2_000, 10])
})

t.test('a broker that was told to shut down is not fenced again when its session ends', async (t) => {
  const cluster = new TestCluster()
  t.match(cluster.beat(1, { wantShutDown: true }), { shouldShutDown: true })
  cluster.upMs += 9_000
  for (const brokerId of [2, 3]) cluster.beat(brokerId)
  const before = cluster.image.brokers
  t.notOk(cluster.turn('fenceSilentBrokers').again)
  t.equal(cluster.image.brokers, before)
})

t.test('a dead broker is fenced even if no controller lasts an eighth of a session', async (t) => {
  const cluster = new TestCluster()
  const fenced = (): boolean[] => Array.from(cluster.image.brokers, (broker) => broker.fenced)
  for (let seconds = 1; seconds <= 11; seconds += 1) {
    t.same(fenced(), [false, false, false])
    cluster.failOver()
    for (const brokerId of [1, 2]) cluster.beat(brokerId)
    cluster.upMs += 1_000
    cluster.run('fenceSilentBrokers')
  }
  t.same(fenced(), [false, false, true])
})

t.test('a quota entity that names two users is refused', async (t) => {
  const entity = ['alice', 'bob'].map((entityName) => ({ entityType: 'user', entityName }))
  const entries = [{ entity, ops: [{ key: 'producer_byte_rate', value: 1 }] }]
  t.match(new TestCluster().run('alterClientQuotas', { entries }), [{ error: 'INVALID_REQUEST' }])
})

t.test('a reassignment does not wait for a stopped replica that it leaves in place', async (t) => {
  const cluster = new TestCluster({ brokers: [1, 2, 3, 4] })
  cluster.create('a', [
    [1, 2, 3],
    [1, 2, 3],
  ])
  cluster.beat(3, { wantShutDown: true })
  cluster.reassign('a', 0, [1, 4, 3])
  t.match(cluster.partition('a'), { addingReplicas: [4], removingReplicas: [2] })
  cluster.sync('a', 0, [1, 2, 4])
  t.hasStrict(cluster.partition('a'), { replicas: [1, 4, 3], isr: [1, 4] })
  t.same(cluster.partition('a').removingReplicas, [])
  cluster.reassign('a', 1, [1, 3])
  t.same(cluster.partition('a', 1).removingReplicas, [2], 'unless the ISR would shrink')
})

function assign(cluster: TestCluster, brokerId: number, id: string): void {
  const { brokerEpoch } = cluster.image.brokers.get(brokerId)!
  const topics = [{ topicId: cluster.partition('a').topicId, partitions: [{ partitionIndex: 0 }] }]
  cluster.run('assignReplicasToDirectories', { brokerId, brokerEpoch, directories: [{ id, topics }] })
}

t.test(
  'a directory assignment records the leader that it removes, and elects none in a missing directory',
  async (t) => {
    const cluster = new TestCluster()
    cluster.create('a', [[1]])
    assign(cluster, 1, 'directory 1')
    const { incarnationId } = cluster.image.brokers.get(1)!
    cluster.register(1, { incarnationId, logDirs: ['other directory 1'] })
    assign(cluster, 1, 'other directory 1')
    t.match(cluster.partition('a'), { leader: -1, lastKnownElr: [1] })
    assign(cluster, 1, 'missing')
    t.equal(cluster.partition('a').leader, -1)
  },
)

t.test('the result for a refused quota entity repeats that of the request', async (t) => {
  const entity = ['a', 'b'].map((entityName) => ({ entityType: 'user', entityName }))
  const result = new TestCluster().run('alterClientQuotas', { entries: [{ entity, ops: [] }] })
  t.match(result, [{ entity, error: 'INVALID_REQUEST' }])
})

/** Brokers 1, 2 and 3 with storage, whose sessions have expired. */
function afterPowerCut(): TestCluster {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2, 3]])
  cluster.upMs += 10_000
  cluster.run('fenceSilentBrokers')
  return cluster
}

const waitingIn = (cluster: TestCluster) =>
  (cluster.run('describePartitions') as { partitions: DescribedPartition[] }).partitions[0]!.waiting

t.test('brokers with storage that are fenced together all become eligible', async (t) => {
  const cluster = afterPowerCut()
  t.same(cluster.partition('a').eligibleLeaderReplicas, [1, 2, 3])
  t.match(waitingIn(cluster), { brokers: [1, 2, 3], message: /start one of them/ })
  cluster.beat(2)
  t.same([cluster.partition('a').leader, waitingIn(cluster)], [2, undefined])
})

t.test('a fenced broker leaves the ISR at once if the leader would not remove it', async (t) => {
  const cluster = new TestCluster({ brokers: [2, 3], haveStorage: true })
  const { features } = cluster.image.brokers.get(2)!
  cluster.register(1, {
    features: [
      ...features.filter(({ name }) => name !== logComparison.name),
      { ...logComparison, maxSupportedVersion: 1 },
    ],
  })
  cluster.beat(1)
  cluster.create('a', [
    [1, 2],
    [3, 2],
  ])
  cluster.register(2, {
    hasLockedLogDirs: true,
    previousBrokerEpoch: cluster.image.brokers.get(2)!.brokerEpoch,
  })
  t.same([cluster.partition('a', 0).isr, cluster.partition('a', 1).isr], [[1], [3, 2]])
})

t.test('a replica in doubt is not elected, even if its broker reports it as online', async (t) => {
  const cluster = afterPowerCut()
  const { topicId } = cluster.partition('a')
  const broker = { brokerId: 2, brokerEpoch: cluster.image.brokers.get(2)!.brokerEpoch }
  cluster.run('doubtReplicas', { ...broker, partitions: [{ topicId, partitionId: 0 }] })
  assign(cluster, 2, 'directory 2')
  cluster.beat(2)
  t.same([cluster.partition('a').leader, waitingIn(cluster)?.brokers], [-1, [1, 3]])
})

t.test('a repaired replica with a discarded write is not elected after a late report', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2]])
  assign(cluster, 2, OfflineDirectory.damaged)
  cluster.sync('a', 0, [1, 2])
  const { topicId, isr } = cluster.partition('a')
  t.ok(isr.includes(2), 'the new copy has joined the ISR')
  const broker = { brokerId: 2, brokerEpoch: cluster.image.brokers.get(2)!.brokerEpoch }
  cluster.run('doubtReplicas', { ...broker, partitions: [{ topicId, partitionId: 0 }] })
  assign(cluster, 2, 'directory 2')
  cluster.beat(1, { wantFence: true })
  t.equal(cluster.partition('a').leader, -1)
})

t.test('a delayed request does not add a damaged replica with a discarded write to the ISR', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2]])
  assign(cluster, 2, OfflineDirectory.damaged)
  const { topicId, leaderEpoch, partitionEpoch } = cluster.partition('a')
  const broker = (brokerId: number) => ({
    brokerId,
    brokerEpoch: cluster.image.brokers.get(brokerId)!.brokerEpoch,
  })
  cluster.run('doubtReplicas', { ...broker(2), partitions: [{ topicId, partitionId: 0 }] })
  const partitions = [
    { partitionIndex: 0, leaderEpoch, partitionEpoch, newIsrWithEpochs: [1, 2].map(broker) },
  ]
  cluster.run('alterPartition', { ...broker(1), topics: [{ topicId, partitions }] })
  t.same(cluster.partition('a').isr, [1])
})

t.test('an unregistered broker is not eligible, and an unclean election skips epochs', async (t) => {
  const cluster = afterPowerCut()
  for (const brokerId of [1, 2]) cluster.run('unregisterBroker', { brokerId })
  t.same(cluster.partition('a').eligibleLeaderReplicas, [3])
  cluster.register(3, { hasLockedLogDirs: true })
  cluster.beat(3)
  const { leader, leaderEpoch } = cluster.partition('a')
  t.equal(leader, -1, 'the logs are compared first')
  cluster.run('electLeaders', { election: 'unclean', topicPartitions: null })
  t.match(cluster.partition('a'), { leader: 3, leaderEpoch: leaderEpoch + 1_001 })
})

t.test('a broker with storage that stops stays in the ISR while another is silent', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2]])
  cluster.upMs += 5_000
  cluster.beat(2)
  cluster.beat(2, { wantFence: true })
  t.same(cluster.partition('a').isr, [1, 2], 'the leader may be dead, so broker 2 must remain electable')
})
