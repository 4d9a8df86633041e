import t from 'tap'
import { StorageFaults } from '../support/faults.ts'
import { emptyVolume, ok, RecordCluster } from '../support/record-cluster.ts'

t.test('new storage takes no record before it has stored its id', async (t) => {
  const cluster = await RecordCluster.create(t, [11], {}, {}, 2_000)
  await cluster.stop(11)
  const { brokerEpoch } = cluster.image.brokers.get(11)!
  const storage = emptyVolume()
  const faults = new StorageFaults(storage)
  faults.refusal = Object.assign(new Error('the disk is full'), { code: 'LOG_DISK_FULL' })
  cluster.storages.set(11, storage)
  const started = cluster.startBroker(11)
  await cluster.clock.advance(2_000)
  t.equal(cluster.image.brokers.get(11)!.brokerEpoch, brokerEpoch, 'it does not register')
  faults.refusal = undefined
  await started
  t.not(cluster.image.brokers.get(11)!.brokerEpoch, brokerEpoch, 'until there is space')
})

t.test('a volume that returns too full for a stamp is not taken for a copy', async (t) => {
  const cluster = await RecordCluster.create(t, [11], {}, {}, 2_000)
  ok(await cluster.append(['a']))
  const volume = cluster.storages.get(11)!
  await cluster.stop(11)
  cluster.storages.set(11, emptyVolume())
  await cluster.startBroker(11)
  await cluster.stop(11)
  const owner = await volume.open('owner')
  owner.write = () => Promise.reject(Object.assign(new Error('the disk is full'), { code: 'LOG_DISK_FULL' }))
  cluster.storages.set(11, volume)
  await cluster.startBroker(11)
  await cluster.stop(11)
  await cluster.startBroker(11)
  t.notOk(cluster.warned.some((message) => message.includes('older copy')))
  await cluster.untilIsr(11)
  t.same([cluster.partition.leader, await cluster.stored(11)], [11, ['0:a']])
})
