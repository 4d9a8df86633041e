import assert from 'node:assert/strict'
import { ConfigResource, type ControllerImage, defineController } from '@quorate/controller'
import { openStore } from '@quorate/store'
import { until } from '@quorate/testkit'
import { clusterId, start } from './doubt.ts'
import type { Fixture } from './fixture.ts'
import { addToIsr } from './reassignment.ts'

// The brokers send only one heartbeat.
const sessionTimeoutMs = 300_000
const balanced = defineController({ sessionTimeoutMs, balancer: { throttleBytesPerSecond: 500 } })

const throttlesOf = ({ configs }: ControllerImage) =>
  [...configs]
    .filter(({ resourceType }) => resourceType <= ConfigResource.broker)
    .filter(({ name }) => name.includes('throttled'))
const kindsOf = ({ configs }: ControllerImage): Set<string> =>
  new Set([...configs].filter(({ resourceType }) => resourceType === 110).map((row) => row.resourceName))

/** The balancer was paused during a throttled move from the drained broker 2 to broker 3. The brokers need its configs. */
export const balancerRows: Fixture = {
  async write(path) {
    await using store = await openStore(balanced, { path })
    await store.execute.beginCluster({ clusterId })
    for (const brokerId of [1, 2, 3]) await start(store, brokerId)
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }]
    await store.execute.createTopics({ topics: [{ name: 'moving', assignments }] })
    await store.execute.alterBrokerDrain({ brokerId: 2, drained: true })
    await until(async () => (await store.execute.describeBalancer({})).state === 'moving')
    await store.snapshot()
    await store.execute.alterBalancer({ paused: true, topics: [{ name: 'pinned', exempt: true }] })
  },
  async read(path) {
    // Without the setting, no row changes before it is compared.
    await using store = await openStore(defineController({ sessionTimeoutMs }), { path })
    const { paused, moving, drainedBrokers, exemptTopics } = await store.execute.describeBalancer({})
    const configs = [...store.image.configs]
    const kinds = kindsOf(store.image)
    // Version 1 lacks it.
    kinds.delete('replacements')
    assert.deepEqual(kinds, new Set(['drain', 'exempt', 'move', 'pause', 'rate', 'status']))
    assert.equal(throttlesOf(store.image).length, 5)
    await addToIsr(store, 0, 3)
    await store.execute.balanceLeaders({})
    assert.deepEqual(throttlesOf(store.image), [], 'the rows say which throttles end with the move')
    return { paused, moving, drainedBrokers, exemptTopics, configs }
  },
}
