// Virtual time.
import { systemClock } from '@quorate/base'
import { controller } from '@quorate/controller'
import { connectStore, openStore } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { unregisterBroker } from '../../src/admin/brokers.ts'
import { electionsOutput, electionsTable, electLeaders } from '../../src/admin/elect-leaders.ts'
import { changeFeatures, featuresOutput, featuresTable, listFeatures } from '../../src/admin/features.ts'
import { growTopic } from '../../src/admin/topics.ts'
import { describeProducers, producersOutput, producersView } from '../../src/admin/producers.ts'
import {
  addVoter,
  quorumMembersOutput,
  quorumMembersTable,
  removeVoter,
  transferLeadership,
} from '../../src/admin/quorum.ts'
import { openCluster } from './cluster.ts'

t.test('features change in the direction that was said, or say why not', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const level = async (name: string): Promise<number | undefined> =>
    featuresOutput.parse(await listFeatures(cluster)).find((feature) => feature.name === name)?.level
  const to = (value: string) => new Map([['share.version', value]])
  const up = { direction: 'upgrade' } as const
  await changeFeatures(cluster, to('1'), { ...up, dryRun: true })
  t.equal(await level('share.version'), 0)
  t.match(featuresTable(await changeFeatures(cluster, to('1'), up)), /share\.version +1 +0 to 1/)
  t.equal(await level('share.version'), 1)
  await t.rejects(changeFeatures(cluster, to('0'), up), { code: 'INVALID_UPDATE_VERSION' })
  await t.rejects(changeFeatures(cluster, to('high'), up), { code: 'USAGE' })
  await changeFeatures(cluster, to('0'), { direction: 'downgrade' })
  t.equal(await level('share.version'), 0)
})

t.test('leaders are elected where it is needed, once the preferred replica is back', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const assignments = [
    { partitionIndex: 0, brokerIds: [1, 2] },
    { partitionIndex: 1, brokerIds: [2, 3] },
  ]
  await cluster.execute.createTopics({ topics: [{ name: 'orders', assignments }] })
  const { brokers } = await cluster.execute.describeCluster()
  const { brokerId, brokerEpoch } = brokers[0]!
  const beat = (wantFence: boolean) =>
    cluster.execute.heartbeat({
      brokerId,
      brokerEpoch,
      wantFence,
      currentMetadataOffset: cluster.offset(),
    })
  await beat(true)
  await beat(false)
  await cluster.sync('orders', 0, [1, 2])
  const elected = electionsOutput.parse(await electLeaders(cluster, { electionType: 'preferred' }))
  t.same(elected, [{ topic: 'orders', partition: 0, isElected: true }])
  t.match(electionsTable(elected), /orders +0 +elected/)
  t.match(
    await electLeaders(cluster, { electionType: 'preferred', topics: ['orders'], partitions: [0, 7] }),
    [{ isElected: false, error: undefined }, { error: 'UNKNOWN_TOPIC_OR_PARTITION' }],
  )
  await t.rejects(electLeaders(cluster, { electionType: 'unclean', partitions: [0] }), { code: 'USAGE' })
  await t.rejects(electLeaders(cluster, { electionType: 'preferred', topics: ['payments'] }), {
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
})

t.test('an election of more partitions than one request may name reaches each once', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const sizes = { a: 5_000, b: 5_000, c: 10_000 }
  for (const [name, numPartitions] of Object.entries(sizes))
    await cluster.execute.createTopics({ topics: [{ name, numPartitions }] })
  t.same(await electLeaders(cluster, { electionType: 'preferred' }), [])
  const results = await electLeaders(cluster, { electionType: 'preferred', topics: Object.keys(sizes) })
  t.equal(results.length, 20_000)
  t.equal(new Set(results.map(({ topic, partition }) => `${topic}-${partition}`)).size, 20_000)
})

t.test('controllers know which ids producers were given, and forget brokers that are gone', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  t.same(await describeProducers(cluster), { nextProducerId: 0, lastBroker: null })
  const { brokers } = await cluster.execute.describeCluster()
  const { brokerId, brokerEpoch } = brokers[0]!
  await cluster.execute.allocateProducerIds({ brokerId, brokerEpoch })
  const producers = producersOutput.parse(await describeProducers(cluster))
  t.same(producers, { nextProducerId: 1_000, lastBroker: { id: brokerId, epoch: brokerEpoch } })
  t.match(producersView(producers), `broker ${brokerId}`)

  await unregisterBroker(cluster, brokerId)
  await t.rejects(unregisterBroker(cluster, brokerId), { code: 'BROKER_ID_NOT_REGISTERED' })
})

t.test('a topic grows, and does not shrink', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  await cluster.execute.createTopics({ topics: [{ name: 'orders', numPartitions: 2 }] })
  t.same(await growTopic(cluster, 'orders', 5), [{ name: 'orders', partitions: 5 }])
  t.match(await growTopic(cluster, 'orders', 4), [{ error: 'INVALID_PARTITIONS' }])
})

t.test('a voter is added when it has caught up, leads, and another one is removed', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const peers = { 1: 'one' }
  const open = (id: number, more: object = {}) =>
    openStore(controller, {
      path: `${path}/${id}`,
      id,
      peers,
      transport: network.transport(`node ${id}`),
      ...more,
    })
  await using alone = await open(1)
  await alone.barrier()
  await alone.close()
  const one = await open(1, { peers: { ...peers, 2: 'two' } })
  await using client = connectStore(controller, { peers: ['one'], transport: network.transport('client') })
  const reports: string[] = []
  const waiting = {
    clock: systemClock,
    signal: new AbortController().signal,
    report: (text: string) => reports.push(text),
  }
  const adding = addVoter(client, { id: 2, address: 'two', timeoutMs: 60_000 }, waiting)
  // It is asked for before it runs.
  while (reports.length === 0) await new Promise(setImmediate)
  const two = await open(2, { start: 'join', listen: 'two' })
  t.teardown(() => Promise.all([one.close(), two.close()]))
  t.match(quorumMembersOutput.parse(await adding), [
    { id: 1, isVoter: true, isLeader: true },
    { id: 2, isVoter: true },
  ])
  t.match(reports[0], 'node 2 is not a voter yet')
  t.match(quorumMembersTable(await transferLeadership(client, 2)), /2 +leader/)
  t.match(await removeVoter(client, 1), [
    { id: 1, isVoter: false },
    { id: 2, isVoter: true },
  ])
  const hurried = { id: 9, address: 'nine', timeoutMs: 0 }
  await t.rejects(addVoter(client, hurried, waiting), { code: 'STORE_MEMBERS_REFUSED' })
})
