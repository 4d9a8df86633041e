import { supportedFeatures } from '@quorate/controller'
import { isrConfirmation, shardServing } from '@quorate/controller/internal'
import t, { type Test } from 'tap'
import { Counters } from '../shards/counters.ts'

const label =
  '{"brokerId":12,"clusterId":"shop","restoredAt":0,"directoryId":"disk","isCopy":true,"stamps":[{"incarnationId":"a","count":2},{"incarnationId":"b","count":3}]}'

/** Server 12 is down, and its process `b` has recorded the stamp `count`. */
async function open(t: Test, count: number) {
  const system = await Counters.open([11], [[11], [11], [11], [11], [11]], {}, 1)
  const { cluster } = system
  t.teardown(() => cluster.close())
  const { brokerEpoch } = await cluster.clock.settle(
    system.execute.registerBroker({
      brokerId: 12,
      clusterId: 'shop',
      incarnationId: 'b',
      listeners: [],
      logDirs: ['disk'],
      features: [...supportedFeatures, isrConfirmation, shardServing],
      disk: { id: 'disk', isCopy: true, count },
    }),
  )
  await cluster.clock.advance(50)
  return { system, cluster, brokerEpoch }
}

t.test('the rows of disks and of unwritten shards have the text of version 1', async (t) => {
  const { system, cluster, brokerEpoch } = await open(t, 3)
  await cluster.clock.settle(system.increment(11, 'a'))
  const valueOf = (resourceName: string, name: string) =>
    cluster.image.configs.get([110, resourceName, name])!.value
  t.equal(
    valueOf('disks', '12'),
    `[{"id":"disk","count":3,"isCopy":true,"brokerEpoch":${brokerEpoch},"incarnationId":"b"}]`,
  )
  t.equal(valueOf(`unwritten/${system.partitions[0]!.topicId}`, '0'), '"1e"')
})

for (const [count, isKept] of [
  [3, true],
  [4, false],
] as const)
  t.test(
    `a label of version 3 with the count 3 ${isKept ? 'has' : 'lacks'} the stamp ${count}`,
    async (t) => {
      const { system, cluster } = await open(t, count)
      system.disks.set(12, { label: JSON.parse(label), counters: new Map() })
      await system.start(12)
      await cluster.clock.settle(cluster.broker(12).ready())
      t.equal(system.disks.get(12)!.label!.directoryId === 'disk', isKept)
    },
  )
