import t from 'tap'
import { Cluster } from '../../src/cluster/cluster.ts'
import { Instance } from '../../src/coordination/instance.ts'
import { instances } from '../../src/coordination/instances.ts'
import { transferLeadership } from '../../src/faults/operators.ts'
import { noFaults } from '../no-faults.ts'

const sessionTimeoutMs = 10_000

/** How long the session of a dead process lives where another one leads every `everyMs`; Infinity if it does after twenty sessions. */
async function lifeOfDead(everyMs: number): Promise<number> {
  const tuning = { electionTimeoutMs: 1_000, fetchTimeoutMs: sessionTimeoutMs / 5 }
  const cluster = new Cluster({
    ...noFaults,
    seed: 1,
    voters: 3,
    observers: 1,
    tuning,
    application: instances,
  })
  for (const node of cluster.nodes) await node.start()
  await cluster.run(sessionTimeoutMs)
  cluster.nodes.find(({ id }) => id > 100)?.kill()
  const diedMs = cluster.time.nowMs
  const isOver = (): boolean => {
    const { service } = cluster.leader?.process ?? {}
    return service instanceof Instance && service.cluster.members.size === 3
  }
  while (cluster.time.nowMs < diedMs + 20 * sessionTimeoutMs) {
    if (await cluster.run(everyMs, isOver)) return cluster.time.nowMs - diedMs
    transferLeadership(cluster)
  }
  return Infinity
}

t.test('the dead do not live on, however often leaders change that have the time to miss them', async (t) => {
  for (const [everyMs, mostMs] of [
    [15_000, sessionTimeoutMs + 1_500],
    [3_500, sessionTimeoutMs + 1_500],
    [1_500, 2 * sessionTimeoutMs],
  ] as const) {
    const lifeMs = await lifeOfDead(everyMs)
    t.ok(lifeMs <= mostMs, `${lifeMs} ms, with another leader every ${everyMs} ms`)
  }
})
