import t, { type Test } from 'tap'
import { openRaft } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

const timing = { electionTimeoutMs: 1_000, fetchTimeoutMs: 2_000 }

/** Three voters. Each has a lease from `delayMs` after it has learned that it leads, until it no longer leads. */
async function leased(t: Test, delayMs: number) {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  const leases = new Map<number, { isHealthy: boolean }>()
  const stopped: number[] = []
  const logged: number[] = []
  const nodes = [1, 2, 3].map((id) => {
    const log = (_: object, message: string) => void (message.includes('shouldLead') && logged.push(id))
    const raft = openRaft({
      ...quorum.node(id),
      ...timing,
      logger: { debug: log, info: log, warn: log, error: log },
      shouldLead: () => leases.get(id)!.isHealthy,
      stateMachine: {
        apply() {},
        leadership({ leaderId }) {
          if (leaderId === id) clock.setTimer(delayMs, () => leases.set(id, { isHealthy: true }))
          else leases.delete(id)
        },
      },
    })
    void raft.failed.then(() => stopped.push(id))
    return raft
  })
  t.teardown(() => clock.settle(Promise.allSettled(nodes.map((raft) => raft.close()))))
  await clock.advance(10_000)
  const leader = () => nodes.find((raft) => raft.status().role === 'leader')!.id
  return { clock, leases, stopped, logged, leader }
}

for (const delayMs of [0, 400])
  t.test(
    `a node survives shouldLead until ${delayMs} ms after its election, and counts as fit`,
    async (t) => {
      const { clock, leases, stopped, logged, leader } = await leased(t, delayMs)
      t.same(stopped, [])
      const first = leader()
      leases.get(first)!.isHealthy = false
      await clock.advance(10_000)
      t.not(leader(), first)
      t.same(stopped, [])
      t.same(
        logged.toSorted((a, b) => a - b),
        [1, 2, 3],
      )
    },
  )

t.test('an exception of shouldLead stops the leader', async (t) => {
  const { clock, leases, stopped, leader } = await leased(t, 0)
  const first = leader()
  leases.delete(first)
  await clock.advance(10_000)
  t.same(stopped, [first])
})
