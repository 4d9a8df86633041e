import type { Test } from 'tap'
import { openCluster } from './open-cluster.ts'

/** Broker 1, which serves, beside brokers 2 and 3 of which the test says what they do. */
export async function openLeader(t: Test) {
  const { cluster, clock, ready } = await openCluster(t)
  await ready({ random: () => 0.5 })
  for (const id of [2, 3]) await cluster.join(id)
  const proposals = () => cluster.calls.filter(({ name }) => name === 'alterPartition')
  return { cluster, clock, proposals }
}
