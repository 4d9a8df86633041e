import t from 'tap'
import { TestCluster } from '../plane/cluster.ts'

t.test('a caller over its quota gets a throttle time, and does not delay others', async (t) => {
  const cluster = new TestCluster()
  const ops = [{ key: 'controller_mutation_rate', value: 2 }]
  cluster.run('alterClientQuotas', { entries: [{ entity: [{ entityType: 'user', entityName: null }], ops }] })
  const create = (principal: string | undefined, name: string) => {
    cluster.principal = principal
    return cluster.run('createTopics', { topics: [{ name, numPartitions: 30 }] })
  }
  const waits = (throttleTimeMs: number) => ({
    topics: [{ error: 'THROTTLING_QUOTA_EXCEEDED', throttleTimeMs }],
  })
  create('User:alice', 'more-than-was-saved')
  t.has(create('User:alice', 'at-once'), waits(4_000))
  create('User:bob', 'of-another')
  for (const name of ['own-1', 'own-2']) create(undefined, name)
  cluster.upMs += 3_000
  t.has(create('User:alice', 'too-early'), waits(1_000))
  cluster.upMs += 1_000
  create('User:alice', 'in-time')
  t.same(
    Array.from(cluster.image.topics.by('name'), ({ name }) => name),
    ['in-time', 'more-than-was-saved', 'of-another', 'own-1', 'own-2'],
  )
})
