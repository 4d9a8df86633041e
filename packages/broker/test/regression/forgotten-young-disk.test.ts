import t from 'tap'
import { emptyVolume, ok, RecordCluster } from '../support/record-cluster.ts'

t.test('a copy from before a restart is detected, also if no process has run until a stamp', async (t) => {
  const cluster = await RecordCluster.create(t, [11], {}, {}, 60_000)
  const volume = cluster.storages.get(11)!
  const copy = emptyVolume()
  await (await copy.open('owner')).write({ checkpoint: (await volume.open('owner')).checkpoint! })
  ok(await cluster.append(['a']))
  for (const storage of [volume, emptyVolume(), copy]) {
    await cluster.kill(11)
    cluster.storages.set(11, storage)
    await cluster.startBroker(11)
  }
  await cluster.clock.advance(5_000)
  t.equal(cluster.partition.leader, -1)
  t.ok(cluster.warned.some((message) => message.includes('older copy')))
})
