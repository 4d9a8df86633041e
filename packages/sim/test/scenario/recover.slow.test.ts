import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import type { LastingFault } from '../../src/cluster/application.ts'
import { Cluster } from '../../src/cluster/cluster.ts'
import { keepImpaired } from '../../src/faults/lasting-faults.ts'
import { makeProgress } from '../../src/scenario/recover.ts'
import { noFaults } from '../no-faults.ts'

const electionTimeoutMs = 1_000

/** Gives the leader of an idle cluster `fault`, and requires progress of the other nodes. */
async function recoverFrom(fault: LastingFault, tuning = noFaults.tuning): Promise<Cluster> {
  const cluster = new Cluster({ ...noFaults, tuning })
  for (const node of cluster.nodes) await node.start()
  await cluster.run(10_000)
  const leader = cluster.leader!
  leader.lastingFault = fault
  keepImpaired({ cluster, random: seededRandom(1), electionTimeoutMs })
  const survivors = cluster.nodes.filter((node) => node !== leader)
  await makeProgress(cluster, survivors, electionTimeoutMs)
  return cluster
}

for (const fault of ['paused', 'slow', 'stuck', 'deaf', 'mute'] as const) {
  t.test(`a healed majority replaces an idle leader that is ${fault}`, async (t) => {
    const cluster = await recoverFrom(fault)
    t.equal(cluster.leader?.isImpaired, false)
  })
}

t.test('a leader that stays although its disk is slow is a violation', async (t) => {
  const tuning = { ...noFaults.tuning, diskStallTimeoutMs: 60_000 }
  await t.rejects(recoverFrom('slow', tuning), /the cluster does not form/)
})
