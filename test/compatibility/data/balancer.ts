import assert from 'node:assert/strict'
import { silentLogger } from '@quorate/base'
import { ConfigResource, type Controller, type ControllerImage, defineController } from '@quorate/controller'
import { openStore, type Store } from '@quorate/store'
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

/** The balancer was paused during a throttled move from the drained broker 2 to broker 3. Up to release 0.13, it has set throttle configs. */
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
    const hasRates = kinds.delete('rate')
    assert.deepEqual(kinds, new Set(['drain', 'exempt', 'move', 'pause', 'status']))
    assert.equal(throttlesOf(store.image).length, hasRates ? 5 : 0)
    await addToIsr(store, 0, 3)
    await store.execute.balanceLeaders({})
    assert.deepEqual(throttlesOf(store.image), [], 'the rows say which throttles end with the move')
    return { paused, moving, drainedBrokers, exemptTopics, configs }
  },
}

const pacesCopies = ['quorate.balancer.copies']

async function beginPaced(store: Store<Controller>): Promise<void> {
  await store.execute.beginCluster({ clusterId })
  for (const brokerId of [1, 2, 3]) await start(store, brokerId, pacesCopies)
}

/** Broker 3 has no room, and has paused its copies. */
async function reportFull({ execute, image }: Store<Controller>): Promise<void> {
  await execute.reportBalancerCopies({
    brokerId: 3,
    brokerEpoch: image.brokers.get(3)!.brokerEpoch,
    room: { usableBytes: 1_000, spareBytes: 0 },
    copies: [...image.partitions]
      .filter(({ addingReplicas }) => addingReplicas.includes(3))
      .map(({ topicId, partitionId }) => ({ topicId, partitionId, lag: 1, bytes: 100, isPaused: true })),
  })
}

const rowsOf = ({ configs }: ControllerImage, kind: string): unknown[] =>
  Array.from(configs.prefix([110, kind]), ({ value }) => JSON.parse(value))

/** The balancer was paused while it replaced the drained broker 2 by broker 3. Only the move's row has its throttle. */
export const balancerRepair: Fixture = {
  async write(path) {
    await using store = await openStore(balanced, { path })
    await beginPaced(store)
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }]
    await store.execute.createTopics({ topics: [{ name: 'moving', assignments }] })
    await store.execute.alterBrokerDrain({ brokerId: 2, drained: true })
    await until(async () => (await store.execute.describeBalancer({})).state === 'moving')
    await store.snapshot()
    await store.execute.alterBalancer({ paused: true })
  },
  async read(path) {
    const lines: string[] = []
    const logger = { ...silentLogger, info: (_: object, line: string) => void lines.push(line) }
    // It has no throttle of its own.
    await using store = await openStore(defineController({ sessionTimeoutMs, balancer: true }), {
      path,
      logger,
    })
    await until(() => lines.includes('the balancer is replacing the drained broker 2'))
    const rows = ['move', 'replacements'].map((kind) => rowsOf(store.image, kind))
    assert.deepEqual(throttlesOf(store.image), [])
    await start(store, 4)
    await store.execute.runBalancer({})
    assert.deepEqual(throttlesOf(store.image), [], 'a registration of 0.11 causes no throttle configs')
    await reportFull(store)
    await store.execute.alterBrokerDrain({ brokerId: 2, drained: false })
    await store.execute.alterBalancer({ paused: false })
    await until(() => [...store.image.partitions].every(({ replicas }) => !replicas.includes(3)))
    assert.deepEqual(
      rowsOf(store.image, 'room'),
      [{ isLow: true, neededBytes: 0 }],
      'a cancelled repair does not count as a copy that did not fit',
    )
    return { rows }
  },
  obsoleteKeys: ['throttles'],
}

const tolerant = defineController({ sessionTimeoutMs, balancer: { tolerance: 0.5 } })

/** The brokers have 4, 2 and 0 replicas. The second is within the tolerance, because they were even before. The third has no room. */
export const balancerAtRest: Fixture = {
  async write(path) {
    await using store = await openStore(tolerant, { path })
    await beginPaced(store)
    await reportFull(store)
    await store.execute.runBalancer({})
    await store.snapshot()
    const assignments = [1, 1, 1, 1, 2, 2].map((id, partitionIndex) => ({ partitionIndex, brokerIds: [id] }))
    await store.execute.createTopics({ topics: [{ name: 'skewed', assignments }] })
  },
  async read(path) {
    await using store = await openStore(tolerant, { path })
    await store.execute.runBalancer({})
    const { state, message, moving } = await store.execute.describeBalancer({})
    assert.deepEqual({ state, moving }, { state: 'idle', moving: 0 })
    assert.match(message!, /broker 3 is not filled/)
    return ['evened', 'room'].map((kind) => rowsOf(store.image, kind))
  },
}
