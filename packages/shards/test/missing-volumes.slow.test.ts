// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { Cluster, type ClusterOptions, shard } from './support/cluster.ts'
import { crashAll, electUncleanly, mount, readOf, stopAll } from './support/volumes.ts'

const ids = [11, 12, 13]

/** Shard 0 has two writes, and all servers run without their volumes. */
async function unmounted(t: Test, options: ClusterOptions = {}) {
  const cluster = await Cluster.open(t, options)
  await cluster.write(2)
  await stopAll(cluster, 13, 12, 11)
  const volumes = new Map(ids.map((id) => [id, mount(cluster, id)]))
  await cluster.start(...ids)
  const remount = async (id: number) => {
    await cluster.stop(id)
    mount(cluster, id, volumes.get(id))
    await cluster.start(id)
  }
  return { cluster, remount }
}

for (const order of [[11], [12], [13, 12], [13, 11, 12]])
  t.test(
    `a shard that all servers lack waits, and serves when ${order.join(', ')} get their volumes`,
    async (t) => {
      const { cluster, remount } = await unmounted(t)
      const refusal =
        /has no leader: waiting for brokers 11, 12: .* another disk; start one of them on the disk/
      t.match(await readOf(cluster), refusal)
      await t.rejects(cluster.connect({ timeoutMs: 3_000 }).write(shard, 'x'), { code: 'SHARD_UNAVAILABLE' })
      for (const id of order) await remount(id)
      await cluster.healed()
      t.strictSame([await readOf(cluster), ...cluster.contents()], Array(4).fill('w0 w1'))
    },
  )

t.test('the volume of a replica that was behind does not end the wait', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(1, 'a')
  await cluster.stop(13)
  await cluster.write(1, 'b')
  await stopAll(cluster, 12, 11)
  const [volume] = [mount(cluster, 11), mount(cluster, 12)]
  await cluster.start(...ids)
  t.match(await readOf(cluster), /waiting for brokers 11, 12: .*unclean.* keeps only the data of broker 13$/)
  await cluster.stop(11)
  mount(cluster, 11, volume)
  await cluster.start(11)
  t.equal(await readOf(cluster), 'a0 b0')
})

t.test('a volume is awaited through any number of starts on new empty disks', async (t) => {
  const { cluster, remount } = await unmounted(t)
  for (let round = 0; round < 10; round++) {
    await crashAll(cluster)
    for (const id of ids) mount(cluster, id)
    await cluster.start(...ids)
  }
  t.match(await readOf(cluster), /has no leader/)
  await remount(12)
  t.equal(await readOf(cluster), 'w0 w1')
})

t.test('an unclean election gives the volumes up, and one that returns later does not lead', async (t) => {
  const { cluster, remount } = await unmounted(t)
  t.match(await readOf(cluster), /unclean.* the present disks, which may be nothing$/)
  await electUncleanly(cluster)
  await cluster.healed()
  await cluster.write(1, 'new')
  await stopAll(cluster, 13, 12)
  await remount(11)
  t.match(await readOf(cluster), /has no leader/)
  await cluster.start(12, 13)
  await cluster.healed()
  t.strictSame(cluster.contents(), Array(3).fill('new0'))
})

t.test('a shard that was never used serves on empty disks', async (t) => {
  const { cluster } = await unmounted(t, { assignments: [ids, ids] })
  t.equal(await cluster.client.write({ ...shard, partitionId: 1 }, 'a'), 1)
  t.match(await readOf(cluster), /has no leader/)
})

t.test('a shard waits if all servers keep their labels and lack its files', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(2)
  await stopAll(cluster, 13, 12, 11)
  for (const id of ids) cluster.disk(id).replicas.clear()
  await cluster.start(...ids)
  t.match(await readOf(cluster), /has no leader: .*unclean/)
  await electUncleanly(cluster)
  t.equal(await readOf(cluster), '')
})

t.test('only the first request to a shard needs the controller, and shards share that command', async (t) => {
  const assignments = Array.from({ length: 300 }, () => ids)
  const cluster = await Cluster.open(t, { assignments })
  const each = (call: (name: typeof shard) => Promise<unknown>) =>
    Promise.all(assignments.map((_, partitionId) => call({ ...shard, partitionId })))
  await cluster.healed()
  const marks = () => [...cluster.controller.image.configs].filter((row) => row.resourceName.includes('/'))
  t.equal(marks().length, 2, 'an idle leader leaves the marks')
  const first = cluster.controller.offset
  await each((name) => cluster.client.write(name, 'a'))
  const second = cluster.controller.offset
  t.ok(second - first < 30, `${second - first} records`)
  await each((name) => cluster.client.write(name, 'b'))
  t.strictSame([marks(), cluster.controller.offset], [[], second])
})

t.test('a first write that cannot reach the controller writes nothing', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.healed()
  cluster.network.partition(['observer-11'], ['controller'])
  const write = cluster.client.write(shard, 'a')
  await sleep(500)
  t.strictSame(cluster.contents(), ['', '', ''])
  cluster.network.heal()
  t.equal(await write, 1)
})

t.test('a deleted topic leaves no marks', async (t) => {
  const { controller } = await Cluster.open(t)
  const marks = () => [...controller.image.configs].filter((row) => row.resourceName.includes('/')).length
  t.equal(marks(), 1)
  await controller.execute.deleteTopics({ topics: [{ name: 'marks' }] })
  t.equal(marks(), 0)
})

t.test(
  'a volume is not awaited once a sole replica that is getting more has written without it',
  async (t) => {
    const cluster = await Cluster.open(t, { assignments: [[11]] })
    await cluster.write(1, 'a')
    await cluster.stop(13)
    await cluster.move(ids)
    await until(() => cluster.partition.isr.length === 2, { timeoutMs: 10_000 })
    await cluster.kill(12)
    const volume = mount(cluster, 12)
    await cluster.launch(12).then(() => cluster.network.partition(['server-12'], ['server-11']))
    await cluster.servers.get(12)!.service.broker.ready()
    await cluster.write(1, 'b')
    await stopAll(cluster, 11, 12)
    cluster.network.heal()
    mount(cluster, 12, volume)
    await cluster.start(12, 13)
    t.match(await readOf(cluster), /has no leader: waiting for broker 11/)
    await cluster.start(11)
    t.equal(await readOf(cluster), 'a0 b0')
  },
)
