import t, { type Test } from 'tap'
import { decodeCheckpoint, encodeCheckpoint } from '../../src/records/partition/checkpoint.ts'
import { ProducerStates } from '../../src/records/partition/producer-states.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'

const records = ['0:a', '1:b']
const noCheckpoint = decodeCheckpoint(undefined)

/** The brokers have stopped in the order of `replicas`. */
async function stopped(t: Test, replicas: number[], minIsr = 1): Promise<RecordCluster> {
  const cluster = await RecordCluster.create(t, replicas, { 'min.insync.replicas': minIsr })
  for (const record of ['a', 'b']) ok(await cluster.append([record]))
  for (const id of replicas) await cluster.stop(id)
  return cluster
}

async function dropLast(cluster: RecordCluster, id: number, checkpoint = noCheckpoint): Promise<void> {
  const log = await cluster.storages.get(id)!.open(`${cluster.id.topicId}-0`)
  await log.write({ truncateTo: 1, checkpoint: encodeCheckpoint(checkpoint) })
}

const losses: Record<string, (cluster: RecordCluster, id: number) => Promise<unknown>> = {
  async 'has discarded its last write'(cluster, id) {
    await dropLast(cluster, id)
    Object.assign(cluster.storages.get(id)!, { doubt: { clear: async () => undefined } })
  },
  'has an empty disk': async (cluster, id) => cluster.storages.delete(id),
  async 'was salvaged'(cluster, id) {
    await dropLast(cluster, id)
    await cluster.storages.get(id)!.open(`${cluster.id.topicId}-0.salvaged-1`)
  },
}

for (const [what, lose] of Object.entries(losses))
  for (const minIsr of [1, 2])
    t.test(
      `a last leader that ${what} waits for the others, with min.insync.replicas ${minIsr}`,
      async (t) => {
        const cluster = await stopped(t, [11, 12, 13], minIsr)
        await lose(cluster, 13)
        await cluster.startBroker(13)
        await cluster.clock.advance(2_000)
        t.equal(cluster.partition.leader, -1)
        for (const id of [11, 12]) await cluster.startBroker(id)
        // With that minimum, the missing disk may have records that no other has.
        if (what === 'has an empty disk' && minIsr === 1) await cluster.giveUpStorage(13)
        await cluster.untilIsr(11, 12, 13)
        t.same([await cluster.consume(), await cluster.stored(13)], [records, records])
      },
    )

t.test('a salvaged log leads if it is the newest', async (t) => {
  const cluster = await stopped(t, [11, 12])
  await dropLast(cluster, 11)
  await cluster.storages.get(12)!.open(`${cluster.id.topicId}-0.salvaged-1`)
  for (const id of [12, 11]) await cluster.startBroker(id)
  await cluster.untilIsr(11, 12)
  t.same([cluster.partition.leader, await cluster.consume()], [12, records])
})

t.test('a log that ends before its checkpoint is damaged', async (t) => {
  const cluster = await stopped(t, [11])
  await dropLast(cluster, 11, { ...noCheckpoint, highWatermark: 2 })
  await cluster.startBroker(11)
  await cluster.clock.advance(500)
  t.equal(cluster.replicas(11).health().damagedReplicas, 1)
})

t.test('a broker warns that its storage is new', async (t) => {
  const cluster = await stopped(t, [11])
  t.notMatch(cluster.warned.join(), /storage is new/)
  cluster.storages.delete(11)
  await cluster.startBroker(11)
  t.match(cluster.warned.join(), /storage is new.*stop the broker and mount it/)
})

t.test('a broker deletes no log that its storage has only found', async (t) => {
  const cluster = await stopped(t, [11])
  const storage = cluster.storages.get(11)!
  const { topicId } = cluster.id
  const found = [`${topicId}-0.bak-20261226`, `${topicId}-0-2026-12-26`, 'payments-0']
  for (const name of [...found, `${topicId}-7`]) await storage.open(name)
  storage.isForeign = (name) => name !== `${topicId}-0`
  await cluster.startBroker(11)
  t.same(
    (await storage.names()).toSorted(),
    [...found, `${topicId}-0`, `${topicId}-7.kept-1`, 'owner'].toSorted(),
  )
})

t.test('a background loop that fails stops the broker', async (t) => {
  const cluster = await RecordCluster.create(t, [11], {}, { retentionCheckIntervalMs: 1_000 })
  ok(await cluster.append(['a']))
  const error = new Error('unexpected')
  t.capture(ProducerStates.prototype, 'expire', () => {
    throw error
  })
  t.equal(await cluster.clock.settle(cluster.broker(11).failed), error)
})
