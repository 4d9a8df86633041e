import type { Test } from 'tap'
import { openBroker } from '../../src/index.ts'
import { LocalCluster } from './local-cluster.ts'

/** Broker 1, which serves, beside brokers 2 and 3 of which the test says what they do. */
export async function openLeader(t: Test) {
  const cluster = await LocalCluster.open()
  const { clock } = cluster
  const broker = await openBroker({
    store: cluster.seen,
    id: 1,
    endPoints: [{ name: 'PLAINTEXT', host: 'b1', port: 9092 }],
    logDirs: ['directory-1'],
    clock,
    random: () => 0.5,
  })
  t.teardown(async () => {
    await clock.settle(broker.close({ controlled: false }))
    await cluster[Symbol.asyncDispose]()
  })
  await clock.settle(broker.ready())
  for (const id of [2, 3]) await cluster.join(id)
  const proposals = () => cluster.calls.filter(({ name }) => name === 'alterPartition')
  return { cluster, clock, proposals }
}
