// Virtual time.
import { until } from '@quorate/testkit'
import t from 'tap'
import { Cluster } from '../support/cluster.ts'

t.test('a replica that moves back while its removal keeps failing is opened again', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(1, 'before')
  cluster.disk(13).hook = (call) => {
    if (call === 'remove') throw new Error('I/O error')
  }
  await cluster.move([11, 12])
  await until(() => cluster.codes.includes('SHARD_STORAGE_FAILED'))
  await cluster.move([11, 12, 13])
  await until(() => [...cluster.servers.get(13)!.service.broker.partitions].length === 1)
  cluster.disk(13).hook = () => undefined
  await cluster.healed()
  await cluster.write(1, 'after')
  t.strictSame(cluster.contents(), Array(3).fill('before0 after0'))
})
