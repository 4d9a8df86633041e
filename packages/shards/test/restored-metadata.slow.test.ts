// Virtual time.
import { silentLogger } from '@quorate/base'
import { backupStore, restoreStore } from '@quorate/store'
import t, { type Test } from 'tap'
import { Cluster, metadata } from './support/cluster.ts'
import { mount, readOf, stopAll, volumeOf } from './support/volumes.ts'

const ids = [11, 12, 13]

/** The backup is from before the first write. All servers have stopped, and have the volumes that are returned. */
async function restored(t: Test, meanwhile?: (cluster: Cluster) => Promise<void>) {
  const cluster = await Cluster.open(t)
  const { root, network } = cluster
  await backupStore(cluster.controller, `${root}/backup`)
  await cluster.write(2)
  await meanwhile?.(cluster)
  await stopAll(cluster, 13, 12, 11)
  await cluster.controller.close()
  const target = { id: 1, peers: { 1: 'controller:1' }, path: `${root}/restored`, logger: silentLogger }
  cluster.controller = await restoreStore(metadata, `${root}/backup`, {
    ...target,
    transport: network.transport('controller'),
  })
  const { restoredAt } = cluster.controller
  for (const id of ids) {
    const { label, replicas } = volumeOf(cluster, id)
    mount(cluster, id, { label: JSON.stringify({ ...JSON.parse(label), restoredAt }), replicas })
  }
  return cluster
}

t.test('a shard that was first written after the backup waits for its volumes', async (t) => {
  const cluster = await restored(t)
  const volumes = ids.map((id) => mount(cluster, id))
  await cluster.start(...ids)
  t.match(await readOf(cluster), /has no leader/)
  for (const [index, id] of ids.entries()) {
    await cluster.stop(id)
    mount(cluster, id, volumes[index])
    await cluster.start(id)
  }
  t.equal(await readOf(cluster), 'w0 w1')
})

t.test('disks that have replaced those of the backup need no election', async (t) => {
  const cluster = await restored(t, async (running) => {
    for (const id of ids) {
      await running.stop(id)
      mount(running, id)
      await running.start(id)
      await running.healed()
    }
  })
  await cluster.start(...ids)
  await cluster.healed()
  t.strictSame([await readOf(cluster), ...cluster.contents()], Array(4).fill('w0 w1'))
})

t.test('long after a restore, an unregistered server on an older copy does not lead', async (t) => {
  const cluster = await restored(t)
  await cluster.start(...ids)
  await cluster.healed()
  const copies = ids.map((id) => volumeOf(cluster, id))
  await cluster.write(1, 'later')
  await stopAll(cluster, 13, 12, 11)
  for (const [index, brokerId] of ids.entries()) {
    await cluster.controller.execute.unregisterBroker({ brokerId })
    mount(cluster, brokerId, copies[index])
  }
  await cluster.start(...ids)
  t.match(await readOf(cluster), /has no leader: .*an older copy/)
})
