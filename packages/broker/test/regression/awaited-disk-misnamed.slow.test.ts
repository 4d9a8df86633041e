// The controller took a replica's directory for the disk with its data. It names no disk during a suspension, and still names the
// previous one just after a registration. So a shard refused its complete disk, or elected an empty one.
import t, { type Test } from 'tap'
import { Counters } from '../shards/counters.ts'

/** Server 11 has the only replica. */
async function written(t: Test) {
  const system = await Counters.open([11, 12], [[11]], {}, 1)
  const { cluster } = system
  t.teardown(() => cluster.close())
  await cluster.clock.settle(system.increment(11, 'a'))
  const restartOn = async (disk: ReturnType<typeof system.disks.get>) => {
    await system.kill(11)
    if (disk === undefined) system.disks.delete(11)
    else system.disks.set(11, disk)
    return (await system.start(11)).broker
  }
  return { system, cluster, clock: cluster.clock, restartOn, complete: system.disks.get(11) }
}

t.test('a disk that went missing during a suspension leads when it returns', async (t) => {
  const { system, cluster, clock, restartOn, complete } = await written(t)
  await clock.settle(cluster.broker(11).suspend(system.partitions[0]!))
  await clock.settle((await restartOn(undefined)).ready())
  await clock.settle((await restartOn(complete)).ready())
  await clock.advance(500)
  t.equal(await clock.settle(system.read(11)), 'a')
})

t.test('an empty disk does not lead after the complete one has only just registered', async (t) => {
  const { system, cluster, clock, restartOn, complete } = await written(t)
  await clock.settle((await restartOn(undefined)).ready())
  const empty = system.disks.get(11)
  await restartOn(complete)
  while (cluster.image.brokers.get(11)!.logDirs[0] !== complete!.label!.directoryId) await clock.advance(1)
  t.same(
    system.partitions[0]!.directories,
    [empty!.label!.directoryId],
    'it has not assigned its replica yet',
  )
  await clock.settle((await restartOn(empty)).ready())
  await clock.advance(500)
  t.equal(system.partitions[0]!.leader, -1)
  await clock.settle((await restartOn(complete)).ready())
  await clock.advance(500)
  t.equal(await clock.settle(system.read(11)), 'a')
})
