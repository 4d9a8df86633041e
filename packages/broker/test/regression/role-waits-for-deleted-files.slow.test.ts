// Every delta waited until the logs of earlier deletions were removed, so new leaders and new topics took no writes meanwhile.
import t, { type Test } from 'tap'
import { markSalvaged } from '../../src/records/storage/gaps.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'

/** Broker 11 follows `t`, and has ten logs of the topic `old`. Each of its deletions lasts until the test ends it. */
async function openSlowDeletions(t: Test) {
  const running = new Map<string, PromiseWithResolvers<void>>()
  let isSlow = true
  const endAll = (): void => {
    isSlow = false
    for (const { resolve } of running.values()) resolve()
  }
  const cluster = await RecordCluster.create(t, [12, 11], { 'min.insync.replicas': 1 })
  t.teardown(endAll)
  const { clock, execute } = cluster
  const apply = (change: Promise<unknown>) => clock.settle(change).then(() => clock.advance(500))
  const create = async (name: string, length: number): Promise<void> => {
    const assignments = Array.from({ length }, (_, partitionIndex) => ({ partitionIndex, brokerIds: [11] }))
    await apply(execute.createTopics({ topics: [{ name, assignments }] }))
    const [topic] = cluster.image.topics.where({ name })
    for (const partitionId of assignments.keys())
      ok(await cluster.append(['x'], { on: 11, topicId: topic!.topicId, partitionId }))
  }
  await create('old', 10)
  ok(await cluster.append(['a']))
  const storage = cluster.storages.get(11)!
  const remove = storage.delete.bind(storage)
  storage.delete = async (name) => {
    if (isSlow) await running.set(name, Promise.withResolvers()).get(name)!.promise
    return remove(name)
  }
  return {
    cluster,
    storage,
    running,
    key: `${cluster.id.topicId}-0`,
    endAll,
    create,
    deleteOld: () => apply(execute.deleteTopics({ topics: [{ name: 'old' }] })),
    move: (...replicas: number[]) =>
      apply(
        execute.alterPartitionReassignments({
          topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }],
        }),
      ),
  }
}

t.test('a new leader and a new topic take writes while deleted logs are being removed', async (t) => {
  const { cluster, storage, running, endAll, create, deleteOld, move } = await openSlowDeletions(t)
  await deleteOld()
  await move(11)
  ok(await cluster.append(['b'], { on: 11 }))
  await create('new', 1)
  t.equal(running.size, 2)
  cluster.clock.setTimer(5_000, endAll)
  await cluster.stop(11)
  t.equal((await storage.names()).length, 3, 'a shutdown finishes the removals')
})

t.test('a broker starts without waiting for the logs that it no longer has', async (t) => {
  const { cluster, storage, key, endAll, deleteOld } = await openSlowDeletions(t)
  await cluster.stop(11)
  await deleteOld()
  await cluster.launchBroker(11)
  await cluster.untilIsr(11, 12)
  endAll()
  await cluster.clock.advance(10)
  t.same(await storage.names(), ['owner', key])
})

t.test('a partition that returns waits only for its own log, and no other waits with it', async (t) => {
  const { cluster, running, key, create, deleteOld, move } = await openSlowDeletions(t)
  await deleteOld()
  for (let round = 0; round < 2; round++) {
    await move(12)
    await move(12, 11)
  }
  ok(await cluster.append(['b']))
  await create('new', 1)
  t.same(cluster.partition.isr, [12])
  t.same(await cluster.stored(11), ['0:a'])
  running.get(key)!.resolve()
  await cluster.untilIsr(11, 12)
  t.same(await cluster.stored(11), ['0:a', '1:b'])
})

t.test(
  'a failed removal stops the broker, and the returning partition does not use the old log',
  async (t) => {
    const { cluster, running, key, move } = await openSlowDeletions(t)
    await move(12)
    await move(12, 11)
    running.get(key)!.reject(new Error('the disk has failed'))
    t.match(await cluster.clock.settle(cluster.broker(11).failed), { code: 'BROKER_STORAGE_FAILED' })
    t.same(await cluster.stored(11), ['0:a'])
  },
)

t.test(
  'a start finishes the removals of a killed broker, except that of a partition that has returned',
  async (t) => {
    const { cluster, storage, running, key, endAll, deleteOld, move } = await openSlowDeletions(t)
    await deleteOld()
    await move(12)
    const remove = storage.delete.bind(storage)
    const killed = new Error('the process has ended')
    storage.delete = () => Promise.reject(killed)
    for (const { reject } of running.values()) reject(killed)
    await cluster.kill(11)
    t.equal((await storage.names()).length, 12)
    ok(await cluster.append(['b']))
    await move(12, 11)
    storage.delete = remove
    endAll()
    await cluster.launchBroker(11)
    await cluster.untilIsr(11, 12)
    t.same(await storage.names(), ['owner', key])
    t.same(await cluster.stored(11), ['0:a', '1:b'])
  },
)

t.test('a full disk is freed without yielding to writes', async (t) => {
  const { cluster, running, deleteOld } = await openSlowDeletions(t)
  cluster.faults(11).isFull = true
  await cluster.clock.advance(2_000)
  await deleteOld()
  t.equal(running.size, 10)
})

t.test('a salvaged log keeps its mark for as long as it exists', async (t) => {
  const { cluster, storage, running, key, endAll, move } = await openSlowDeletions(t)
  await cluster.stop(11)
  await markSalvaged(storage, key)
  await move(12)
  await cluster.launchBroker(11)
  await cluster.clock.advance(2_000)
  t.same([...running.keys()], [key])
  endAll()
  await cluster.clock.advance(10)
  t.same(await cluster.logsOf(11), [])
})
