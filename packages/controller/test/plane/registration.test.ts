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
