// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import t from 'tap'
import { Cluster } from '../support/cluster.ts'

t.test('an unwritten replica does not answer its own report of a loss with another', async (t) => {
  const cluster = await Cluster.open(t, { ids: [11], minimum: 1 })
  await cluster.healed()
  const { broker } = cluster.servers.get(11)!.service
  const reports = t.capture(broker, 'suspend', broker.suspend.bind(broker))
  // It takes the leadership away, and leaves no eligible replica.
  await broker.suspend(cluster.partition, { hasLostData: true })
  await sleep(100)
  broker.resume(cluster.partition)
  await sleep(100)
  t.equal(reports.calls.length, 1)
  t.equal(cluster.partition.leader, 11)
})
