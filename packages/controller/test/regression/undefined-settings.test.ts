// Virtual time.
// A setting that was explicitly undefined replaced its default, so that a dead broker was never fenced.
import { setTimeout as delay } from 'node:timers/promises'
import { openStore } from '@quorate/store'
import t from 'tap'
import { defineController, supportedFeatures } from '../../src/index.ts'
import { defaultSettings } from '../../src/operations/settings.ts'

const unset = Object.fromEntries(Object.keys(defaultSettings).map((name) => [name, undefined]))

t.test('settings that are undefined have their defaults', async (t) => {
  await using store = await openStore(defineController(unset), { path: t.testdir() })
  const { execute } = store
  await execute.beginCluster({ clusterId: 'here' })
  const broker = { brokerId: 1, incarnationId: 'first', listeners: [], logDirs: ['disk'] }
  const { brokerEpoch } = await execute.registerBroker({
    ...broker,
    clusterId: 'here',
    features: [...supportedFeatures],
  })
  await execute.heartbeat({ brokerId: 1, brokerEpoch, currentMetadataOffset: store.offset })
  await execute.createTopics({ topics: [{ name: 'kept' }, { name: 'deleted' }] })
  await execute.deleteTopics({ topics: [{ name: 'deleted' }] })
  t.same(
    Array.from(store.image.topics, ({ name }) => name),
    ['kept'],
  )

  await delay(8_000)
  t.equal(store.image.brokers.get(1)?.fenced, false)
  await delay(3_000)
  t.equal(store.image.brokers.get(1)?.fenced, true)
})

t.test('the balancer accepts an undefined session timeout', async (t) => {
  t.doesNotThrow(() => defineController({ ...unset, balancer: { replaceAfterMs: 60_000 } }))
})
