import { setTimeout as sleep } from 'node:timers/promises'
import t from 'tap'
import { openCluster } from './cluster.ts'

t.test(
  'the service keeps its documents through elections, restarts and a move',
  { timeout: 240_000 },
  async (t) => {
    await using stack = new AsyncDisposableStack()
    const cluster = await openCluster(t.testdir(), [1], stack)
    await cluster.run('client', 'put', 'books', 'moby-dick', 'Call me Ishmael.')
    const changes = async () => {
      for (let count = 0; count < 3; count++) await cluster.elect().then(() => sleep(200))
      const { leader } = cluster.partition()
      t.equal(await cluster.stop(leader, 'SIGTERM'), 0)
      await cluster.start(leader)
      await cluster.healed()
      t.equal(cluster.wholeCopies(), 0)
      await cluster.start(14)
      await cluster.run('admin', 'move', 'books', '0', '14', '12', '13')
      await cluster.healed()
    }
    t.ok((await cluster.underWrites(changes, { callers: 2, pauseMs: 20 })).writes > 0)
    t.strictSame(await cluster.lost(), [])
    t.equal(await cluster.run('client', 'get', 'books', 'moby-dick'), 'Call me Ishmael.\n')
  },
)

t.test('the client finds its documents after the topic has grown', { timeout: 240_000 }, async (t) => {
  await using stack = new AsyncDisposableStack()
  const { run, store, client } = await openCluster(t.testdir(), [1], stack)
  // Its checksum is odd.
  await run('client', 'put', 'books', 'a', 'text')
  const assignments = [{ brokerIds: [11, 12, 13] }]
  await store.execute.createPartitions({ topics: [{ name: 'books', count: 2, assignments }] })
  await client.read({ topicName: 'books', partitionId: 1 }, { id: 'a' })
  t.equal(await run('client', 'get', 'books', 'a'), 'text\n')
  await t.rejects(run('client', 'get', 'films', 'a'), /no index named films/)
})
