import t, { type Test } from 'tap'
import { decodeCheckpoint, encodeCheckpoint } from '../../src/records/partition/checkpoint.ts'
import { emptyBatches } from '../../src/records/storage/gaps.ts'
import { ok, RecordCluster, textsOf } from '../support/record-cluster.ts'

const records = ['0:a', '1:b', '2:c']
const ids = [11, 12, 13]
const orders = ids.flatMap((first) =>
  [1, 2].map((step) => ids.map((_, at) => 11 + ((first + at * step) % 3))),
)

const logOf = (cluster: RecordCluster, id: number, suffix = '') =>
  cluster.storages.get(id)!.open(`${cluster.id.topicId}-0${suffix}`)

/** The brokers have stopped in the order 13, 12, 11, so only the last two are eligible. */
async function stopped(
  t: Test,
  prepare?: (cluster: RecordCluster) => Promise<unknown>,
): Promise<RecordCluster> {
  const cluster = await RecordCluster.create(t, ids, { 'min.insync.replicas': 2 })
  await prepare?.(cluster)
  for (const record of ['a', 'b', 'c']) ok(await cluster.append([record]))
  await cluster.clock.advance(600)
  for (const id of ids.toReversed()) await cluster.stop(id)
  return cluster
}

async function dropLast(cluster: RecordCluster, id: number): Promise<void> {
  const checkpoint = encodeCheckpoint(decodeCheckpoint(undefined))
  await (await logOf(cluster, id)).write({ truncateTo: 2, checkpoint })
}

const inDoubt = (cluster: RecordCluster, id: number) =>
  Object.assign(cluster.storages.get(id)!, { doubt: { clear: async () => undefined } })

const faults = {
  empty: async (cluster: RecordCluster, id: number) => cluster.storages.delete(id),
  async 'cut journal'(cluster: RecordCluster, id: number) {
    await dropLast(cluster, id)
    await cluster.damage(id, 'open')
    inDoubt(cluster, id)
  },
  async 'torn write'(cluster: RecordCluster, id: number) {
    await dropLast(cluster, id)
    inDoubt(cluster, id)
  },
  async 'stale copy'(cluster: RecordCluster, id: number) {
    await dropLast(cluster, id)
    await cluster.storages.get(id)!.delete('owner')
  },
}

async function salvage(cluster: RecordCluster, id: number): Promise<void> {
  await cluster.stop(id)
  cluster.faults(id).salvage()
  await cluster.startBroker(id)
}

let turn = 0
for (const [first, ofLeader] of Object.entries(faults))
  for (const [second, ofFollower] of Object.entries(faults))
    t.test(`the intact replica leads after two faults: ${first}, ${second}`, async (t) => {
      // The controller cannot tell a torn write or a stale copy from an empty disk, so their pairs share the start orders.
      const isDistinct = [first, second].every((fault) => fault === 'empty' || fault === 'cut journal')
      for (const order of isDistinct ? orders : [orders[turn++ % orders.length]!]) {
        const cluster = await stopped(t)
        await ofLeader(cluster, 11)
        await ofFollower(cluster, 12)
        for (const id of order) await cluster.startBroker(id)
        if (first === 'cut journal') await salvage(cluster, 11)
        if (second === 'cut journal') await salvage(cluster, 12)
        // Only the last leader's missing disk is known to have every record.
        if (first === 'empty') await cluster.giveUpStorage(11)
        await cluster.untilIsr(...ids)
        t.same(
          await Promise.all(ids.map((id) => cluster.stored(id))),
          [records, records, records],
          order.join(),
        )
        await cluster.close()
      }
    })

t.test('an empty last leader is not elected when the last eligible one finds its damage', async (t) => {
  const cluster = await stopped(t)
  await faults.empty(cluster, 11)
  await cluster.damage(12, 'open')
  for (const id of [13, 11, 12]) await cluster.startBroker(id)
  await salvage(cluster, 12)
  await cluster.giveUpStorage(11)
  await cluster.untilIsr(...ids)
  t.same(await cluster.consume(), records)
})

t.test('an empty last leader is not elected without eligible leader replicas', async (t) => {
  const featureUpdates = [{ feature: 'eligible.leader.replicas.version', maxVersionLevel: 0, upgradeType: 2 }]
  const cluster = await stopped(t, ({ clock, execute }) =>
    clock.settle(execute.updateFeatures({ featureUpdates })),
  )
  t.same(cluster.partition.isr, [11])
  await faults.empty(cluster, 11)
  for (const id of ids) await cluster.startBroker(id)
  await cluster.giveUpStorage(11)
  await cluster.untilIsr(...ids)
  t.same(await cluster.consume(), records)
})

t.test('a stale replica waits for the salvage of a damaged one, in every start order', async (t) => {
  for (const order of orders) {
    const cluster = await stopped(t)
    await faults.empty(cluster, 11)
    await cluster.damage(12, 'open')
    inDoubt(cluster, 12)
    await dropLast(cluster, 13)
    for (const id of order) await cluster.startBroker(id)
    await cluster.clock.advance(3_000)
    t.equal(cluster.partition.leader, -1, order.join())
    await salvage(cluster, 12)
    await cluster.giveUpStorage(11)
    await cluster.untilIsr(...ids)
    t.same([cluster.partition.leader, await cluster.consume()], [12, records])
    await cluster.close()
  }
})

for (const how of ['empties', 'unregisters'])
  t.test(`the wait for a damaged replica ends if the operator ${how} its broker`, async (t) => {
    const cluster = await stopped(t)
    await faults.empty(cluster, 11)
    await faults['cut journal'](cluster, 12)
    for (const id of ids) await cluster.startBroker(id)
    await cluster.stop(12)
    if (how === 'empties') await faults.empty(cluster, 12).then(() => cluster.startBroker(12))
    else await cluster.clock.settle(cluster.execute.unregisterBroker({ brokerId: 12 }))
    await cluster.giveUpStorage(11)
    await cluster.untilLeader(13)
    await cluster.until(() => cluster.partition.isr.includes(11))
    t.same(await cluster.stored(11), records)
  })

for (const [what, fault, from] of [
  ['its end', faults['torn write'], 2],
  ['all records', faults.empty, 0],
] as const)
  t.test(`a follower keeps committed records when an unclean leader has lost ${what}`, async (t) => {
    const cluster = await stopped(t, (created) =>
      created.configure({ 'unclean.leader.election.enable': true }),
    )
    await fault(cluster, 11)
    for (const id of [11, 13]) await cluster.startBroker(id)
    await cluster.untilIsr(11, 13)
    t.same(
      [await cluster.stored(13), await cluster.logsOf(13)],
      [records.slice(0, from), ['t-0', 't-0.kept-1']],
    )
    const kept = await logOf(cluster, 13, '.kept-1')
    t.same(
      textsOf((await kept.read(kept.startOffset, 1e6)).map(({ payload }) => payload)),
      records.slice(from),
    )
    t.match(cluster.warned.join(), /lacks committed records/)
    t.equal(cluster.replicas(13).health().keptLogs, 1)
  })

for (const isUnclean of [false, true])
  t.test(
    `salvaged replicas with different gaps become equal, with unclean elections ${isUnclean}`,
    async (t) => {
      const cluster = await stopped(t, (created) =>
        created.configure({ 'unclean.leader.election.enable': isUnclean }),
      )
      for (const [offset, id] of ids.entries()) {
        await (await logOf(cluster, id)).replace(emptyBatches(offset, offset + 1, 0))
        await logOf(cluster, id, '.salvaged-1')
      }
      await Promise.all(ids.map((id) => cluster.launchBroker(id)))
      await cluster.untilIsr(...ids)
      const served = await cluster.consume()
      t.equal(served.length, 2)
      t.same(await Promise.all(ids.map((id) => cluster.stored(id))), [served, served, served])
    },
  )

t.test('a salvaged replica that waits for an election is copied again, also after a restart', async (t) => {
  const cluster = await stopped(t)
  await cluster.clock.settle(cluster.execute.unregisterBroker({ brokerId: 11 }))
  for (const [offset, id] of [12, 13].entries()) {
    await (await logOf(cluster, id)).replace(emptyBatches(offset, offset + 1, 0))
    await logOf(cluster, id, '.salvaged-1')
    await cluster.startBroker(id)
    await cluster.clock.advance(500)
  }
  await cluster.stop(13)
  await cluster.clock.settle(cluster.execute.electLeaders({ election: 'unclean', topicPartitions: null }))
  await cluster.startBroker(13)
  await cluster.untilIsr(12, 13)
  t.same(await cluster.stored(13), records.slice(1))
})

t.test('an intact replica does not differ from a newer salvaged leader, and its log is kept', async (t) => {
  const cluster = await stopped(t)
  await faults.empty(cluster, 12)
  await dropLast(cluster, 13)
  await (await logOf(cluster, 11)).replace(emptyBatches(0, 1, 0))
  await logOf(cluster, 11, '.salvaged-1')
  for (const id of ids) await cluster.startBroker(id)
  await cluster.untilIsr(...ids)
  await cluster.until(() => ids.every((id) => cluster.directory(id) === `directory-${id}`))
  t.same([await cluster.stored(13), await cluster.logsOf(13)], [records.slice(1), ['t-0', 't-0.kept-1']])
})
