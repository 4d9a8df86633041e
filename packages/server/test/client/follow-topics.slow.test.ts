// Virtual time.
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { freeAddress } from '@quorate/base/testing'
import { controller, followTopics } from '@quorate/controller'
import { connectStore, StoreError } from '@quorate/store'
import { eventually, SharedLink, startProxy } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { splitAddress } from '../../src/config/address.ts'
import { openNode } from '../../src/node/open-node.ts'
import { addBrokers, FollowedTopics, topicCommands, topicsIn } from './followed-topics.ts'

/** Controllers on TCP, without security, and a client. */
async function openCluster(t: Test, ids: readonly number[] = [1]) {
  const root = t.testdir()
  const controllers: Record<number, string> = {}
  for (const id of ids) controllers[id] = await freeAddress()
  const options = { clusterId: 'shop', controllers, sessionTimeoutMs: 3_600_000 }
  const nodes = await Promise.all(
    ids.map((id) =>
      openNode({
        ...options,
        id,
        path: join(root, `${id}`),
        roles: ['controller'],
      }),
    ),
  )
  await Promise.all(nodes.map((node) => node.ready()))
  const { store } = nodes.at(-1)!
  await addBrokers(store)
  const client = connectStore(controller, { peers: controllers })
  return {
    nodes,
    store,
    client,
    ...topicCommands(store),
    async [Symbol.asyncDispose]() {
      await client.close()
      await Promise.all(nodes.map((node) => node.close()))
    },
  }
}

t.test('a client follows a name through creation, growth, deletion and a new id', async (t) => {
  await using cluster = await openCluster(t)
  const { client, store, create, grow, remove } = cluster
  const names = ['orders', 'refunds']
  const orders = await create('orders')
  await create('other')
  const followed = new FollowedTopics(client, [...names, 'orders'])
  const expectNext = async (reset: boolean, topics: object[], partitions: string[]): Promise<void> => {
    const change = await followed.next()
    const keys = change.partitions.map(({ topic, partitionId }) => `${topic}-${partitionId}`)
    t.strictSame({ ...change, partitions: keys }, { offset: store.offset, reset, topics, partitions })
    t.strictSame(followed.topics, topicsIn(store.image, names))
  }
  const missing = { name: 'refunds', topicId: undefined }
  await expectNext(true, [{ name: 'orders', topicId: orders }, missing], ['orders-0', 'orders-1'])

  const created = await create('refunds', 1)
  await expectNext(false, [{ name: 'refunds', topicId: created }], ['refunds-0'])

  await grow('other', 3)
  await grow('refunds', 2)
  await expectNext(false, [], ['refunds-1'])

  await remove('refunds')
  await expectNext(false, [missing], [])

  await remove('orders')
  const again = await create('orders', 1)
  await expectNext(false, [{ name: 'orders', topicId: again }], ['orders-0'])
})

t.test('a topic that is adopted with its old id and fewer partitions replaces the old one', async (t) => {
  await using cluster = await openCluster(t)
  const { client, store, create, remove } = cluster
  const topicId = await create('orders', 3)
  const followed = new FollowedTopics(client, ['orders'])
  t.equal((await followed.next()).partitions.length, 3)
  await remove('orders')
  const assignments = [{ partitionIndex: 0, brokerIds: [11] }]
  await store.execute.adoptTopic({ topicId, name: 'orders', assignments })
  while (followed.offset < store.offset) await followed.next()
  t.equal(followed.topics['orders']?.partitions.length, 1)
  t.strictSame(followed.topics, topicsIn(store.image, ['orders']))
})

t.test('every change is a state that the cluster has had, also across a failover', async (t) => {
  await using cluster = await openCluster(t, [1, 2, 3])
  const { client, nodes, store, create, grow, moveLeader, remove } = cluster
  const names = ['a', 'b', 'c']
  const states = [{ offset: 0, topics: {} }]
  const write = async (command: Promise<unknown>): Promise<void> => {
    await command
    states.push({ offset: store.offset, topics: topicsIn(store.image, names) })
  }
  await eventually('node 1 leads', async () => (await store.members.transferLeadership(1)) === 1)
  const followed = new FollowedTopics(client, names)
  await followed.next()

  const seen: typeof states = []
  const reading = (async () => {
    while (followed.topics['c']?.partitions.length !== 9) {
      await followed.next()
      seen.push(structuredClone({ offset: followed.offset, topics: followed.topics }))
    }
  })()
  for (let round = 0; round < 10; round += 1) {
    // The client is connected to this node, which is the active controller.
    if (round === 5) await nodes[0]!.close({ controlled: false })
    for (const name of names) await write(create(name))
    await write(grow('b', 4))
    for (const name of names) await write(remove(name))
  }
  await write(create('a'))
  await write(create('c', 9))
  await reading

  t.ok(seen.length > 5, `the client saw ${seen.length} states`)
  const stateAt = (offset: number) => states.findLast((state) => state.offset <= offset)!.topics
  t.strictSame(
    seen.filter(({ offset, topics }) => !isDeepStrictEqual(topics, stateAt(offset))),
    [],
  )
  const leader = await moveLeader('a')
  while (followed.topics['a']?.partitions[0]?.leader !== leader) await followed.next()
  t.strictSame(followed.topics, topicsIn(store.image, names))
})

t.test('a leader change costs a client of ten topics under 1 KB, whatever other topics do', async (t) => {
  await using cluster = await openCluster(t)
  const { nodes, store, create, moveLeader } = cluster
  const names = Array.from({ length: 10 }, (_, n) => `topic-${n}`)
  for (const name of names) await create(name, 10)
  await using proxy = await startProxy(splitAddress(nodes[0]!.address))
  const link = new SharedLink(Infinity)
  proxy.link = link
  await using client = connectStore(controller, { peers: [`127.0.0.1:${proxy.port}`] })
  const followed = new FollowedTopics(client, names)
  t.equal((await followed.next()).partitions.length, 100)
  t.ok(link.carriedBytes > 1_000, 'the link carries the changes')

  link.carriedBytes = 0
  await create('other', 5_000)
  await moveLeader('other')
  const leader = await moveLeader('topic-3')
  const { topics, partitions } = await followed.next()
  t.match({ topics, partitions }, { topics: [], partitions: [{ topic: 'topic-3', partitionId: 0, leader }] })
  t.equal(partitions.length, 1)
  t.strictSame(followed.topics, topicsIn(store.image, names))
  t.ok(link.carriedBytes < 1_000, `${link.carriedBytes} bytes`)
})

t.test('a client follows a thousand topics', async (t) => {
  await using cluster = await openCluster(t)
  const { client, store } = cluster
  const names = Array.from({ length: 1_000 }, (_, n) => `${n}`.padStart(249, 'x'))
  await store.execute.createTopics({ topics: names.map((name) => ({ name, replicationFactor: 1 })) })
  const followed = new FollowedTopics(client, names)
  t.equal((await followed.next()).partitions.length, 1_000)
})

t.test('a signal or the closing of the client ends the wait', async (t) => {
  await using cluster = await openCluster(t)
  const stopping = new AbortController()
  const aborted = followTopics(cluster.client, ['orders'], { signal: stopping.signal })
  const closed = followTopics(cluster.client, ['orders'])
  await Promise.all([aborted.next(), closed.next()])
  const first = aborted.next()
  const second = closed.next()
  stopping.abort()
  t.strictSame(await first, { done: true, value: undefined })
  await Promise.all([t.rejects(second, { code: 'STORE_CLOSED' }), cluster.client.close()])
})

t.test('a refusal of partitions is retried once, because the node may have lagged', async (t) => {
  await using cluster = await openCluster(t)
  await cluster.create('orders')
  const refused = new StoreError('STORE_NOT_AUTHORIZED', 'unknown topic id')
  const refusing = (refusals: number): Pick<typeof cluster.client, 'changes'> => ({
    changes(options) {
      if (options.tables.length > 1 && refusals-- > 0) throw refused
      return cluster.client.changes(options)
    },
  })
  t.equal((await new FollowedTopics(refusing(1), ['orders']).next()).partitions.length, 2)
  await t.rejects(new FollowedTopics(refusing(2), ['orders']).next(), refused)
})

t.test('invalid names are refused before a request is sent', async (t) => {
  const client = { changes: () => t.fail('no request') as never }
  const tooMany = Array.from({ length: 1_001 }, (_, n) => `topic-${n}`)
  for (const names of [[], [''], ['orders', 'a b'], tooMany])
    await t.rejects(followTopics(client, names).next(), { code: 'STORE_QUERY_INVALID' })
  for (const names of ['orders', [1], undefined])
    await t.rejects(followTopics(client, names as never).next(), TypeError)
})
