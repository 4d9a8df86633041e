import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { clusterProblems } from '../../../src/node/status/cluster-problems.ts'
import { ClockWatch } from '../../../src/node/status/clock-watch.ts'
import { virtualQuorum } from '../../support/virtual-quorum.ts'
import { inside } from '../../support/inside.ts'

const minuteMs = 60_000

for (const [skewMs, message] of [
  [20 * minuteMs, /node 2 is 1200 s ahead of the majority's/],
  [-20 * minuteMs, /node 2 is 1200 s behind the majority's/],
] as const)
  t.test(
    `a voter whose clock is off by ${skewMs} ms leads only briefly, with the majority's time`,
    async (t) => {
      const { time, node, faults, status, write } = await virtualQuorum(t)
      faults(2).skewMs = skewMs
      await time.advance(2_000)
      t.match(clusterProblems([await status(1)]), {
        length: 1,
        0: { nodeId: 2, code: 'STORE_CLOCK_SKEW', message },
      })
      await time.settle(node(1).members.transferLeadership(2))
      t.ok(Math.abs(await write(2)) < 1_000)
      t.equal(inside(node(2)).leadership.isOwn, true)
      await time.advance(3_000)
      t.equal(inside(node(2)).leadership.isOwn, false)
      faults(2).skewMs = 0
      await time.advance(2_000)
      t.same(clusterProblems([await status(2)]), [])
    },
  )

t.test('a wrong clock stays wrong when another voter has stopped', async (t) => {
  const { time, network, node, faults, status, write } = await virtualQuorum(t)
  faults(2).skewMs = 20 * minuteMs
  await time.advance(2_000)
  network.kill('node-3')
  await time.advance(minuteMs)
  await time.settle(node(1).members.transferLeadership(2))
  t.ok(Math.abs(await write(2)) < 1_000)
  t.match((await status(2)).problems, [{ code: 'STORE_CLOCK_SKEW' }, { code: 'STORE_VOTER_AWAY' }])
})

t.test('clocks that jump together are right at once, as a manual clock is', async (t) => {
  const { time, faults, status, write } = await virtualQuorum(t)
  for (const id of [1, 2, 3]) faults(id).skewMs = 20 * minuteMs
  t.ok((await write(1)) > 19 * minuteMs)
  await time.advance(15_000)
  t.match(await status(1), { role: 'leader', spareVoters: 1 })
  t.same(clusterProblems([await status(1)]), [])
})

t.test('without a majority, each voter keeps its time, and reports the difference', async (t) => {
  const { time, faults, status, write } = await virtualQuorum(t)
  faults(1).skewMs = 10 * minuteMs
  faults(2).skewMs = -10 * minuteMs
  await time.advance(15_000)
  t.ok((await write(1)) > 9 * minuteMs)
  t.same(
    clusterProblems([await status(1)]).map(({ code, message }) => [code, message.includes('no majority')]),
    [1, 2, 3].map(() => ['STORE_CLOCK_SKEW', true]),
  )
})

t.test('a write before a jump is noticed leaves the log ahead, which is a problem until then', async (t) => {
  const { time, faults, status, write } = await virtualQuorum(t)
  faults(1).skewMs = minuteMs
  await write(1)
  faults(1).skewMs = 0
  await time.advance(15_000)
  t.match(clusterProblems([await status(1)]), {
    length: 1,
    0: { code: 'STORE_LOG_TIME_AHEAD', message: /4\d s ahead/ },
  })
  await time.advance(20_000)
  t.same(clusterProblems([await status(1)]), [])
})

t.test('a clock is wrong only if a majority agrees, and it belongs to none', async (t) => {
  for (const [offsets, expected] of [
    [[30, 31], 0],
    [[31, 40], 31],
    [[-25, -50], 0],
    [[100], 0],
    [[100, undefined], 0],
    [[0, 100, 100], 0],
    [[0, 100, 110, 120], 110],
  ] as const) {
    const own = manualClock()
    const watch = new ClockWatch(own)
    const sample = (seconds: number) => ({
      offsetMs: 1_000 * seconds,
      leadMs: own.wallTime() + 1_000 * seconds,
    })
    watch.compare(
      1,
      offsets.map((seconds, index) => ({
        id: index + 2,
        isResponding: true,
        clock: seconds === undefined ? undefined : sample(seconds),
      })),
    )
    t.equal((watch.agreed.wallTime() - own.wallTime()) / 1_000, expected, offsets.join())
  }
})
