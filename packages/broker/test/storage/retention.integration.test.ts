import { join } from 'node:path'
import { controller } from '@quorate/controller'
import { encodeBatch } from '@quorate/kafka-protocol'
import { openStore } from '@quorate/store'
import { until } from '@quorate/testkit'
import t from 'tap'
import { openBroker, openPartitionStorage } from '../../src/index.ts'
import { bytesIn } from '../support/file-storage.ts'
import { ok } from '../support/record-cluster.ts'

const mebibyte = 2 ** 20

for (const [retentionBytes, batchBytes, rounds] of [
  [20 * mebibyte, 512 * 1024, 200],
  [100 * mebibyte, 512 * 1024, 500],
  [mebibyte, 100, 300],
] as const)
  t.test(
    `beside a topic that keeps everything, batches of ${batchBytes} bytes stay near retention.bytes=${retentionBytes}`,
    async (t) => {
      const path = join(t.testdir(), 'partitions')
      await using store = await openStore(controller, { path: join(t.testdirName, 'metadata') })
      await store.execute.beginCluster({ clusterId: 'shop' })
      await using storage = await openPartitionStorage({ path })
      const replication = { storage, connect: (): never => t.fail('there is no other broker') as never }
      const endPoints = [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }]
      await using broker = await openBroker({ store, id: 1, endPoints, logDirs: ['directory'], replication })
      await broker.ready()
      const replicas = broker.replicas!
      const create = async (name: string, config: string, value: number) => {
        const led = new Promise<string>(
          (resolve) => void replicas.watchLeadership(name, ({ topicId }) => resolve(topicId)),
        )
        const configs = [{ name: config, value: String(value) }]
        await store.execute.createTopics({
          topics: [{ name, numPartitions: 1, replicationFactor: 1, configs }],
        })
        return { topicId: await led, partitionId: 0 }
      }
      const [archive, clicks] = [
        await create('archive', 'retention.ms', -1),
        await create('clicks', 'retention.bytes', retentionBytes),
      ]
      const append = async (id: typeof clicks, bytes: number) =>
        ok(await replicas.append({ ...id, acks: -1, batch: encodeBatch([{ value: Buffer.alloc(bytes) }]) }))
      const directory = join(path, `${clicks.topicId}-0`)
      const onDisk = () =>
        Promise.resolve(directory)
          .then(bytesIn)
          .catch(() => 0)
      let most = 0
      for (let round = 0; round < rounds; round++) {
        const batches = Array.from({ length: batchBytes < 1_000 ? 200 : 1 }, () => append(clicks, batchBytes))
        await Promise.all([append(archive, batchBytes / 4), ...batches])
        most = Math.max(most, await onDisk())
      }
      t.ok(
        most <= retentionBytes + Math.max(retentionBytes / 4, 8 * mebibyte),
        `at most ${(most / mebibyte).toFixed(1)} MiB`,
      )
      await until(async () => (await onDisk()) >= retentionBytes)
      t.ok(replicas.status(clicks)!.logStartOffset > 0)
      t.equal(replicas.status(archive)!.logStartOffset, 0)
    },
  )
