// Virtual time.
// A broker that started without its storage led, added an outdated replica to the ISR, and that replica erased the newer records.
import { openPartitionStorage } from '@quorate/broker'
import { until } from '@quorate/testkit'
import { freeAddress } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { type Node, openNode } from '../../src/node/open-node.ts'
import { batchOf, fetchValues, produce } from '../kafka/support/requests.ts'
import { wireClient } from '../kafka/support/wire-client.ts'

const refusal = {
  code: 'BROKER_REGISTRATION_REFUSED',
  details: { reason: 'INVALID_REGISTRATION' },
  message: /broker 12 .* start it with its storage, or move its replicas, stop it and unregister it/,
}

/** A controller, and the brokers 11 to 13 with the topic `orders`. Broker 13 has stopped, and lacks two of three records. */
async function openCluster(t: Test) {
  const root = t.testdir()
  const common = { clusterId: 'shop', controllers: { 1: await freeAddress() } }
  const controller = await openNode({ ...common, id: 1, path: `${root}/1`, roles: ['controller'] })
  const { store } = controller
  const running = new Map<number, { node: Node; parts: AsyncDisposableStack }>()
  const stop = async (...ids: number[]) => {
    for (const id of ids) await running.get(id)?.parts.disposeAsync()
  }
  t.teardown(() => stop(...running.keys()).finally(() => controller.close()))
  const start = async (id: number, { hasStorage = true } = {}) => {
    await stop(id)
    const parts = new AsyncDisposableStack()
    const kafka = hasStorage && {
      listeners: [{ name: 'CLIENTS', host: '127.0.0.1', port: 0 }],
      storage: parts.use(await openPartitionStorage({ path: `${root}/records-${id}` })),
    }
    const place = { id, path: `${root}/${id}`, listen: await freeAddress() }
    const node = parts.use(
      await openNode({ ...common, ...place, roles: ['broker'], ...(kafka && { kafka }) }),
    )
    running.set(id, { node, parts })
    await node.ready()
  }
  const partition = () => [...store.image.partitions][0]!
  const untilIsr = (...ids: number[]) =>
    until(
      () =>
        partition()
          .isr.toSorted((a, b) => a - b)
          .join() === ids.join(),
      { timeoutMs: 60_000 },
    )
  const leader = async () => {
    const { node } = running.get(partition().leader)!
    await node.store.barrier()
    return wireClient(node.kafkaAddresses[0]!)
  }
  const write = async (value: string) =>
    until(async () => (await produce(await leader(), 'orders', batchOf([value]))).error === 'NONE')
  const records = async () => (await fetchValues(await leader(), 'orders')).values

  for (const id of [11, 12, 13]) await start(id)
  const assignments = [{ partitionIndex: 0, brokerIds: [11, 12, 13] }]
  const configs = [{ name: 'min.insync.replicas', value: '2' }]
  await store.execute.createTopics({ topics: [{ name: 'orders', assignments, configs }] })
  await write('a')
  await stop(13)
  await untilIsr(11, 12)
  for (const value of ['b', 'c']) await write(value)
  return { store, start, stop, untilIsr, records }
}

t.test('a broker is refused without its storage, and returns with it', async (t) => {
  const { start, stop, untilIsr, records } = await openCluster(t)
  await stop(12, 11)
  await t.rejects(start(12, { hasStorage: false }), refusal)
  await start(13)
  await stop(12)
  for (const id of [11, 12]) await start(id)
  await untilIsr(11, 12, 13)
  t.strictSame(await records(), ['a', 'b', 'c'])
})

t.test('a broker drops its storage once its replicas have moved and it is unregistered', async (t) => {
  const { store, start, untilIsr, records } = await openCluster(t)
  await t.rejects(start(12, { hasStorage: false }), refusal)
  await start(13)
  const partitions = [{ partitionIndex: 0, replicas: [11, 13] }]
  await store.execute.alterPartitionReassignments({ topics: [{ name: 'orders', partitions }] })
  await untilIsr(11, 13)
  await store.execute.unregisterBroker({ brokerId: 12 })
  await start(12, { hasStorage: false })
  t.strictSame(await records(), ['a', 'b', 'c'])
})

t.test('an unregistered broker without storage does not lead the replicas that it still has', async (t) => {
  const { store, start, stop, untilIsr, records } = await openCluster(t)
  await stop(12, 11)
  await store.execute.unregisterBroker({ brokerId: 12 })
  await start(12, { hasStorage: false })
  for (const id of [13, 11]) await start(id)
  await untilIsr(11, 13)
  t.strictSame(await records(), ['a', 'b', 'c'])
})

t.test('a broker that never had storage restarts, and can get some', async (t) => {
  const { start } = await openCluster(t)
  for (const hasStorage of [false, false, true]) await t.resolves(start(14, { hasStorage }))
})
