// The high watermark waited for a follower that was about to join the ISR, and that follower waited for a throttle.
import { ConfigOperation, ConfigResource } from '@quorate/controller'
import t, { type Test } from 'tap'
import { batchOf, ok, RecordCluster } from '../support/record-cluster.ts'

const rate = 20_000
const partitions = 20
const record = 'x'.repeat(1_000)
const set = (name: string, value: string) => ({ name, configOperation: ConfigOperation.set, value })

/** Broker 11 has the small topic `t`, and 10 s of throttled copying in the topic `large`. */
async function throttled(t: Test, sides: readonly string[]) {
  const lists = Object.fromEntries(sides.map((side) => [`${side}.replication.throttled.replicas`, '*']))
  const own = { ...lists, 'min.insync.replicas': '1' }
  const cluster = await RecordCluster.create(t, [11], own, { replicaLagTimeMaxMs: 30_000 })
  const { clock, execute } = cluster
  const indexes = Array.from({ length: partitions }, (_, partitionIndex) => partitionIndex)
  const assignments = indexes.map((partitionIndex) => ({ partitionIndex, brokerIds: [11] }))
  const configs = Object.entries(own).map(([name, value]) => ({ name, value }))
  await clock.settle(execute.createTopics({ topics: [{ name: 'large', assignments, configs }] }))
  const rates = sides.map((side) => set(`${side}.replication.throttled.rate`, String(rate)))
  const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs: rates }]
  await clock.settle(execute.incrementalAlterConfigs({ resources }))
  await cluster.startBroker(12)
  const [{ topicId } = { topicId: '' }] = cluster.image.topics.where({ name: 'large' })
  return {
    cluster,
    fill: async () => {
      for (const partitionId of indexes)
        for (let batch = 0; batch < 10; batch++)
          ok(await cluster.append(batchOf([record]), { topicId, partitionId, acks: 1 }))
    },
    move: () => {
      const to = (partitionIndex: number) => ({ partitionIndex, replicas: [11, 12] })
      const topics = [
        { name: 't', partitions: [to(0)] },
        { name: 'large', partitions: indexes.map(to) },
      ]
      return clock.settle(execute.alterPartitionReassignments({ topics }))
    },
    copySeconds: async (startMs: number) => {
      const isInSync = () => Array.from(cluster.image.partitions).every(({ isr }) => isr.length === 2)
      await cluster.until(isInSync, 60_000)
      return (clock.now() - startMs) / 1_000
    },
  }
}

for (const sides of [['leader'], ['follower'], ['leader', 'follower']])
  t.test(`a ${sides.join(' and ')} throttle limits a move, and stops no producer`, async (t) => {
    const { cluster, fill, move, copySeconds } = await throttled(t, sides)
    const { clock } = cluster
    await fill()
    await move()
    const startMs = clock.now()
    let longestMs = 0
    while (cluster.partition.isr.length < 2) {
      const sentMs = clock.now()
      ok(await cluster.append(['a']))
      longestMs = Math.max(longestMs, clock.now() - sentMs)
      await clock.advance(50)
    }
    t.ok(longestMs < 200, `the longest wait is ${longestMs} ms`)
    const seconds = await copySeconds(startMs)
    t.ok(seconds > 8 && seconds < 13, `the copy takes ${seconds} s`)
  })

t.test('a follower that restarts quickly does not escape the throttle', async (t) => {
  const { cluster, fill, move, copySeconds } = await throttled(t, ['leader'])
  await move()
  await copySeconds(0)
  await cluster.stop(12)
  await fill()
  await cluster.startBroker(12)
  const seconds = await copySeconds(cluster.clock.now())
  t.ok(seconds > 8 && seconds < 13, `the copy takes ${seconds} s`)
})

t.test('a follower that was fenced without a restart does not escape the throttle', async (t) => {
  const { cluster, fill, move, copySeconds } = await throttled(t, ['leader'])
  await fill()
  await move()
  await copySeconds(0)
  cluster.cutOff(12)
  await cluster.untilIsr(11)
  cluster.separate(12)
  await fill()
  cluster.network.heal()
  const seconds = await copySeconds(cluster.clock.now())
  t.ok(seconds > 8 && seconds < 13, `the copy takes ${seconds} s`)
})

t.test(
  'a restarted follower that the minimum ISR needs rejoins before it copies uncommitted records',
  async (t) => {
    const configs = { 'leader.replication.throttled.replicas': '*', 'min.insync.replicas': '2' }
    const cluster = await RecordCluster.create(t, [11, 12], configs, { replicaLagTimeMaxMs: 30_000 })
    const rates = [set('leader.replication.throttled.rate', '1000000')]
    const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs: rates }]
    await cluster.clock.settle(cluster.execute.incrementalAlterConfigs({ resources }))
    ok(await cluster.append(['committed']))
    await cluster.stop(12)
    await cluster.untilIsr(11)
    for (let batch = 0; batch < 100; batch++)
      ok(await cluster.append(batchOf([record.repeat(100)]), { acks: 1 }))
    await cluster.startBroker(12)
    await cluster.clock.advance(1_000)
    t.equal((await cluster.append(['later'])).error, undefined)
  },
)
