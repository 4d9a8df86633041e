// Virtual time.
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { openPartitionStorage } from '@quorate/broker'
import { until } from '@quorate/testkit'
import t from 'tap'
import { openNode } from '../../src/node/open-node.ts'
import { run } from '../cli/quorate.ts'
import { batchOf, fetchValues, produce } from '../kafka/support/requests.ts'
import { wireClient } from '../kafka/support/wire-client.ts'
import { get } from './support.ts'

t.test('metrics show that writes fail', async (t) => {
  const root = t.testdir()
  let freeBytes = 2 ** 40
  await using storage = await openPartitionStorage({
    path: join(root, 'partitions'),
    diskSpace: { freeBytes: async () => freeBytes },
  })
  const common = { clusterId: 'c', controllers: { 1: await freeAddress() } }
  const listeners = [{ name: 'CLIENT', host: '127.0.0.1', port: 0 }]
  await using node = await openNode({
    ...common,
    path: join(root, '1'),
    id: 1,
    roles: ['controller', 'broker'],
    kafka: { listeners, storage },
    http: { port: 0 },
  })
  await using other = await openNode({
    ...common,
    path: join(root, '2'),
    id: 2,
    roles: ['broker'],
    listen: '127.0.0.1:0',
  })
  await Promise.all([node.ready(), other.ready()])
  const strict = {
    name: 'strict',
    assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }],
    configs: [{ name: 'min.insync.replicas', value: '2' }],
  }
  await node.store.execute.createTopics({
    topics: [strict, { name: 'orders', assignments: [{ partitionIndex: 0, brokerIds: [1] }] }],
  })
  const valueOf = async (name: string) =>
    Number(
      new RegExp(`^${name} (.*)$`, 'm').exec((await get(`http://${node.httpAddress}/metrics`)).body)?.[1],
    )
  const health = () =>
    Promise.all(
      [
        'kafka_server_replicamanager_underminisrpartitioncount',
        'kafka_server_brokertopicmetrics_failedproducerequests_total',
        'quorate_broker_disk_full',
      ].map(valueOf),
    )
  t.equal(await valueOf('quorate_broker_stalled_replicas'), 0)
  t.equal(await valueOf('quorate_broker_write_wait_ms_total'), 0)
  using client = await wireClient(node.kafkaAddresses[0]!)
  t.equal((await produce(client, 'orders', batchOf(['a']))).error, 'NONE')
  t.equal((await produce(client, 'missing', batchOf(['a']))).error, 'UNKNOWN_TOPIC_OR_PARTITION')
  t.equal((await fetchValues(client, 'orders', 9)).error, 'OFFSET_OUT_OF_RANGE')
  t.same(await health(), [0, 0, 0])
  t.equal(await valueOf('kafka_server_brokertopicmetrics_failedfetchrequests_total'), 0)

  await other.close()
  await until(async () => (await health())[0] === 1)
  t.equal((await produce(client, 'strict', batchOf(['a']))).error, 'NOT_ENOUGH_REPLICAS')
  t.same(await health(), [1, 1, 0])
  freeBytes = 0
  await until(async () => (await produce(client, 'orders', batchOf(['a']))).error === 'KAFKA_STORAGE_ERROR')
  t.same(await health(), [1, 2, 1])
  t.equal(await valueOf('quorate_broker_failed_writes_total'), 1)
  t.equal((await get(`http://${node.httpAddress}/readyz`)).status, 503)
  const page = (await get(`http://${node.httpAddress}/api/cluster`)).body
  t.match(page, /Broker 1 has a full disk\. 1 write failed.*leads 1 partition under the minimum ISR/)
  const { stdout } = await run(['describe', '--bootstrap', node.address])
  t.match(stdout, /full disks +1 \(broker 1\)\nunder minimum ISR +1 \(broker 1\)\nfailed writes +1 /)
  freeBytes = 2 ** 40

  const raft = [
    'current_leader',
    'current_vote',
    'current_epoch',
    'high_watermark',
    'log_end_offset',
    'log_end_epoch',
    'number_of_voters',
  ]
  for (const name of [
    ...raft.map((one) => `raft_metrics_${one}`),
    'broker_metadata_metrics_last_applied_record_offset',
    'broker_metadata_metrics_last_applied_record_lag_ms',
  ])
    t.ok((await valueOf(`kafka_server_${name}`)) >= 0, name)
  t.equal(
    await valueOf('kafka_server_raftmetrics_current_epoch'),
    await valueOf('kafka_server_raft_metrics_current_epoch'),
    'the alert rules and the dashboard of release 0.13 still get the epoch',
  )
})
