import { foldRecords, UpgradeType } from '@quorate/controller'
import { waitingOf } from '@quorate/controller/internal'
import t from 'tap'
import { openOwnData } from './own-data.ts'

const newDisk = (id: number) => ({ logDirs: [`new-${id}`] })
const one = { 'min.insync.replicas': '1' }
const two = { 'min.insync.replicas': '2' }

t.test('an unclean election prefers an original replica to the targets of a move', async (t) => {
  const { cluster, store, run, start, stop, move, elect, partition } = await openOwnData(t, two)
  await stop(13, 12, 11)
  for (const brokerId of [11, 12]) await run(store().execute.unregisterBroker({ brokerId }))
  for (const id of [14, 15]) await start(id)
  await move([14, 15, 13])
  t.match(
    waitingOf(cluster.image, partition()).message,
    /start broker 13, and then run quorate elect-leaders/,
  )
  await start(13)
  await elect('unclean')
  t.equal(partition().leader, 13)
  await cluster.until(() => partition().isr.length === 3)
  t.equal(cluster.image.emptyReplicas.size, 0)
})

type System = Awaited<ReturnType<typeof openOwnData>>
const remedies: Record<string, [(system: System) => Promise<unknown>, number]> = {
  'an unclean election': [({ elect }) => elect('unclean'), 13],
  'the return of its disk': [({ stop, start }) => stop(11).then(() => start(11)), 11],
  'the loss of all other disks': [
    async ({ stop, start }) => {
      await stop(13)
      for (const id of [12, 13]) await start(id, newDisk(id))
    },
    11,
  ],
  'the removal of the other brokers': [
    async ({ stop, run, store }) => {
      await stop(13)
      for (const brokerId of [12, 13]) await run(store().execute.unregisterBroker({ brokerId }))
    },
    11,
  ],
}
for (const hasEligibleLeaders of [true, false])
  for (const [name, [remedy, leader]] of Object.entries(remedies))
    t.test(
      `a last leader on an empty disk waits for ${name}${hasEligibleLeaders ? '' : ', without ELR'}`,
      async (t) => {
        const system = await openOwnData(t, one)
        const { cluster, run, store, start, stop, partition } = system
        const featureUpdates = [
          {
            feature: 'eligible.leader.replicas.version',
            maxVersionLevel: 0,
            upgradeType: UpgradeType.safeDowngrade,
          },
        ]
        if (!hasEligibleLeaders) await run(store().execute.updateFeatures({ featureUpdates }))
        await stop(13, 12, 11)
        await start(13)
        await start(11, newDisk(11))
        t.equal(partition().leader, -1)
        t.match(
          waitingOf(cluster.image, partition()).message,
          /broker 11 has started on another disk; start it on the disk that it last had in sync.*unclean/,
        )
        await remedy(system)
        t.equal(partition().leader, leader)
      },
    )

t.test(
  'a topic with unclean elections never waits, and brokers without isCaughtUp elect as Kafka does',
  async (t) => {
    for (const isUnclean of [true, false]) {
      const { start, stop, partition } = await openOwnData(t, {
        ...one,
        'unclean.leader.election.enable': String(isUnclean),
      })
      await stop(13, 12, 11)
      await start(11, { ...newDisk(11), ...(!isUnclean && { isCaughtUp: undefined as never }) })
      t.equal(partition().leader, 11)
    }
  },
)

t.test(
  'a replica is empty outside the first ISR, or on a new disk, but not after a new registration',
  async (t) => {
    const { cluster, clock, run, store, start, stop, create, elect, partition } = await openOwnData(
      t,
      {},
      { isCaughtUp: () => false },
    )
    await stop(12)
    await create('late', [11, 12, 13])
    await stop(13, 11)
    await run(store().execute.unregisterBroker({ brokerId: 13 }))
    for (const id of [12, 13]) await start(id, { isCaughtUp: () => false })
    t.match([...cluster.image.emptyReplicas], { length: 1, 0: { topicId: partition('late').topicId } })
    await stop(12)
    await start(12, newDisk(12))

    const { topicId } = partition()
    const { image } = foldRecords(cluster.image, [{ type: 'IsrChange', topicId, partitionId: 0 }])
    t.match(waitingOf(cluster.image, partition()).message, /data of broker 13$/)
    t.match(
      waitingOf(image, image.partitions.get([topicId, 0])!).message,
      /broker 12 or 13$/,
      'a change by 0.10 voids the row',
    )

    await elect('unclean')
    t.same([partition().leader, partition('late').leader], [13, 13])
    await run(store().execute.deleteTopics({ topics: [{ name: 'late' }] }))
    await clock.settle(store().execute.electUncleanLeaders({}))
    t.same(
      [...cluster.image.emptyReplicas].map((row) => row.topicId),
      [topicId],
    )
  },
)

t.test('the status names unavailable partitions and their remedies, until they recover', async (t) => {
  const { cluster, clock, store, start, create, problems } = await openOwnData(t, two)
  await create('bad', [12, 13])
  for (const id of [12, 13]) await cluster.kill(id)
  await clock.advance(25_000)
  t.match(await problems(), [
    { code: 'STORE_PARTITIONS_OFFLINE', message: /bad-0 has no leader.*start broker 12, or start broker 13/ },
    { code: 'STORE_PARTITIONS_UNDER_MIN_ISR', message: /good-0.*start broker 12; start broker 13/ },
  ])
  t.ok((await clock.settle(store().status())).ready)
  for (const id of [12, 13]) await start(id)
  await clock.advance(1_100)
  t.same(await problems(), [])
})

t.test('a rolling restart stays quiet, although no check finds the partition at its minimum', async (t) => {
  const { clock, start, stop, problems } = await openOwnData(t, { 'min.insync.replicas': '3' })
  for (const id of [11, 12, 13]) {
    await stop(id)
    await clock.advance(12_000)
    t.same(await problems(), [])
    await start(id)
  }
})
