// Virtual time.
import t from 'tap'
import { unregisterBroker } from '../../src/admin/brokers.ts'
import { openCluster } from './cluster.ts'

t.test('unregistering warns only of a broker that still has replicas', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const assignments = [0, 1].map((partitionIndex) => ({ partitionIndex, brokerIds: [1, 2] }))
  await cluster.execute.createTopics({ topics: [{ name: 'orders', assignments }] })
  const warnings: string[] = []
  const unregister = (id: number) => unregisterBroker(cluster, id, (warning) => warnings.push(warning))
  t.strictSame(await unregister(3), { brokerId: 3 })
  t.strictSame(await unregister(2), { brokerId: 2 })
  await t.rejects(unregister(2), { code: 'BROKER_ID_NOT_REGISTERED' })
  t.equal(warnings.length, 1)
  t.match(warnings[0], /^broker 2 still has 2 replicas/)
})

t.test('a broker is unregistered although its replicas cannot be counted', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const execute = { ...cluster.execute, countReplicas: () => Promise.reject(new Error('not authorized')) }
  const warnings: string[] = []
  t.same(await unregisterBroker({ ...cluster, execute }, 3, (warning) => warnings.push(warning)), {
    brokerId: 3,
  })
  t.same(warnings, ['cannot tell whether broker 3 still has replicas: not authorized'])
  t.equal((await cluster.execute.describeCluster()).brokers.length, 2)
})
