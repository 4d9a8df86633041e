import t from 'tap'
import { partitionHealth } from '../../src/operations/partitions/health.ts'
import { comparedReplicas, waitingOf } from '../../src/operations/partitions/waiting.ts'
import { logComparison } from '../../src/state/comparison.ts'
import { isrConfirmation } from '../../src/state/isr-confirmation.ts'
import { OfflineDirectory } from '../../src/state/offline-directory.ts'
import { TestCluster } from './cluster.ts'

const minimum = (value: number) => [{ name: 'min.insync.replicas', value: String(value) }]
const identity = (cluster: TestCluster, brokerId: number) => ({
  brokerId,
  brokerEpoch: cluster.image.brokers.get(brokerId)!.brokerEpoch,
})

function assign(cluster: TestCluster, brokerId: number, id: string): void {
  const topics = [{ topicId: cluster.partition('a').topicId, partitions: [{ partitionIndex: 0 }] }]
  cluster.run('assignReplicasToDirectories', {
    ...identity(cluster, brokerId),
    directories: [{ id, topics }],
  })
}

function doubt(cluster: TestCluster, brokerId: number): void {
  const partitions = [{ topicId: cluster.partition('a').topicId, partitionId: 0 }]
  cluster.run('doubtReplicas', { ...identity(cluster, brokerId), partitions })
}

for (const [name, act, isr] of [
  ['is fenced', (cluster) => cluster.beat(1, { wantFence: true }), [1]],
  ['restarts without its data', (cluster) => cluster.register(1, { hasLockedLogDirs: true }), []],
  ['is unregistered', (cluster) => cluster.run('unregisterBroker', { brokerId: 1 }), []],
  ['is damaged', (cluster) => assign(cluster, 1, OfflineDirectory.damaged), []],
] satisfies [string, (cluster: TestCluster) => unknown, number[]][])
  t.test(
    `without ELR, the last member of an ISR ${isr.length > 0 ? 'stays' : 'leaves'} if it ${name}`,
    async (t) => {
      const cluster = new TestCluster({ haveStorage: true, hasEligibleLeaders: false })
      cluster.create('a', [[1, 2]])
      cluster.sync('a', 0, [1])
      cluster.beat(1, { wantFence: true })
      act(cluster)
      t.same(cluster.partition('a').isr, isr)
      t.same(
        comparedReplicas(cluster.image, cluster.partition('a')).includes(2),
        isr.length === 0,
        'the logs are compared once it has left',
      )
    },
  )

t.test('a broker with storage that stops leaves the ISR at once if all others are heard', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2]])
  cluster.beat(1, { wantShutDown: true })
  const { leader, leaderEpoch, isr } = cluster.partition('a')
  t.same({ leader, leaderEpoch, isr }, { leader: 2, leaderEpoch: 1, isr: [2] })
})

t.test('a fenced broker does not keep one that stops in the ISR', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2]])
  cluster.beat(3, { wantFence: true })
  cluster.upMs += 5_000
  cluster.beat(2)
  cluster.beat(1, { wantShutDown: true })
  t.same(cluster.partition('a').isr, [2])
})

t.test(
  'a broker of a release that only reports its logs leaves the ISR when its session expires',
  async (t) => {
    const cluster = new TestCluster()
    const features = [...cluster.image.brokers.get(1)!.features, { ...logComparison, maxSupportedVersion: 1 }]
    for (const id of [1, 2]) {
      cluster.register(id, { hasLockedLogDirs: true, features })
      cluster.beat(id)
    }
    cluster.create('a', [[1, 2]])
    cluster.upMs += 10_000
    cluster.beat(1)
    cluster.run('fenceSilentBrokers')
    t.same(cluster.partition('a').isr, [1])
  },
)

for (const epoch of ['leaderEpoch', 'partitionEpoch'])
  t.test(`an ISR change is refused if its ${epoch} is ahead of the controller`, async (t) => {
    const cluster = new TestCluster()
    cluster.create('a', [[1, 2]])
    const epochs = { leaderEpoch: 0, partitionEpoch: 0, [epoch]: 1 }
    const partitions = [{ partitionIndex: 0, ...epochs, newIsrWithEpochs: [{ brokerId: 1 }] }]
    const topics = [{ topicId: cluster.partition('a').topicId, partitions }]
    t.match(cluster.run('alterPartition', { ...identity(cluster, 1), topics }), {
      topics: [{ partitions: [{ error: 'NOT_CONTROLLER' }] }],
    })
  })

t.test('a leader resigns only at the current epoch, and only to members of the ISR', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2, 3]])
  cluster.sync('a', 0, [1, 3])
  const { topicId, leaderEpoch, partitionEpoch } = cluster.partition('a')
  const resign = (isr: number[], epoch: number, error: string) => {
    const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId }))
    const partitions = [
      { partitionIndex: 0, leaderEpoch, partitionEpoch: epoch, newIsrWithEpochs, resigns: true },
    ]
    t.match(cluster.run('alterPartition', { ...identity(cluster, 1), topics: [{ topicId, partitions }] }), {
      topics: [{ partitions: [{ error }] }],
    })
  }
  resign([3], partitionEpoch - 1, 'INVALID_UPDATE_VERSION')
  for (const isr of [[], [1, 3], [2, 3]]) resign(isr, partitionEpoch, 'INVALID_REQUEST')
  resign([3], partitionEpoch, 'NEW_LEADER_ELECTED')
  t.has(cluster.partition('a'), { leader: 3, leaderEpoch: leaderEpoch + 1, isr: [3] })
})

for (const [least, compared] of [
  [1, [1]],
  [2, [1, 2, 3]],
] as const)
  t.test(
    `with a minimum ISR of ${least}, one replica in doubt needs the logs of ${compared.join(', ')}`,
    async (t) => {
      const cluster = new TestCluster({ haveStorage: true })
      cluster.create('a', [[1, 2, 3]], minimum(least))
      for (const id of [2, 3]) cluster.register(id, { hasLockedLogDirs: true })
      doubt(cluster, 1)
      t.same(comparedReplicas(cluster.image, cluster.partition('a')), compared)
    },
  )

t.test('a comparison waits for a stopped replica in doubt, and includes running ones that lag', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2, 3]])
  cluster.sync('a', 0, [1])
  for (const id of [1, 3]) cluster.beat(id, { wantFence: true })
  doubt(cluster, 1)
  t.same(comparedReplicas(cluster.image, cluster.partition('a')), [1, 2])
})

t.test('the only replica leads again after a crash, without a comparison', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1]])
  cluster.register(1, { hasLockedLogDirs: true })
  cluster.beat(1)
  t.equal(cluster.partition('a').leader, 1)
})

t.test('a leader that reports its replica as damaged is replaced', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2]])
  assign(cluster, 1, OfflineDirectory.damaged)
  t.equal(cluster.partition('a').leader, 2)
})

t.test('without a complete replica or logs to compare, a partition waits for its last leader', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]])
  cluster.sync('a', 0, [1])
  cluster.register(1, { hasLockedLogDirs: true })
  t.same(waitingOf(cluster.image, cluster.partition('a')).brokers, [1])
})

t.test('an unclean election prefers the last leader to a replica that was behind', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [[1, 2]])
  cluster.beat(1, { wantFence: true })
  cluster.register(2, { hasLockedLogDirs: true })
  for (const id of [1, 2]) cluster.beat(id)
  t.equal(cluster.partition('a').leader, -1)
  cluster.run('electLeaders', { election: 'unclean', topicPartitions: null })
  t.equal(cluster.partition('a').leader, 2)
})

t.test('the status counts the partitions that have a leader and too small an ISR', async (t) => {
  const cluster = new TestCluster()
  cluster.create(
    'a',
    [
      [1, 2],
      [1, 2],
      [1, 3],
      [2, 3],
    ],
    minimum(2),
  )
  for (const id of [2, 3]) cluster.beat(id, { wantFence: true })
  const check = partitionHealth()
  const at = (nowMs: number) => check({ image: cluster.image, nowMs, term: 0, isLeader: true })
  t.equal(at(60_000).gauges.find(({ name }) => name === 'controller_under_min_isr_partitions')?.value, 3)
  t.same(at(79_999).troubles.filter(Boolean), [], 'a restart may take this long')
  t.match(at(80_000).troubles, [{ message: /a-3 has no leader/ }, { message: /a-0, like 2 more, has fewer/ }])
})

t.test("a partition with an application's data waits for its stopped last leader", async (t) => {
  const cluster = new TestCluster()
  const features = [...cluster.image.brokers.get(1)!.features, isrConfirmation]
  const restart = () => cluster.register(1, { hasLockedLogDirs: true, features, logDirs: ['directory 1'] })
  restart()
  cluster.beat(1)
  cluster.create('a', [[1, 2]])
  cluster.sync('a', 0, [1])
  restart()
  t.same(waitingOf(cluster.image, cluster.partition('a')).brokers, [1])
})

t.test('a partition whose only replica is empty waits for that broker', async (t) => {
  const cluster = new TestCluster()
  const features = [...cluster.image.brokers.get(1)!.features, isrConfirmation]
  cluster.create('a', [[1]])
  cluster.upMs += 10_000
  cluster.register(1, { features, logDirs: ['new'] })
  t.same(waitingOf(cluster.image, cluster.partition('a')).brokers, [1])
})

t.test('a leader that confirms an unchanged ISR invalidates its earlier requests', async (t) => {
  const cluster = new TestCluster()
  const features = [...cluster.image.brokers.get(1)!.features, isrConfirmation]
  cluster.register(1, { hasLockedLogDirs: true, features })
  cluster.beat(1)
  cluster.create('a', [[1, 2]])
  const { topicId, leaderEpoch, partitionEpoch } = cluster.partition('a')
  cluster.sync('a', 0, [1, 2])
  const partitions = [{ partitionIndex: 0, leaderEpoch, partitionEpoch, newIsrWithEpochs: [{ brokerId: 1 }] }]
  t.match(cluster.run('alterPartition', { ...identity(cluster, 1), topics: [{ topicId, partitions }] }), {
    topics: [{ partitions: [{ error: 'INVALID_UPDATE_VERSION' }] }],
  })
})

t.test('a replica stops counting as empty when its volume is mounted again', async (t) => {
  const cluster = new TestCluster()
  const features = [...cluster.image.brokers.get(2)!.features, isrConfirmation]
  const restartOn = (directory: string): number => {
    cluster.upMs += 10_000
    cluster.register(2, { features, logDirs: [directory] })
    cluster.beat(2)
    return cluster.image.emptyReplicas.size
  }
  restartOn('volume')
  cluster.create('a', [[1, 2]])
  t.same([restartOn('mount point'), restartOn('volume')], [1, 0])
})

t.test('each periodic unclean election covers all partitions of the topics that allow it', async (t) => {
  const cluster = new TestCluster({ partitionsInTurn: 1 })
  cluster.create('a', [[1, 2, 3]])
  cluster.sync('a', 0, [1])
  const leaderWith = (value: string): number => {
    const configs = [{ name: 'unclean.leader.election.enable', value }]
    cluster.run('legacyAlterConfigs', { resources: [{ resourceType: 2, resourceName: 'a', configs }] })
    cluster.run('electUncleanLeaders')
    return cluster.partition('a').leader
  }
  cluster.beat(1, { wantFence: true })
  t.same([leaderWith('false'), leaderWith('true'), leaderWith('false')], [-1, 2, 2])
  cluster.beat(2, { wantFence: true })
  t.equal(leaderWith('true'), 3)
})

t.test(
  'a leader of an unclean election gains no follower and ends no move until it has recovered',
  async (t) => {
    const cluster = new TestCluster()
    cluster.create('a', [[1]])
    cluster.reassign('a', 0, [2])
    cluster.beat(1, { wantFence: true })
    cluster.run('electLeaders', { election: 'unclean', topicPartitions: null })
    cluster.beat(1)
    const { topicId, leaderEpoch, partitionEpoch, replicas } = cluster.partition('a')
    t.same(replicas, [2, 1])
    const whileRecovering = (isr: readonly number[]): unknown => {
      const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId }))
      const partitions = [
        { partitionIndex: 0, leaderEpoch, partitionEpoch, leaderRecoveryState: 1, newIsrWithEpochs },
      ]
      return cluster.run('alterPartition', { ...identity(cluster, 2), topics: [{ topicId, partitions }] })
    }
    t.match(whileRecovering([2, 1]), { topics: [{ partitions: [{ error: 'INVALID_REQUEST' }] }] })
    t.match(whileRecovering([2]), { topics: [{ partitions: [{ isr: [2] }] }] })
    cluster.sync('a', 0, [2])
    t.same(cluster.partition('a').replicas, [2])
  },
)

t.test('a partition waits for its suspended replica, which leads again when it is resumed', async (t) => {
  const cluster = new TestCluster()
  const features = [...cluster.image.brokers.get(1)!.features, isrConfirmation]
  cluster.register(1, { hasLockedLogDirs: true, features })
  cluster.beat(1)
  cluster.create('a', [[1]])
  assign(cluster, 1, OfflineDirectory.suspended)
  t.match(waitingOf(cluster.image, cluster.partition('a')), { brokers: [1], message: /resume it/ })
  assign(cluster, 1, 'directory 1')
  t.equal(cluster.partition('a').leader, 1)
})

t.test('a suspended replica joins the ISR only after it is resumed', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]])
  assign(cluster, 2, OfflineDirectory.suspended)
  t.match(cluster.sync('a', 0, [1, 2]), { topics: [{ partitions: [{ error: 'INELIGIBLE_REPLICA' }] }] })
  assign(cluster, 2, 'directory 2')
  cluster.sync('a', 0, [1, 2])
  t.same(cluster.partition('a').isr, [1, 2])
})

t.test('a partition waits for the disk of a last leader that has restarted on an empty one', async (t) => {
  const cluster = new TestCluster()
  const features = [...cluster.image.brokers.get(1)!.features, isrConfirmation]
  cluster.create('a', [[1, 2]])
  cluster.sync('a', 0, [1])
  cluster.upMs += 10_000
  cluster.register(1, { features, logDirs: ['new'] })
  const { brokers, message } = waitingOf(cluster.image, cluster.partition('a'))
  t.same(brokers, [1])
  t.match(message, /broker 1 has started on another disk; start it on the disk that it last had in sync/)
  t.match(message, /unclean .* keeps only the data of broker 2/)
})

for (const [outcome, act, leader] of [
  ['is not elected while another replica has data', () => undefined, -1],
  [
    'loses an unclean election to a replica with data',
    (cluster) => cluster.run('electLeaders', { election: 'unclean', topicPartitions: null }),
    2,
  ],
  [
    'is elected once the replica with data is unregistered',
    (cluster) => cluster.run('unregisterBroker', { brokerId: 2 }),
    1,
  ],
] satisfies [string, (cluster: TestCluster) => unknown, number][])
  t.test(`a last leader on an empty disk ${outcome}`, async (t) => {
    const cluster = new TestCluster()
    const features = [...cluster.image.brokers.get(1)!.features, isrConfirmation]
    cluster.create('a', [[1, 2]])
    cluster.sync('a', 0, [1])
    cluster.upMs += 10_000
    cluster.register(1, { features, logDirs: ['new'] })
    cluster.beat(1)
    act(cluster)
    t.equal(cluster.partition('a').leader, leader)
  })
