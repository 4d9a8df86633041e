import t from 'tap'
import { ConfigResource } from '../../src/state/configs.ts'
import { EntityType } from '../../src/state/quotas.ts'
import { TestCluster } from '../plane/cluster.ts'

const anyAcl = {
  resourceType: 1,
  resourceName: null,
  patternType: 1,
  principal: null,
  host: null,
  operation: 1,
  permissionType: 1,
}

t.test('reassignments are listed while they are in progress', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1], [2]])
  t.same(cluster.run('listReassignments'), { partitions: [], next: null })
  cluster.reassign('a', 1, [3])
  t.match(cluster.run('listReassignments'), {
    partitions: [{ topic: 'a', partitionId: 1, addingReplicas: [3], removingReplicas: [2] }],
    next: null,
  })
})

t.test('configs are described for several resources, and those that have some are found', async (t) => {
  const cluster = new TestCluster()
  cluster.create('a', [[1]], [{ name: 'retention.ms', value: '5' }])
  cluster.create('b', [[1]])
  const { topic, group } = ConfigResource
  const resources = ['a', 'c'].map((resourceName) => ({ resourceType: topic, resourceName }))
  t.match(cluster.run('readConfigs', { resources, names: ['retention.ms'] }), [
    { resourceName: 'a', configs: [{ value: '5' }] },
    { resourceName: 'c', configs: [], error: 'UNKNOWN_TOPIC_OR_PARTITION' },
  ])
  t.same(cluster.run('listConfigured', { resourceType: topic }), { names: ['a'], next: null })
  t.same(cluster.run('listConfigured', { resourceType: group }), { names: [], next: null })
})

t.test('entries, credentials and quotas are listed, page by page, without secrets', async (t) => {
  const cluster = new TestCluster()
  const acl = {
    resourceType: 2,
    patternType: 3,
    principal: 'User:a',
    host: '*',
    operation: 3,
    permissionType: 3,
  }
  const creations = Array.from({ length: 6_000 }, (_, i) => ({ ...acl, resourceName: `t${i}` }))
  cluster.run('createAcls', { creations })
  const first = cluster.run('listAcls', { filter: anyAcl }) as { acls: object[]; next: object }
  const rest = cluster.run('listAcls', first.next) as { acls: object[] }
  t.equal(first.acls.length + rest.acls.length, 6_000)
  t.match(rest, { next: null })
  t.match(cluster.run('listAcls', { filter: { ...anyAcl, operation: 99 } }), { code: 'INVALID_REQUEST' })

  cluster.run('updateFeatures', { featureUpdates: [{ feature: 'metadata.version', maxVersionLevel: 27 }] })
  const secret = new Uint8Array(8)
  const alice = { name: 'alice', mechanism: 1, iterations: 4_096, salt: secret, saltedPassword: secret }
  cluster.run('alterUserScramCredentials', { upsertions: [alice] })
  t.same(cluster.run('listCredentials'), {
    credentials: [{ name: 'alice', mechanism: 1, iterations: 4_096 }],
    next: null,
  })

  const entries = Array.from({ length: 3_000 }, (_, i) => ({
    entity: [{ entityType: EntityType.user, entityName: `user ${i}` }],
    ops: [
      { key: 'producer_byte_rate', value: 1 },
      { key: 'consumer_byte_rate', value: 2 },
    ],
  }))
  cluster.run('alterClientQuotas', { entries })
  let found = 0
  for (let next: object | null = {}; next !== null;) {
    const page = cluster.run('listQuotas', next) as { quotas: { values: object }[]; next: object | null }
    t.ok(page.quotas.every(({ values }) => Object.keys(values).length === 2))
    found += page.quotas.length
    next = page.next
  }
  t.equal(found, 3_000)
})

t.test('features and ids of producers are described', async (t) => {
  const cluster = new TestCluster()
  const features = cluster.run('describeFeatures') as { name: string }[]
  t.match(
    features.find(({ name }) => name === 'eligible.leader.replicas.version'),
    { level: 1, min: 0, max: 1 },
  )
  t.match(cluster.run('describeProducerIds'), { nextProducerId: 0 })
})
