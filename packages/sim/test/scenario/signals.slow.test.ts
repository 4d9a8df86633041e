import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { brokers } from '../../src/brokers/brokers.ts'
import { Cluster } from '../../src/cluster/cluster.ts'
import type { SimulatedNode } from '../../src/cluster/node.ts'
import { transferLeadership } from '../../src/faults/operators.ts'
import { checkSignals } from '../../src/scenario/signals.ts'
import { noFaults } from '../no-faults.ts'

/** Three controllers, and one of them that follows. */
async function formed(): Promise<{ cluster: Cluster; follower: SimulatedNode }> {
  const cluster = new Cluster({ ...noFaults, observers: 0, application: brokers })
  for (const node of cluster.nodes) await node.start()
  await cluster.run(5_000)
  return { cluster, follower: cluster.nodes.find((node) => !node.isLeader)! }
}

/** With this election timeout, the check waits for 20 s. */
function checkBriefly(cluster: Cluster): Promise<void> {
  return checkSignals({ cluster, random: seededRandom(1), electionTimeoutMs: 150 })
}

t.test('a leader that has led throughout the wait reports a voter that is away', async (t) => {
  const { cluster, follower } = await formed()
  follower.kill()
  await checkBriefly(cluster)
  t.match(cluster.reach, { signalsChecked: 1, problemsReported: 1 })
})

t.test('a leader that does not report such a voter is a violation', async (t) => {
  const { cluster, follower } = await formed()
  follower.kill()
  const { service } = cluster.leader!.process!
  const status = service.status!.bind(service)
  service.status = async () => ({ ...(await status()!), problems: [] })
  await t.rejects(checkBriefly(cluster), new RegExp(`does not report that voter ${follower.id} is away`))
})

t.test('a leader that has just been elected again need not report it yet', async (t) => {
  const { cluster, follower } = await formed()
  const leader = cluster.leader!
  const { epoch } = leader.status!
  follower.kill()
  cluster.time.setTimer(14_000, () => transferLeadership(cluster))
  cluster.time.setTimer(17_000, () => transferLeadership(cluster))
  await checkBriefly(cluster)
  t.match(leader.status, { role: 'leader', epoch: epoch + 2 })
})

t.test('a voter that has just stopped need not be reported yet', async (t) => {
  const { cluster, follower } = await formed()
  cluster.time.setTimer(19_500, () => follower.kill())
  await checkBriefly(cluster)
  t.match(cluster.reach, { signalsChecked: 1, problemsReported: 0 })
})
