import t from 'tap'
import { TestCluster } from './cluster.ts'

const supporting = (level: number) => ({
  features: [
    { name: 'metadata.version', minSupportedVersion: 1, maxSupportedVersion: 30 },
    { name: 'eligible.leader.replicas.version', minSupportedVersion: level, maxSupportedVersion: level },
  ],
})

for (const [name, request, code] of [
  ['has no log directory', { logDirs: [] }, 'INVALID_REGISTRATION'],
  ["names another broker's log directory", { logDirs: ['directory 1'] }, 'INVALID_REGISTRATION'],
  ['does not list metadata.version', { features: supporting(1).features.slice(1) }, 'INVALID_REGISTRATION'],
  ['is too old for a feature of the cluster', supporting(0), 'UNSUPPORTED_VERSION'],
  ['is too new for a feature of the cluster', supporting(2), 'UNSUPPORTED_VERSION'],
] as const)
  t.test(`a broker that ${name} is refused`, async (t) => {
    t.match(new TestCluster().register(4, request), { code })
  })

t.test(
  'a broker whose session expires during its shutdown is told to stop only if it asks again',
  async (t) => {
    const cluster = new TestCluster()
    cluster.create('a', [[1, 2]])
    cluster.beat(1, { wantShutDown: true })
    cluster.upMs += 10_000
    cluster.run('fenceSilentBrokers')
    t.match(cluster.beat(1), { shouldShutDown: false })
    t.match(cluster.beat(1, { wantShutDown: true }), { shouldShutDown: true })
  },
)

t.test('only the first hundred directory ids are reserved', async (t) => {
  const register = (id: string) => new TestCluster().register(4, { logDirs: [id] })
  t.match(register('AAAAAAAAAAAAAAAAAAAAYw'), { code: 'INVALID_REGISTRATION' })
  for (const id of ['AAAAAAAAAAAAAAAAAAAAZA', 'BAAAAAAAAAAAAAAAAAAAYw'])
    t.match(register(id), { brokerEpoch: Number })
})

t.test('the missed heartbeats of an unregistered broker are forgotten', async (t) => {
  const cluster = new TestCluster()
  cluster.upMs += 5_000
  cluster.run('fenceSilentBrokers')
  cluster.run('unregisterBroker', { brokerId: 1 })
  cluster.run('fenceSilentBrokers')
  t.same(
    Array.from(cluster.image.silences, ({ brokerId }) => brokerId),
    [2, 3],
  )
})

t.test('a process that has sent no heartbeat does not inherit the session of its predecessor', async (t) => {
  const cluster = new TestCluster()
  cluster.register(1, { hasLockedLogDirs: true })
  t.match(cluster.register(1, { logDirs: ['new'] }), { brokerEpoch: Number })
})

t.test('a broker may shut down once the others have applied the last record of its handover', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1, 2]])
  cluster.beat(1, { wantShutDown: true })
  const lastOffset = cluster.end - 1
  const responseAt = (currentMetadataOffset: number): unknown => {
    for (const id of [2, 3]) cluster.beat(id, { currentMetadataOffset })
    return cluster.beat(1, { wantShutDown: true })
  }
  t.match(responseAt(lastOffset - 1), { shouldShutDown: false })
  t.match(responseAt(lastOffset), { shouldShutDown: true })
})
