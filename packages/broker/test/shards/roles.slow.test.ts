import { silentLogger, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { waitingOf } from '@quorate/controller/internal'
import t from 'tap'
import type { DeltaPublisher } from '../../src/index.ts'
import { openOwnData } from './own-data.ts'

const one = { 'min.insync.replicas': '1' }
const two = { 'min.insync.replicas': '2' }

/** A publisher and reader that fails or hangs from `begin` to `end`. */
function faulty(fault: 'throws' | 'hangs') {
  let ended: PromiseWithResolvers<void> | undefined
  const call = async (_: unknown, { signal }: { signal: AbortSignal }) => {
    if (ended !== undefined && fault === 'throws') throw new Error('one shard is unreadable')
    if (ended !== undefined) await raceSignal(ended.promise, signal)
  }
  const begin = () => void (ended = Promise.withResolvers())
  const end = () => {
    ended!.resolve()
    ended = undefined
  }
  return { name: 'faulty', publish: call, read: call, begin, end }
}

for (const [option, fault, leader] of [
  ['publishers', 'throws', 11],
  ['publishers', 'hangs', 12],
  ['readers', 'throws', 12],
  ['readers', 'hangs', 12],
] as const)
  t.test(
    `after a lapse of the session, the leader serves although one of the ${option} ${fault}`,
    async (t) => {
      const part = faulty(fault)
      const { cluster, clock, create, elect, partition } = await openOwnData(t, {}, { [option]: [part] })
      part.begin()
      await create('bad', [11])
      await cluster.kill(1)
      await clock.advance(3_000)
      await cluster.start(1)
      await clock.advance(10_000)
      await elect('preferred')
      t.same([partition().leader, cluster.broker(leader).serving], [leader, true])
      part.end()
      await cluster.until(() => cluster.broker(11).serving && partition().isr.includes(11))
    },
  )

t.test(
  'broker.partitions stays current behind a hung publisher, which fences no serving broker',
  async (t) => {
    const part = faulty('hangs')
    const { cluster, clock, create, move, elect } = await openOwnData(t, {}, { publishers: [part] })
    part.begin()
    await move([12, 11, 13])
    await elect('preferred')
    await create('new', [11])
    await clock.advance(5_000)
    const { partitions, serving } = cluster.broker(11)
    const roles = Object.fromEntries(Array.from(partitions, ({ topicName, role }) => [topicName, role]))
    t.same([roles, partitions.size, serving], [{ good: 'follower', new: 'leader' }, 2, true])
  },
)

for (const firstMs of [0, 3_500])
  t.test(`brokers whose readers are all slow serve, after a first call of ${firstMs} ms`, async (t) => {
    const { cluster, clock, stop } = await openOwnData(t, two)
    await stop(13, 12, 11)
    for (const id of [11, 12, 13]) {
      const read = (_: unknown, { signal }: { signal: AbortSignal }) =>
        sleep(clock, cluster.broker(id).state === 'starting' ? firstMs : 3_500, signal)
      await cluster.start(id, { logger: silentLogger, readers: [{ name: 'slow', read }] })
    }
    await t.resolves(
      cluster.until(() => cluster.brokers.every(({ serving }) => serving), firstMs > 0 ? 12_000 : 30_000),
    )
  })

t.test("a broker uses the controller's lower session timeout, and warns once", async (t) => {
  const warnings: object[] = []
  const logger = { ...silentLogger, warn: (fields: object) => warnings.push(fields) }
  const { cluster, clock, partition } = await openOwnData(t, {}, { sessionTimeoutMs: 9_000, logger })
  await clock.advance(6_000)
  t.match(warnings, { length: 1, 0: { code: 'BROKER_SESSION_MISMATCH', controllerMs: 2_000 } })
  t.equal(partition().leader, 11)
  cluster.cutOff(11)
  await cluster.until(() => partition().leader !== 11)
  t.notOk(cluster.broker(11).serving)
})

t.test('a suspended replica stays out of the ISR, also if its leader proposes it', async (t) => {
  const { cluster, clock, store, run, partition } = await openOwnData(t)
  await run(cluster.broker(11).suspend(partition()))
  await clock.advance(2_000)
  const { topicId, leaderEpoch, partitionEpoch, replicas, isr, leader } = partition()
  t.same([leader, isr], [12, [12, 13]])
  const partitions = [
    {
      partitionIndex: 0,
      leaderEpoch,
      partitionEpoch,
      newIsrWithEpochs: replicas.map((brokerId) => ({ brokerId })),
    },
  ]
  const request = {
    brokerId: 12,
    brokerEpoch: cluster.broker(12).brokerEpoch!,
    topics: [{ topicId, partitions }],
  }
  t.match(await run(store().execute.alterPartition(request)), {
    topics: [{ partitions: [{ error: 'INELIGIBLE_REPLICA' }] }],
  })
  cluster.broker(11).resume(partition())
  await cluster.until(() => partition().isr.includes(11), 1_000)
})

t.test('a loss is reported although the replica is resumed first, and the report fails', async (t) => {
  const { cluster, clock, stop, start, partition } = await openOwnData(t, two)
  await stop(13, 12)
  await cluster.kill(1)
  const suspended = cluster.broker(11).suspend(partition0(), { hasLostData: true })
  cluster.broker(11).resume(partition0())
  await t.rejects(suspended, { code: 'BROKER_REPLICA_RESUMED' })
  await clock.advance(9_000)
  await cluster.start(1)
  await clock.advance(4_000)
  t.same([partition().leader, partition().eligibleLeaderReplicas], [-1, [12]])
  await start(12)
  await cluster.until(() => partition().leader === 12 && partition().isr.includes(11), 1_000)

  function partition0() {
    return [...cluster.broker(11).partitions][0]!
  }
})

t.test('a last leader that has lost its data is not elected over a replica that is behind', async (t) => {
  const { cluster, clock, run, stop, partition } = await openOwnData(t, one)
  await stop(13, 12)
  const broker = cluster.broker(11)
  await run(broker.suspend(partition()))
  t.same(partition().eligibleLeaderReplicas, [11])
  await clock.settle(broker.suspend(partition(), { hasLostData: true }))
  t.same([partition().isr, partition().eligibleLeaderReplicas], [[], []], 'it may be erased')
  broker.resume(partition())
  await clock.advance(500)
  t.equal(partition().leader, -1)
})

t.test(
  'the first call of a publisher repeats and awaits suspensions, and no other survives a restart',
  async (t) => {
    const { cluster, clock, run, create, start, partition } = await openOwnData(t)
    for (const name of ['bad', 'worse']) await create(name, [11])
    for (const name of ['good', 'bad', 'worse']) await run(cluster.broker(11).suspend(partition(name)))
    const before = partition('worse')
    await cluster.kill(11)
    const publisher: DeltaPublisher = {
      name: 'shards',
      async publish({ reset }) {
        for (const name of reset ? ['bad', 'worse'] : []) await cluster.broker(11).suspend(partition(name))
      },
    }
    await start(11, { publishers: [publisher] })
    t.same(partition('worse'), before)
    t.ok(partition().isr.includes(11))
    t.match(
      waitingOf(cluster.image, before).message,
      /^waiting for broker 11; broker 11 has suspended its replica/,
    )
    cluster.broker(11).resume(before)
    await clock.advance(100)
    t.equal(partition('worse').leader, 11)
  },
)

t.test('a suspension ends with its replica or its broker, and needs isCaughtUp', async (t) => {
  const { cluster, run, move, start, partition } = await openOwnData(t)
  const broker = cluster.broker(13)
  await run(broker.suspend(partition()))
  await move([11, 12])
  await move([11, 12, 13])
  t.same(partition().isr, [11, 12, 13])
  t.throws(() => broker.suspend(partition(), { lost: true } as never), TypeError)
  const pending = broker.suspend(partition())
  await cluster.kill(13)
  await t.rejects(pending, { code: 'BROKER_CLOSED' })
  await start(14, { isCaughtUp: undefined as never })
  t.throws(() => cluster.broker(14).suspend(partition()), /needs the option isCaughtUp/)
})
