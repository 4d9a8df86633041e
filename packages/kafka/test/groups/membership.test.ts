import t from 'tap'
import { Harness, protocols, rebalanceTimeoutMs, sessionTimeoutMs, stablePair } from './harness.ts'

const textOf = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString()

/** Lets time pass while members send heartbeats. */
function keepAlive(group: Harness, ms: number, generation: number, ...memberIds: string[]): void {
  for (let passed = 0; passed < ms; passed += 1_000) {
    for (const memberId of memberIds) group.heartbeat(memberId, generation)
    group.advance(1_000)
  }
}

t.test(
  'a new member starts a rebalance, which ends when every member has joined and the leader has assigned',
  async (t) => {
    const group = stablePair()
    const c = group.join('c')
    t.equal(group.heartbeat('a-1', 2), 'REBALANCE_IN_PROGRESS')
    const a = group.rejoin('a')
    t.same([a.status, c.status], ['waiting', 'waiting'])
    group.rejoin('b')
    t.has(a.response, { generationId: 3, leader: 'a-1', members: { length: 3 } })
    t.has(c.response, { generationId: 3, leader: 'a-1', memberId: 'c-1', members: { length: 0 } })
    const share = group.sync('c-1', 3)
    t.equal(share.status, 'waiting')
    group.sync('a-1', 3, { 'c-1': 'all' })
    t.equal(textOf(share.response.assignment), 'all')
    t.equal(
      textOf(group.sync('b-1', 3).response.assignment),
      '',
      'a member that the leader left out gets nothing',
    )
    t.same(
      [group.heartbeat('b-1', 3), group.heartbeat('b-1', 2), group.heartbeat('x', 3)],
      ['NONE', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'],
    )
  },
)

t.test('the initial delay gathers members that start together, up to the rebalance timeout', async (t) => {
  const group = new Harness({ groupInitialRebalanceDelayMs: 20_000 })
  const a = group.join('a')
  group.advance(19_000)
  group.join('b')
  group.advance(rebalanceTimeoutMs - 19_001)
  t.equal(a.status, 'waiting')
  group.advance(1)
  t.has(a.response, { generationId: 1, members: { length: 2 } })
})

t.test('a rebalance waits for a member that was given an id, until that id expires', async (t) => {
  const group = stablePair()
  t.has(group.join('c', { version: 4 }), { status: 'MEMBER_ID_REQUIRED', response: { memberId: 'c-1' } })
  t.equal(group.describe(), 'Stable a-1 b-1')
  const a = group.rejoin('a')
  group.rejoin('b')
  t.equal(a.status, 'waiting')
  group.advance(sessionTimeoutMs)
  t.equal(a.status, 'NONE')
  t.equal(group.rejoin('c').status, 'UNKNOWN_MEMBER_ID')
})

t.test(
  'a member is removed when it stops sending heartbeats, does not rejoin, or does not sync',
  async (t) => {
    const silent = stablePair()
    keepAlive(silent, sessionTimeoutMs, 2, 'a-1')
    t.equal(silent.describe(), 'PreparingRebalance a-1')

    const slow = stablePair()
    const c = slow.join('c')
    slow.rejoin('b')
    keepAlive(slow, rebalanceTimeoutMs, 2, 'a-1')
    t.has(c.response, { generationId: 3, leader: 'c-1' })
    t.equal(slow.describe(), 'CompletingRebalance b-1 c-1')

    const share = slow.sync('b-1', 3)
    keepAlive(slow, rebalanceTimeoutMs, 3, 'c-1')
    t.same([share.status, slow.describe()], ['REBALANCE_IN_PROGRESS', 'PreparingRebalance b-1'])
  },
)

t.test(
  'a follower that repeats its JoinGroup causes no rebalance, unless its subscription has changed',
  async (t) => {
    const group = stablePair()
    t.has(group.rejoin('b').response, { generationId: 2, members: { length: 0 } })
    t.equal(group.describe(), 'Stable a-1 b-1')
    // A cooperative member rejoins like this after revoking partitions, and keeps committing meanwhile.
    t.equal(
      group.rejoin('b', { protocols: [{ name: 'range', metadata: Buffer.from('owns less') }] }).status,
      'waiting',
    )
    t.equal(group.commit('a-1', 2, 5), 'NONE')
    t.equal(textOf(group.rejoin('a').response.members![1]!.metadata), 'owns less')
  },
)

t.test('the members vote on a protocol that all of them support', async (t) => {
  const group = new Harness({ groupInitialRebalanceDelayMs: 1 })
  const a = group.join('a', { protocols: protocols('own', 'range', 'sticky') })
  for (const name of ['b', 'c']) group.join(name, { protocols: protocols('sticky', 'range') })
  t.equal(
    group.join('d', { protocols: protocols('own', 'own', 'own') }).status,
    'INCONSISTENT_GROUP_PROTOCOL',
  )
  t.equal(group.join('d', { protocolType: 'connect' }).status, 'INCONSISTENT_GROUP_PROTOCOL')
  group.advance(1)
  t.equal(a.response.protocolName, 'sticky')
})

t.test('a static member restarts without a rebalance, and fences its previous process', async (t) => {
  const group = stablePair({ isStatic: true })
  t.has(group.join('b', { groupInstanceId: 'b', nonce: '2', version: 5 }).response, {
    generationId: 2,
    memberId: 'b-2',
  })
  t.equal(textOf(group.sync('b-2', 2).response.assignment), 'right')
  t.equal(group.heartbeat('b-1', 2, 'b'), 'FENCED_INSTANCE_ID')
  t.has(group.join('a', { groupInstanceId: 'a', nonce: '2', version: 8 }).response, {
    leader: 'a-1',
    members: { length: 0 },
  })
  const restarted = group.join('a', { groupInstanceId: 'a', nonce: '3', version: 9 }).response
  t.has(restarted, { leader: 'a-3', skipAssignment: true, members: { length: 2 } })
  group.failOver()
  t.same([group.heartbeat('a-3', 2, 'a'), group.heartbeat('a-2', 2, 'a')], ['NONE', 'FENCED_INSTANCE_ID'])
})

t.test(
  'a static member keeps its place through a rebalance, until it is removed by its instance id',
  async (t) => {
    const group = stablePair({ isStatic: true })
    const b = group.rejoin('b', { groupInstanceId: 'b', protocols: protocols('range', 'new') })
    keepAlive(group, rebalanceTimeoutMs, 2, 'a-1')
    t.has(b.response, { generationId: 3, leader: 'b-1', members: { length: 2 } })
    const members = ['a', 'nobody'].map((groupInstanceId) => ({ memberId: '', groupInstanceId }))
    t.match(group.send('leave', { members }).response, [undefined, { error: 'UNKNOWN_MEMBER_ID' }])
    t.equal(group.describe(), 'PreparingRebalance b-1')
  },
)

t.test(
  'a new coordinator continues the last completed generation, and expires members that are gone',
  async (t) => {
    const group = stablePair()
    group.join('c')
    group.failOver()
    t.equal(group.describe(), 'Stable a-1 b-1')
    t.equal(textOf(group.sync('b-1', 2).response.assignment), 'right')
    group.advance(sessionTimeoutMs)
    group.failOver()
    t.equal(group.describe(), 'Empty')
    t.equal(group.join('d').response.generationId, 4)
  },
)

t.test('groups have limits', async (t) => {
  const group = stablePair({ settings: { groupMaxSize: 2, maxGroupsPerPartition: 1 } })
  t.equal(group.join('c').status, 'GROUP_MAX_SIZE_REACHED')
  t.equal(group.rejoin('b', { sessionTimeoutMs: 1 }).status, 'INVALID_SESSION_TIMEOUT')
  t.equal(
    group.rejoin('b', { protocols: [{ name: 'range', metadata: Buffer.alloc(4 << 20) }] }).status,
    'GROUP_MAX_SIZE_REACHED',
  )
  t.equal(group.join('c', { groupId: 'another' }).status, 'POLICY_VIOLATION')
  t.equal(group.describe(), 'Stable a-1 b-1')
})

t.test('a group is refused before its record exceeds what the brokers can replicate', async (t) => {
  const group = new Harness({ maxBatchBytes: 245_760 })
  const joining = (bytes: number) => ({ protocols: [{ name: 'range', metadata: Buffer.alloc(bytes) }] })
  t.equal(group.join('a', joining(250_000)).status, 'GROUP_MAX_SIZE_REACHED')
  t.equal(group.join('a', joining(90_000)).status, 'NONE')
  t.equal(group.sync('a-1', 1, { 'a-1': 'x'.repeat(160_000) }).status, 'GROUP_MAX_SIZE_REACHED')
})
