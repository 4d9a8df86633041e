import t from 'tap'
import { type LeaderFacts, LeaderState, type LedPartition } from '../../src/records/partition/leader-state.ts'

const partition: LedPartition = {
  leader: 1,
  leaderEpoch: 4,
  partitionEpoch: 9,
  replicas: [1, 2, 3],
  isr: [1, 2],
  leaderRecoveryState: 0,
}

/** Broker 1 leads from offset 10, with the high watermark at 5. Every broker has epoch 70. */
function lead() {
  const leader = new LeaderState(partition, { endOffset: 10, highWatermark: 5 }, 0)
  const fetch = (brokerId: number, fetchOffset: number, nowMs = 0, brokerEpoch = 70): void =>
    leader.fetched({ brokerId, brokerEpoch, fetchOffset, logStartOffset: 0 }, nowMs)
  const decide = (nowMs = 0, facts: Partial<LeaderFacts> = {}): number[] | undefined =>
    leader
      .decide({
        nowMs,
        maxLagMs: 100,
        minInsyncReplicas: 1,
        isEligible: (_, epoch) => epoch === 70,
        ...facts,
      })
      ?.newIsr.map(({ brokerId }) => brokerId)
  return { leader, fetch, decide }
}

t.test(
  "a follower joins at the start of the leader's epoch, and only with its current broker epoch",
  async (t) => {
    const { fetch, decide } = lead()
    fetch(3, 7)
    fetch(3, 10, 0, 69)
    t.equal(decide(), undefined, 'a fetch of its previous process')
    fetch(3, 7)
    t.equal(decide(), undefined, 'above the high watermark, but below what may be committed')
    fetch(3, 10)
    t.same(decide(), [1, 2, 3])
    t.equal(decide(), undefined, 'one proposal at a time')
  },
)

t.test('the high watermark waits for a proposed member until the proposal is rejected', async (t) => {
  const { leader, fetch, decide } = lead()
  const fenced = { isEligible: () => false }
  fetch(3, 10)
  decide()
  leader.appended(20, 0)
  fetch(2, 20)
  decide(0, fenced)
  t.equal(leader.highWatermark, 10)
  leader.rejected(leader.proposal!)
  decide(0, fenced)
  t.equal(leader.highWatermark, 20)
})

t.test('the high watermark waits for a lagging member until its removal is committed', async (t) => {
  const { leader, decide } = lead()
  t.same([decide(100), decide(101), leader.highWatermark], [undefined, [1], 5])
  leader.partitionChanged({ ...partition, isr: [1], partitionEpoch: 10 }, 101)
  decide(101, { minInsyncReplicas: 2 })
  t.equal(leader.highWatermark, 5, 'nothing is committed below min.insync.replicas')
  decide(101)
  t.equal(leader.highWatermark, 10)
})

t.test('a follower that is idle, or always one response behind, stays in the ISR', async (t) => {
  const { leader, fetch, decide } = lead()
  fetch(2, 10)
  t.equal(decide(5_000), undefined)
  leader.appended(11, 5_000)
  for (let step = 1; step <= 10; step++) {
    leader.appended(11 + step, 5_000 + 40 * step)
    fetch(2, 10 + step, 5_000 + 40 * step)
    t.equal(decide(5_000 + 40 * step), undefined)
  }
  t.same(decide(5_500), [1])
})

t.test('a leader has a deadline only while a follower that it awaits lags', async (t) => {
  const { leader, fetch } = lead()
  const facts = { nowMs: 50, maxLagMs: 100, minInsyncReplicas: 1, isEligible: () => true }
  t.equal(leader.deadlineMs(facts), 100, 'a member of the ISR lags')
  fetch(2, 10)
  t.equal(leader.deadlineMs(facts), Infinity)
})

t.test(
  'a follower that has left the ISR, restarted or lost records is not awaited for its backlog',
  async (t) => {
    const facts = { nowMs: 1, maxLagMs: 100, minInsyncReplicas: 1, isEligible: () => true }
    for (const [what, id, change] of [
      ['left', 2, ({ leader }) => leader.partitionChanged({ ...partition, isr: [1], partitionEpoch: 10 }, 1)],
      ['restarted', 3, ({ fetch }) => fetch(3, 10, 1, 71)],
      ['lost records', 3, ({ fetch }) => fetch(3, 0, 1)],
    ] as [string, number, (led: ReturnType<typeof lead>) => void][]) {
      const led = lead()
      led.fetch(id, 10)
      led.leader.appended(1_000, 1)
      t.ok(led.leader.awaits(id, facts), what)
      change(led)
      t.notOk(led.leader.awaits(id, facts), what)
    }
  },
)
