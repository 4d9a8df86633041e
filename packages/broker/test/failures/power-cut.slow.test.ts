import t, { type Test } from 'tap'
import { decodeCheckpoint, encodeCheckpoint } from '../../src/records/partition/checkpoint.ts'
import { batchOf, ok, RecordCluster, textsOf } from '../support/record-cluster.ts'

const sessionMs = 1_500
const records = ['0:a', '1:b']
const checkpoint = encodeCheckpoint(decodeCheckpoint(undefined))
const keyOf = (cluster: RecordCluster) => `${cluster.id.topicId}-0`
const logOf = (cluster: RecordCluster, id: number, suffix = '') =>
  cluster.storages.get(id)!.open(keyOf(cluster) + suffix)

/** Broker 11 leads. Unless `configs` says otherwise, one replica is enough for a write. */
async function written(t: Test, ids: number[], configs: Parameters<RecordCluster['configure']>[0] = {}) {
  const cluster = await RecordCluster.create(t, ids, { 'min.insync.replicas': 1, ...configs }, {}, sessionMs)
  for (const record of ['a', 'b']) ok(await cluster.append([record]))
  return cluster
}

const outages = {
  'restarts too': async (cluster: RecordCluster) => cluster.kill(1).then(() => cluster.start(1)),
  survives: async () => undefined,
  'fences all brokers': (cluster: RecordCluster) => cluster.clock.advance(1.2 * sessionMs),
}

async function cutPower(
  cluster: RecordCluster,
  controller: keyof typeof outages = 'survives',
): Promise<void> {
  for (const { id } of cluster.brokers) await cluster.kill(id)
  await outages[controller](cluster)
}

/** The broker discards a write that would have ended the log at `endOffset`. Its log is cut back to `keptOffset`. */
async function tear(cluster: RecordCluster, id: number, endOffset: number | undefined, keptOffset?: number) {
  if (keptOffset !== undefined) await (await logOf(cluster, id)).write({ truncateTo: keptOffset, checkpoint })
  doubt(cluster, id, keyOf(cluster), endOffset)
}

function doubt(cluster: RecordCluster, id: number, name: string, endOffset: number | undefined): void {
  const storage = cluster.storages.get(id)!
  const clear = async () => void Object.assign(storage, { doubt: undefined })
  Object.assign(storage, { doubt: { logs: new Map([[name, endOffset]]), clear } })
}

async function resumes(t: Test, cluster: RecordCluster, ids: number[], expected = records): Promise<void> {
  await cluster.untilLeader(...ids)
  await cluster.untilIsr(...ids.toSorted((a, b) => a - b))
  t.same(await cluster.consume(), expected)
  ok(await cluster.append(['next']))
  for (const id of ids) t.equal(cluster.directory(id), `directory-${id}`)
}

async function waits(t: Test, cluster: RecordCluster, warning: RegExp): Promise<void> {
  await cluster.clock.advance(sessionMs + 2_500)
  t.equal(cluster.partition.leader, -1)
  t.match(
    cluster.warned.findLast((line) => line.startsWith('partitions have no leader')),
    warning,
  )
}

const unregister = (cluster: RecordCluster, brokerId: number) =>
  cluster.clock.settle(cluster.execute.unregisterBroker({ brokerId }))

for (const controller of Object.keys(outages) as (keyof typeof outages)[])
  t.test(`any in-sync replicas lead after a power cut, if the controller ${controller}`, async (t) => {
    for (const [replicas, minIsr, back] of [
      [[11, 12, 13], 1, [11, 12]],
      [[11, 12, 13], 1, [13, 12]],
      [[11, 12], 1, [11]],
      [[11, 12, 13, 14, 15], 2, [12, 11]],
    ] as const) {
      const cluster = await written(t, [...replicas], { 'min.insync.replicas': minIsr })
      await cutPower(cluster, controller)
      for (const id of back) await cluster.startBroker(id)
      await resumes(t, cluster, [...back])
      await cluster.close()
    }
  })

t.test('brokers that die one after another, or again during the recovery, stay eligible', async (t) => {
  const cluster = await written(t, [11, 12, 13])
  for (const id of [11, 12, 13]) await cluster.kill(id).then(() => cluster.clock.advance(sessionMs / 3))
  await cluster.startBroker(11)
  await cutPower(cluster, 'restarts too')
  await cluster.startBroker(11)
  await cluster.stop(11)
  await cluster.startBroker(11)
  await resumes(t, cluster, [11])
})

t.test('in-sync replicas lead after a power cut without eligible leader replicas', async (t) => {
  const cluster = await written(t, [11, 12, 13])
  const featureUpdates = [{ feature: 'eligible.leader.replicas.version', maxVersionLevel: 0, upgradeType: 2 }]
  await cluster.clock.settle(cluster.execute.updateFeatures({ featureUpdates }))
  await cutPower(cluster, 'fences all brokers')
  await tear(cluster, 11, 3)
  for (const id of [11, 12]) await cluster.startBroker(id)
  await resumes(t, cluster, [11, 12])
})

t.test(
  'a live leader removes a fenced follower from the ISR at once, also if the partition is idle',
  async (t) => {
    const cluster = await written(t, [11, 12, 13])
    await cluster.clock.advance(1_000)
    await cluster.kill(13)
    await cluster.until(() => cluster.image.brokers.get(13)!.fenced)
    t.ok((await cluster.until(() => cluster.partition.isr.length === 2)) <= 50)
  },
)

t.test('an intact replica leads, and one with an interrupted write catches up', async (t) => {
  for (const order of [
    [12, 11],
    [11, 12],
  ])
    for (const controller of ['restarts too', 'fences all brokers'] as const) {
      const cluster = await written(t, [11, 12, 13], { 'min.insync.replicas': 2 })
      await cutPower(cluster, controller)
      await tear(cluster, 11, 2, 1)
      for (const id of order) await cluster.startBroker(id)
      await resumes(t, cluster, order)
      t.same((await cluster.stored(11)).slice(0, 2), records)
      await cluster.close()
    }
})

t.test('a log that the interrupted write did not touch is not in doubt', async (t) => {
  const cluster = await written(t, [11, 12])
  await cutPower(cluster)
  doubt(cluster, 11, `${cluster.id.topicId}-1`, 7)
  await cluster.startBroker(11)
  await resumes(t, cluster, [11])
})

for (const endOffset of [3, undefined])
  t.test(`the only in-sync replica leads after an interrupted write that ends at ${endOffset}`, async (t) => {
    const cluster = await written(t, [11, 12])
    await cluster.stop(12)
    await cutPower(cluster)
    await tear(cluster, 11, endOffset)
    await cluster.startBroker(11)
    await resumes(t, cluster, [11])
  })

t.test('a write that a replica has shared before it left the ISR is not the last one', async (t) => {
  const cluster = await written(t, [11, 12])
  await cluster.stop(12)
  t.equal(decodeCheckpoint((await logOf(cluster, 11)).checkpoint).offset, 2)
})

t.test(
  'of two replicas in doubt, one leads if it has all that the other may have acknowledged',
  async (t) => {
    for (const leadersEnd of [4, undefined]) {
      const cluster = await written(t, [11, 12, 13], { 'min.insync.replicas': 2 })
      await cutPower(cluster)
      await tear(cluster, 11, leadersEnd)
      await tear(cluster, 12, 2, 1)
      for (const id of [12, 11]) await cluster.startBroker(id)
      await resumes(t, cluster, [11, 12])
      await cluster.close()
    }
  },
)

for (const [what, torn, endOffset] of [
  ['one replica', [11], 2],
  ['two replicas', [11, 12], 2],
  ['two replicas with unreadable headers', [11, 12], undefined],
] as const)
  t.test(`${what} that may have lost an acknowledged record cannot replace an intact one`, async (t) => {
    const cluster = await written(t, [11, 12, 13])
    await cutPower(cluster)
    for (const id of torn) await tear(cluster, id, endOffset, 1)
    for (const id of torn) await cluster.startBroker(id)
    await cutPower(cluster, 'restarts too')
    for (const id of torn) await cluster.startBroker(id)
    await waits(t, cluster, /waiting for brokers? (12, )?13, .* quorate brokers unregister 13/)
    await cluster.startBroker(13)
    await resumes(t, cluster, [...torn, 13])
  })

t.test('if all in-sync replicas are in doubt, the newest leads, and no other is awaited', async (t) => {
  const cluster = await written(t, [11, 12, 13], { 'min.insync.replicas': 2 })
  await cluster.stop(13)
  await cutPower(cluster)
  await tear(cluster, 11, undefined, 1)
  await tear(cluster, 12, undefined)
  await cluster.startBroker(11)
  await waits(t, cluster, /waiting for broker 12,/)
  await cluster.startBroker(12)
  await resumes(t, cluster, [11, 12])
})

t.test('a replica in doubt waits for all others if too few of those in sync are left', async (t) => {
  const cluster = await written(t, [11, 12, 13], { 'min.insync.replicas': 2 })
  await cluster.stop(13)
  await cutPower(cluster)
  await tear(cluster, 11, 2, 1)
  cluster.storages.delete(12)
  for (const id of [11, 12]) await cluster.startBroker(id)
  await waits(t, cluster, /waiting for broker 13, to compare the logs; start broker 13/)
  await cluster.startBroker(13)
  await resumes(t, cluster, [11, 12, 13])
})

t.test('unregistering the awaited broker ends the wait, also if it led last', async (t) => {
  for (const isInDoubt of [false, true]) {
    const cluster = await written(t, [11, 12, 13])
    if (!isInDoubt) for (const id of [12, 13]) await cluster.stop(id)
    await cutPower(cluster)
    if (isInDoubt) for (const id of [12, 13]) await tear(cluster, id, undefined)
    for (const id of [12, 13]) await cluster.startBroker(id)
    await waits(t, cluster, /waiting for broker 11, .* quorate brokers unregister 11/)
    await unregister(cluster, 11)
    await resumes(t, cluster, [12, 13])
    await cluster.close()
  }
})

t.test('an unclean election prefers a replica in doubt to one that was not in sync', async (t) => {
  const cluster = await written(t, [11, 12, 13])
  await cluster.stop(11)
  ok(await cluster.append(['c']))
  await cutPower(cluster, 'fences all brokers')
  await tear(cluster, 13, 4)
  for (const id of [11, 13]) await cluster.startBroker(id)
  await cluster.clock.settle(cluster.execute.electLeaders({ election: 'unclean', topicPartitions: null }))
  await resumes(t, cluster, [11, 13], [...records, '2:c'])
  t.ok(cluster.warned.some((line) => line.startsWith('this broker leads after an unclean election')))
})

for (const [how, keptLeaders, isAutomatic] of [
  ['is empty', 0, true],
  ['lacks the last record', 1, true],
  ['is elected by an operator', 0, false],
] as const)
  t.test(`a follower without a checkpoint keeps its records when an unclean leader ${how}`, async (t) => {
    const cluster = await written(t, [11, 12], { 'unclean.leader.election.enable': isAutomatic })
    await cluster.kill(12)
    await (await logOf(cluster, 12)).write({ checkpoint })
    await cluster.untilIsr(11)
    await cluster.stop(11)
    if (keptLeaders > 0) await (await logOf(cluster, 11)).write({ truncateTo: keptLeaders, checkpoint })
    else await cluster.storages.get(11)!.delete(keyOf(cluster))
    await cluster.storages.get(11)!.delete('owner')
    await cluster.startBroker(11)
    await cluster.clock.settle(cluster.execute.electLeaders({ election: 'unclean', topicPartitions: null }))
    await cluster.untilLeader(11)
    // The leader deletes other records at the same offsets.
    if (!isAutomatic) {
      ok(await cluster.append(['x', 'y', 'z']))
      ok(await cluster.clock.settle(cluster.replicas().deleteRecords({ ...cluster.id, offset: 3 })))
    }
    await cluster.startBroker(12)
    await cluster.untilIsr(11, 12)
    const kept = await logOf(cluster, 12, '.kept-1')
    t.same(
      textsOf((await kept.read(kept.startOffset, 1e6)).map(({ payload }) => payload)),
      records.slice(keptLeaders),
    )
    t.match(cluster.warned.join(), /lacks committed records/)
  })

t.test('a follower keeps nothing that it truncates after a clean election', async (t) => {
  const cluster = await written(t, [11, 12])
  cluster.separate(11)
  ok(await cluster.append(batchOf(['unreplicated']), { acks: 1 }))
  await cutPower(cluster, 'fences all brokers')
  cluster.network.heal()
  for (const id of [12, 11]) await cluster.startBroker(id)
  await resumes(t, cluster, [11, 12])
  t.same(await cluster.logsOf(11), ['t-0'])
})
