import t from 'tap'
import { Cluster } from '../../src/cluster/cluster.ts'
import { LeadingWatch } from '../../src/coordination/checks/leading.ts'
import { SessionCheck } from '../../src/coordination/checks/sessions.ts'
import { noFaults } from '../no-faults.ts'

const violation = /a live, connected process keeps its session/

/** One voter, and an observer that has had a session for twice its timeout. No message is ever lost. */
async function withSession() {
  const tuning = { fetchTimeoutMs: 2_000, requestTimeoutMs: 1_000 }
  const cluster = new Cluster({ ...noFaults, voters: 1, tuning })
  const { monitor, nodes, network } = cluster
  for (const node of nodes) await node.start()
  await cluster.run(20_000)
  const observer = nodes[1]!
  const leading = new LeadingWatch(monitor)
  const sessions = new SessionCheck({ monitor, leading, timeoutMs: 10_000, minClockRate: 1, maxDelayMs: 1 })
  sessions.renewed(observer.process!, 1, 0)
  return {
    cluster,
    leader: nodes[0]!,
    observer,
    delayResponses: (ms: number) => (network.distanceMs = (_, to) => (to === observer.id ? ms : 0)),
    endSession: () => sessions.over(1),
  }
}

t.test('a node that has lost its leader through late fetch responses may lose its session', async (t) => {
  const { cluster, observer, delayResponses, endSession } = await withSession()
  delayResponses(1_200)
  await cluster.run(10_000)
  t.equal(observer.status?.leaderId, undefined)
  t.doesNotThrow(endSession)
})

t.test('a late response does not excuse the lost session of a node that still has its leader', async (t) => {
  const { cluster, delayResponses, endSession } = await withSession()
  delayResponses(1_200)
  await cluster.run(600)
  delayResponses(0)
  await cluster.run(3_000)
  t.throws(endSession, violation)
})

t.test("the late responses of a leader that was paused do not excuse a node's lost session", async (t) => {
  const { cluster, leader, observer, endSession } = await withSession()
  leader.stop()
  await cluster.run(10_000)
  t.equal(observer.status?.leaderId, undefined)
  leader.resume()
  await cluster.run(100)
  t.throws(endSession, violation)
})
