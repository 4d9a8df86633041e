import assert from 'node:assert/strict'
import {
  type Broker,
  memoryPartitionStorage,
  openBroker,
  type PeerAddress,
  replicationHandlers,
} from '@quorate/broker'
import { controller } from '@quorate/controller'
import { encodeBatch } from '@quorate/kafka-protocol'
import { rpcClient, serveRpc } from '@quorate/transport'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes, pauseMs } = world.setting
  const { voters, observe } = await openQuorum(world, controller)
  const [active] = voters
  await active.execute.beginCluster({ clusterId: 'costs' })
  const brokers = new Map<number, Broker>()

  async function start(id: number): Promise<void> {
    const host = `broker-${id}`
    const ports = world.ports(host)
    const { clock, random } = ports
    const transport = world.transport(host)
    const connect = (peer: PeerAddress) =>
      rpcClient({ transport, address: `${peer.host}:${peer.port}`, clock, random })
    world.own(
      await serveRpc({
        transport,
        address: `${host}:9092`,
        handlers: replicationHandlers(() => brokers.get(id)),
      }),
    )
    const broker = await openBroker({
      ...ports,
      id,
      store: await observe(host),
      endPoints: [{ name: 'PLAINTEXT', host, port: 9092 }],
      logDirs: [`directory-${id}`],
      replication: { storage: world.own(memoryPartitionStorage()), connect },
    })
    brokers.set(id, world.own(broker))
    await broker.ready()
  }
  const partition = () => [...active.image.partitions][0]!
  const leader = (): Broker => brokers.get(partition().leader)!
  async function produce(size: number): Promise<void> {
    const { topicId, partitionId } = partition()
    const batch = encodeBatch([{ value: Buffer.alloc(size) }])
    const { error } = await leader().replicas!.append({ topicId, partitionId, batch, acks: -1 })
    assert.equal(error, undefined)
    assert.equal(partition().isr.length, 3)
  }

  await world.step('3 brokers register', () => atOnce(3, start))
  await world.step('a topic with 3 replicas, and its first produce', async () => {
    const isLed = new Promise((resolve) => {
      for (const { replicas } of brokers.values()) replicas!.watchLeadership('orders', resolve)
    })
    await active.execute.createTopics({
      topics: [{ name: 'orders', numPartitions: 1, replicationFactor: 3 }],
    })
    await isLed
    await produce(bytes)
  })
  await world.step('10 produces', () => oneByOne(10, () => produce(bytes)))
  await world.step('the first produce of 900 KB', () => produce(900_000))
  await world.sleep(pauseMs)
  await world.step('900 KB again, after a quiet time', () => produce(900_000))
  // The brokers stamp their disks within a session timeout of that write.
  await world.sleep(10_000)
  await world.step('the cluster is idle for 20 s', () => world.sleep(20_000))
  await world.step("a controlled shutdown of the partition's leader", () => world.close(leader()))
}
