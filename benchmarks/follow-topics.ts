/** The bytes that a client of ten topics receives, among `--partitions` partitions. */
import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { controller, followTopics, type TopicsChange } from '@quorate/controller'
import { openNode } from '@quorate/server'
import { connectStore } from '@quorate/store'
import { SharedLink, startProxy } from '@quorate/testkit'
import { beginCluster, createTopics } from './metadata/cluster.ts'
import type { Benchmark } from './table.ts'

/** One controller and its client run in this process. A TCP proxy between them counts the bytes. */
export const benchmark: Benchmark = async function* ({ partitions, rounds }) {
  await using stack = new AsyncDisposableStack()
  const path = await mkdtemp(join(tmpdir(), 'quorate-follow-topics-'))
  stack.defer(() => rm(path, { recursive: true }))
  const port = await freePort()
  const node = stack.use(
    await openNode({
      path,
      id: 0,
      clusterId: 'benchmark',
      roles: ['controller'],
      controllers: { 0: `127.0.0.1:${port}` },
      sessionTimeoutMs: 86_400_000,
    }),
  )
  await node.ready()
  const { store } = node
  await beginCluster(store, 10)
  for (let first = 0; first < partitions / 10; first += 1_000)
    await createTopics(store, first + 1_000, { first })
  assert.equal(store.image.partitions.size, partitions)

  const link = new SharedLink(Infinity)
  const proxy = stack.use(await startProxy({ host: '127.0.0.1', port }))
  proxy.link = link
  const client = stack.use(connectStore(controller, { peers: [`127.0.0.1:${proxy.port}`] }))
  const names = Array.from({ length: 10 }, (_, n) => `topic-${n}`)
  const changes = followTopics(client, names)
  const next = async (): Promise<TopicsChange> => (await changes.next()).value!
  /** Makes the second replica of a topic's first partition the preferred one. */
  const rotate = async (name: string): Promise<void> => {
    const [first] = (await store.execute.describePartitions({ topics: [name], most: 1 })).partitions
    const replicas = [...first!.replicas.slice(1), first!.replicas[0]!]
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }]
    await store.execute.alterPartitionReassignments({ topics })
  }
  const elect = (topic: string) =>
    store.execute.electLeaders({ election: 'preferred', topicPartitions: [{ topic, partitions: [0] }] })

  assert.equal((await next()).partitions.length, 100)
  const resetBytes = link.carriedBytes
  let largestBytes = 0
  let otherRows = 0
  for (let round = 0; round < rounds; round += 1) {
    const name = names[round % names.length]!
    await rotate(name)
    const [before] = (await next()).partitions
    link.carriedBytes = 0
    const waiting = next()
    // Bytes for these would count towards the leader change.
    for (let other = 10; other < 20; other += 1) {
      await rotate(`topic-${other}`)
      await elect(`topic-${other}`)
    }
    await elect(name)
    const change = await waiting
    assert.notEqual(change.partitions[0]!.leader, before!.leader)
    largestBytes = Math.max(largestBytes, link.carriedBytes)
    otherRows += change.topics.length + change.partitions.length - 1
  }

  link.carriedBytes = 0
  await client.read.describePartitions({ topics: names })
  const polled = { peer: 'one poll with describePartitions', peerValue: link.carriedBytes }
  const unit = 'bytes'
  yield { row: 'connect, and receive the reset', value: resetBytes, unit, ...polled }
  yield {
    row: 'one leader change, largest',
    value: largestBytes,
    unit,
    peer: 'limit',
    peerValue: 1_000,
    target: 1,
    promise: 'at most',
  }
  assert.equal(otherRows, 0)
}
