// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { Cluster, shard } from './support/cluster.ts'

async function giveUp(cluster: Cluster, id: number, remains: object = { marks: [], version: undefined }) {
  const { broker } = cluster.servers.get(id)!.service
  await broker.suspend(cluster.partition, { hasLostData: true })
  Object.assign(cluster.stored(id)!, remains)
  broker.resume(cluster.partition)
}

for (const [role, id] of Object.entries({ follower: 13, leader: 11 }))
  for (const [what, remains] of Object.entries({
    'is erased': undefined,
    'keeps only its version': { marks: [] },
  }))
    t.test(`a ${role} that ${what} during a suspension is copied before it rejoins the ISR`, async (t) => {
      const cluster = await Cluster.open(t)
      await cluster.write(3)
      await giveUp(cluster, id, remains)
      await cluster.write(1, 'later')
      await cluster.healed()
      await cluster.lead(id)
      t.strictSame(await cluster.client.read(shard, null), ['w0', 'w1', 'w2', 'later0'])
      t.strictSame(cluster.contents(), Array(3).fill('w0 w1 w2 later0'))
    })

t.test('an erased sole replica leads by an unclean election, and hands out no old group', async (t) => {
  const cluster = await Cluster.open(t, { assignments: [[11]], minimum: 1 })
  await cluster.write(2)
  await giveUp(cluster, 11)
  await t.rejects(cluster.write(1, 'refused'), { message: /no leader: .*unclean.*elects an empty replica/ })
  await cluster.controller.execute.electLeaders({ election: 'unclean', topicPartitions: null })
  await cluster.write(1, 'later')
  await cluster.move([11, 12])
  await cluster.healed()
  t.strictSame(cluster.contents(), ['later0', 'later0'])
})

t.test('suspend with hasLostData waits for the chunk of an export, and ends that export', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(10, 'x'.repeat(20_000))
  const pieces = cluster.client.export(shard)[Symbol.asyncIterator]()
  await pieces.next()
  let reading = 0
  cluster.disk(11).hook = async (call) => {
    if (call !== 'chunk') return
    reading += 1
    await sleep(100)
    reading -= 1
  }
  const next = pieces.next()
  await until(() => reading > 0)
  await cluster.servers.get(11)!.service.broker.suspend(cluster.partition, { hasLostData: true })
  t.strictSame([reading, cluster.disk(11).openTransfers], [0, 0])
  await next
  await t.rejects(pieces.next(), { code: 'SHARD_TRANSFER_LOST' })
})

t.test('a replica whose server has died in the middle of its erasure is copied', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(2)
  await cluster.servers.get(13)!.service.broker.suspend(cluster.partition, { hasLostData: true })
  cluster.stored(13)!.marks = []
  await cluster.kill(13)
  await cluster.start(13)
  await cluster.healed()
  t.strictSame(cluster.contents(), Array(3).fill('w0 w1'))
})
