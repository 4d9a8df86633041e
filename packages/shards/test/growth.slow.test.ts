// Virtual time.
import t from 'tap'
import { Cluster, shard } from './support/cluster.ts'

t.test('a topic of shards does not grow, and its data can be copied to a larger one', async (t) => {
  const cluster = await Cluster.open(t)
  const { client, controller } = cluster
  const shardOf = async (topicName: string, key: string) => ({
    topicName,
    partitionId: Number(key) % (await client.shardCount(topicName)),
  })
  const keysFoundIn = async (topicName: string, keys: readonly string[]) => {
    const found = []
    for (const key of keys)
      if ((await client.read(await shardOf(topicName, key), null)).includes(key)) found.push(key)
    return found
  }
  const keys = ['0', '1', '2', '3']
  for (const key of keys) await client.write(await shardOf('marks', key), key)

  t.match(await controller.execute.createPartitions({ topics: [{ name: 'marks', count: 2 }] }), {
    topics: [{ error: 'INVALID_PARTITIONS', message: /create a larger topic and copy the data/ }],
  })
  t.strictSame(await keysFoundIn('marks', keys), keys)

  await controller.execute.createTopics({
    topics: [{ name: 'more', numPartitions: 2, replicationFactor: 3 }],
  })
  for (const key of await client.read(shard, null)) await client.write(await shardOf('more', key), key)
  t.strictSame(await keysFoundIn('more', keys), keys)
})

t.test('with assignments, a topic of shards grows and keeps its data', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.client.write(shard, 'a')
  await cluster.grow(2)
  await cluster.client.write({ ...shard, partitionId: 1 }, 'b')
  t.strictSame([cluster.contents(0)[0], cluster.contents(1)[0]], ['a', 'b'])
})
