// A disk whose processes had all crashed before their first stamp counted as unused. One start without it made the controller forget
// it, and a copy from before a restart then passed for the disk.
import t from 'tap'
import { Counters } from '../shards/counters.ts'

t.test('a copy from before a registration stays old after a start on an empty disk', async (t) => {
  const system = await Counters.open([11, 12], [[11]], {}, 1)
  const { cluster, disks } = system
  const { clock } = cluster
  t.teardown(() => cluster.close())
  const restart = async (swap: () => unknown) => {
    await system.kill(11)
    swap()
    await clock.settle((await system.start(11)).broker.ready())
    await clock.advance(300)
  }
  const complete = disks.get(11)!
  const copy = structuredClone(complete)
  await clock.settle(system.increment(11, 'a'))
  await restart(() => undefined)
  await restart(() => disks.delete(11))
  await restart(() => disks.set(11, copy))
  t.equal(system.partitions[0]!.leader, -1)
  await restart(() => disks.set(11, complete))
  t.equal(await clock.settle(system.read(11)), 'a')
})
