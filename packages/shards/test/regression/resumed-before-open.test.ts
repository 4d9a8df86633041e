// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { Cluster } from '../support/cluster.ts'

t.test('a replica that the application resumes before it is open refuses its leader cleanly', async (t) => {
  const cluster = await Cluster.open(t, { assignments: [[11, 12]] })
  cluster.disk(13).hook = (call) => call === 'open' && Promise.reject(new Error('I/O error'))
  await cluster.move([11, 12, 13])
  await until(() => cluster.codes.includes('SHARD_STORAGE_FAILED'))
  await sleep(100)
  cluster.servers.get(13)!.service.broker.resume(cluster.partition)
  await sleep(3_000)
  t.strictSame(new Set(cluster.codes), new Set(['SHARD_STORAGE_FAILED', 'BROKER_CATCH_UP_FAILED']))
  cluster.disk(13).hook = () => undefined
  await cluster.healed()
})
