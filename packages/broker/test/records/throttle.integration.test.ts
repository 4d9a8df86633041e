import { ConfigOperation, ConfigResource } from '@quorate/controller'
import t from 'tap'
import { ok, RecordCluster } from '../support/record-cluster.ts'

const record = 'x'.repeat(10_000)

for (const [side, brokerId] of [
  ['leader', 11],
  ['follower', 12],
] as const)
  t.test(`a ${side} throttle slows a replica that catches up, and none in the ISR`, async (t) => {
    const cluster = await RecordCluster.create(t, [11, 12], {
      'min.insync.replicas': 1,
      [`${side}.replication.throttled.replicas`]: `0:${brokerId}`,
    })
    const setRate = (value: string): Promise<unknown> => {
      const configs = [
        { name: `${side}.replication.throttled.rate`, configOperation: ConfigOperation.set, value },
      ]
      const resources = [{ resourceType: ConfigResource.broker, resourceName: String(brokerId), configs }]
      return cluster.clock.settle(cluster.execute.incrementalAlterConfigs({ resources }))
    }
    await setRate('1000000')
    await cluster.stop(12)
    for (let batch = 0; batch < 20; batch++)
      ok(await cluster.append(Array.from({ length: 60 }, () => record)))
    await cluster.startBroker(12)
    await cluster.clock.advance(5_000)
    const { sizeBytes } = cluster.status(12)!
    t.ok(sizeBytes > 4e6 && sizeBytes < 9e6, `${sizeBytes} of 12 MB after five seconds`)

    await setRate('1')
    await cluster.clock.advance(2_000)
    await cluster.configure({ [`${side}.replication.throttled.replicas`]: '1:11' })
    await cluster.until(() => cluster.partition.isr.length === 2, 1_000)
    await cluster.configure({ [`${side}.replication.throttled.replicas`]: '*' })
    for (const _ of [1, 2]) ok(await cluster.append([record], { timeoutMs: 100 }))
  })
