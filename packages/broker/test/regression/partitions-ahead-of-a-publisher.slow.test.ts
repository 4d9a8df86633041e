// Virtual time.
import { openStore } from '@quorate/store'
import { controller } from '@quorate/controller'
import { silentLogger as logger } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import t, { type Test } from 'tap'
import { type DeltaPublisher, openBroker } from '../../src/index.ts'

async function setUp(t: Test, publish: DeltaPublisher['publish']) {
  t.teardown(async () => {
    await broker.close({ controlled: false })
    await store.close()
  })
  const store = await openStore(controller, { path: t.testdir(), logger })
  await store.execute.beginCluster({ clusterId: 'c' })
  const endPoints = [{ name: 'PLAINTEXT', host: 'b1', port: 9092 }]
  const publishers = [{ name: 'shards', publish }]
  const broker = await openBroker({ store, id: 1, endPoints, logDirs: ['directory-1'], publishers, logger })
  await broker.ready()
  const create = (name: string) =>
    store.execute.createTopics({ topics: [{ name, numPartitions: 1, replicationFactor: 1 }] })
  return { create, shown: () => Array.from(broker.partitions, ({ topicName }) => topicName).toSorted() }
}

t.test('broker.partitions lists only what a synchronous publisher has seen', async (t) => {
  const opened: string[] = []
  const { create, shown } = await setUp(
    t,
    ({ leaders }) => void opened.push(...leaders.map(({ topicName }) => topicName)),
  )
  await create('a')
  t.same(shown(), opened)
  await afterOthers()
  t.same([shown(), opened], [['a'], ['a']])
})

t.test('it stays current during a slow call, and does not go back when that ends', async (t) => {
  const slow = Promise.withResolvers<void>()
  const { create, shown } = await setUp(t, ({ leaders }) => (leaders.length > 0 ? slow.promise : undefined))
  await create('a')
  await afterOthers()
  await create('b')
  slow.resolve()
  for (let job = 0; job < 20; job++) {
    t.same(shown(), ['a', 'b'])
    await Promise.resolve()
  }
})
