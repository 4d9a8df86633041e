import t from 'tap'
import { ConsumerHarness } from './consumer-harness.ts'

const sessionMs = 45_000

/** In epoch 2, `a` owns t0 and `b` owns t1. `a` is static, and has owned t0 since epoch 1. */
function pair(): ConsumerHarness {
  const group = new ConsumerHarness()
  group.beat('a', 0, { instanceId: 'i' })
  group.beat('b', 0)
  group.beat('a', 1, group.owning(0))
  group.beat('b', 2)
  return group
}

const expire = (group: ConsumerHarness) => group.feed({ type: 'expire', topicExists: () => true })

t.test(
  'a partition moves only after its owner has reported it revoked, also across a failover',
  async (t) => {
    const group = new ConsumerHarness()
    t.equal(group.beat('a', 0), '1 [t0 t1]')
    t.equal(group.beat('b', 0), '2 []')
    t.equal(group.beat('a', 1), '1 [t0]')
    group.compact()
    group.failOver()
    t.equal(group.beat('a', 1), '1', 'null means that it still owns both')
    t.equal(group.beat('a', 1, group.owning(0, 1)), '1')
    t.equal(group.beat('b', 2), '2')
    t.equal(group.beat('a', 1, group.owning(0)), '2')
    t.equal(group.beat('b', 2), '2 [t1]')
    t.equal(group.describe(), 'Stable a b')
  },
)

t.test('members that leave together cause one assignment', async (t) => {
  const group = pair()
  for (const name of ['c', 'd', 'e']) group.beat(name, 0)
  t.equal(group.beat('c', 3), '5')
  group.beat('a', -1)
  group.advance(499)
  group.beat('b', -1)
  t.equal(group.beat('c', 5), '5')
  group.advance(1)
  t.match(group.beat('c', 5), /^7 \[t\d]$/)
})

t.test('steady heartbeats write nothing, even after a failover or a change of other topics', async (t) => {
  const group = pair()
  const { length } = group.log
  t.equal(group.beat('a', 2), '2')
  group.failOver()
  group.cluster.set('other', 1)
  const full = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: ['t', 't'], ...group.owning(1) }
  t.equal(group.beat('b', 2, full), '2 [t1]')
  t.equal(group.log.length, length)
})

t.test('a topic that is created, expanded, replaced or deleted causes a new assignment', async (t) => {
  const group = new ConsumerHarness()
  t.equal(group.beat('a', 0, { subscribedTopicNames: ['u'] }), '1 []')
  group.cluster.set('u', 1)
  t.equal(group.beat('a', 1), '2 [u0]')
  group.cluster.set('u', 2)
  t.equal(group.beat('a', 2), '3 [u0 u1]')
  group.cluster.set('u', 0)
  group.cluster.set('u', 2)
  group.failOver()
  t.equal(group.beat('a', 3), '3 []')
  t.equal(group.beat('a', 3, { topicPartitions: [] }), '4 [u0 u1]')
  group.cluster.set('u', 0)
  t.equal(group.beat('a', 4), '4 []')
})

t.test('a regular expression is matched once for its members, and again when topics change', async (t) => {
  const group = new ConsumerHarness()
  const subscription = { subscribedTopicNames: null, subscribedTopicRegex: 'u.*' }
  t.equal(group.beat('a', 0, subscription), '1 []')
  t.equal(group.beat('b', 0, subscription), '2 []')
  t.equal(group.searches, 1)
  group.cluster.set('ux', 2)
  t.match([group.beat('a', 1), group.beat('b', 2)], [/^3 \[ux.]$/, /^3 \[ux.]$/])
  t.equal(group.searches, 2)
  t.equal(
    group.beat('a', 3, { subscribedTopicRegex: '', subscribedTopicNames: ['t'], topicPartitions: [] }),
    '4 [t0 t1]',
  )
  for (const memberId of ['a', 'b']) group.beat(memberId, -1)
  group.send('delete', {})
  group.compact()
  t.same(group.log, [], 'a deleted group leaves no record')
})

t.test('listed topics do not wait for a new regular expression, also across a failover', async (t) => {
  const group = new ConsumerHarness()
  group.cluster.set('ux', 1)
  t.equal(group.beat('a', 0, { subscribedTopicRegex: 'u.*' }), '1 [t0 t1]')
  group.failOver()
  t.equal(group.beat('a', 1), '2 [t0 t1 ux0]')
})

t.test('a silent member is removed after the session timeout, which a failover restarts', async (t) => {
  const group = pair()
  group.advance(sessionMs - 1)
  group.failOver()
  group.advance(sessionMs - 1)
  t.equal(group.beat('b', 2), '2')
  group.advance(1)
  t.equal(group.describe(), 'Assigning b')
  t.equal(group.beat('b', 2), '3 [t0 t1]')
  t.equal(group.beat('a', 2), 'UNKNOWN_MEMBER_ID')
})

t.test('a member that does not revoke is removed after its rebalance timeout', async (t) => {
  for (const failsOver of [false, true]) {
    const group = new ConsumerHarness()
    group.beat('a', 0, { rebalanceTimeoutMs: 1_000 })
    group.beat('b', 0)
    group.beat('a', 1)
    if (failsOver) group.failOver()
    group.advance(999)
    t.equal(group.beat('a', 1, group.owning(0, 1)), '1')
    group.advance(1)
    t.equal(group.beat('b', 2), '3 [t0 t1]')
  }
})

t.test("a group's configs override the broker's times", async (t) => {
  const group = pair()
  group.cluster.configs
    .set('consumer.session.timeout.ms', 60_000)
    .set('consumer.heartbeat.interval.ms', 6_000)
  t.equal(group.request('a', 2).heartbeatIntervalMs, 6_000)
  group.failOver()
  group.advance(59_999)
  t.equal(group.describe(), 'Stable a b')
  group.advance(1)
  t.equal(group.describe(), 'Empty')
})

t.test(
  'a stopped static member keeps its partitions for its successor, until its session expires',
  async (t) => {
    const group = pair()
    t.equal(group.beat('a', -2, { instanceId: 'i' }), '-2')
    group.failOver()
    t.equal(group.beat('b', 2), '2')
    t.equal(group.beat('a', 2), 'FENCED_MEMBER_EPOCH')
    t.equal(group.beat('c', 0, { instanceId: 'i' }), '2 [t0]')
    t.equal(group.beat('c', 0, { instanceId: 'i' }), '2 [t0]', 'the join can be retried')
    group.failOver()
    t.equal(group.describe(), 'Stable b c')
    group.beat('c', -2, { instanceId: 'i' })
    group.advance(sessionMs - 1)
    group.beat('b', 2)
    group.advance(1)
    t.equal(group.beat('b', 2), '3 [t0 t1]')
  },
)

t.test('an older epoch commits only partitions that the member has owned ever since', async (t) => {
  const group = pair()
  group.beat('b', -1)
  t.equal(group.beat('a', 2), '3 [t0 t1]')
  group.failOver()
  const commit = (generationId: number, partition: number) => {
    const offsets = [
      { topic: 't', ...group.cluster.topic('t')!, partition, offset: 1, leaderEpoch: -1, metadata: '' },
    ]
    return group.send('commit', { memberId: 'a', groupInstanceId: null, generationId, offsets }).status
  }
  t.same([commit(1, 0), commit(3, 1)], ['NONE', 'NONE'])
  t.same([commit(2, 1), commit(4, 0), commit(0, 0)], Array(3).fill('STALE_MEMBER_EPOCH'))
})

t.test(
  'offsets are retained while the group subscribes, and for the retention time after it is empty',
  async (t) => {
    const group = new ConsumerHarness({ offsetsRetentionMs: 1_000 })
    group.beat('a', 0)
    for (const topic of ['t', 'u']) group.commit('a', 1, 5, topic)
    group.advance(1_000)
    expire(group)
    t.equal(group.offsets(), 't=5')
    group.beat('a', -1)
    group.failOver()
    group.advance(999)
    expire(group)
    t.equal(group.offsets(), 't=5')
    group.advance(1)
    expire(group)
    group.failOver()
    t.equal(group.describe(), 'GROUP_ID_NOT_FOUND')
  },
)

t.test('a change of protocol survives compaction, and a refused member causes none', async (t) => {
  const group = new ConsumerHarness()
  const typeAfterFailover = () => {
    group.compact()
    group.failOver()
    return `${group.send('list', {}).response[0]!.groupType} ${group.offsets()}`
  }
  group.beat('a', 0)
  group.commit('a', 1, 5)
  group.beat('a', -1)
  t.equal(group.join('x', { sessionTimeoutMs: 1 }).status, 'INVALID_SESSION_TIMEOUT')
  t.equal(typeAfterFailover(), 'consumer t=5')
  group.join('x')
  t.equal(typeAfterFailover(), 'classic t=5')
  group.cluster.set('huge', 100_001)
  t.equal(group.beat('a', 0, { subscribedTopicNames: ['huge'] }), 'GROUP_MAX_SIZE_REACHED')
  t.equal(typeAfterFailover(), 'classic t=5')
  group.beat('a', 0)
  t.equal(typeAfterFailover(), 'consumer t=5')
})

t.test('a heartbeat that would exceed a limit changes nothing', async (t) => {
  const group = new ConsumerHarness({ groupConsumerMaxSize: 2 })
  const names = (prefix: string) => Array.from({ length: 10_001 }, (_, index) => prefix + index)
  group.beat('a', 0, { subscribedTopicNames: names('a') })
  group.beat('b', 0)
  const { length } = group.log
  t.equal(group.beat('c', 0), 'GROUP_MAX_SIZE_REACHED')
  t.equal(group.beat('b', 2, { subscribedTopicNames: names('b') }), 'GROUP_MAX_SIZE_REACHED')
  t.equal(group.log.length, length)
  t.equal(group.beat('a', 1, { subscribedTopicNames: names('b') }), '3', 'its old topics no longer count')
})

t.test('members that join a large group together share an assignment', async (t) => {
  const group = new ConsumerHarness()
  group.cluster.set('t', 2_000)
  const epochs = ['a', 'b', 'c'].map((memberId) => group.request(memberId, 0).memberEpoch)
  t.same(epochs, [1, 1, 1])
  group.beat('c', -1)
  t.equal(group.request('c', 0).memberEpoch, 5, 'but a member never returns in its old epoch')
  group.request('d', 0)
  group.advance(10)
  t.equal(group.request('d', 5).memberEpoch, 6)
})

t.test('a group has fewer partitions if the brokers can replicate only small batches', async (t) => {
  const group = new ConsumerHarness({ maxBatchBytes: 245_760 })
  group.cluster.set('t', 70_000)
  t.equal(group.request('a', 0).status, 'GROUP_MAX_SIZE_REACHED')
  group.cluster.set('t', 2_900)
  t.equal(group.request('a', 0).status, 'NONE')
})
