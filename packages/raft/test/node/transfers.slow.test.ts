import t from 'tap'
import { type Layout, unequalQuorum } from './unequal-quorum.ts'

for (const roundTripMs of [20, 70])
  for (const pipelinesFetches of [false, true])
    t.test(
      `50 transfers reach a voter at ${roundTripMs} ms with one election each, pipelined: ${pipelinesFetches}`,
      async (t) => {
        const { reached } = await unequalQuorum(t, { roundTripMs, tuning: { pipelinesFetches } })
        t.equal(await reached(50), 50)
      },
    )

const five = [1, 2, 3, 4, 5]
const lateResignationTo =
  (...ids: number[]): NonNullable<Layout['extraMs']> =>
  (to, { type }) =>
    type === 'end-quorum-epoch' && ids.includes(to) ? 60 : 0

const layouts: Record<string, Layout> = {
  'among five voters': { roundTripMs: 70, voters: five },
  'with a slow disk': { roundTripMs: 1, syncMs: (id) => (id === 3 ? 100 : 1) },
  'if refused fetches overtake the resignation': { roundTripMs: 70, extraMs: lateResignationTo(2, 3) },
  'if one of five voters gets the resignation late': {
    roundTripMs: 70,
    voters: five,
    extraMs: lateResignationTo(2),
  },
  'if another voter still has pipelined responses to store': {
    roundTripMs: 70,
    syncMs: (id) => (id === 2 ? 60 : 1),
    tuning: { pipelinesFetches: true },
  },
  'whose neighbours have promised a lease': {
    roundTripMs: 120,
    voters: five,
    far: [2, 3, 4, 5],
    syncMs: (id) => (id === 3 ? 1 : 10 * id),
    tuning: { readLease: {} },
  },
}
for (const [name, layout] of Object.entries(layouts))
  t.test(`a transfer reaches its target ${name}`, async (t) => {
    const { reached } = await unequalQuorum(t, layout)
    t.equal(await reached(12), 12)
  })

for (const voters of [[1, 2, 3], five]) {
  t.test(`${voters.length} voters wait half an election timeout for a silent target`, async (t) => {
    const { network, transfer } = await unequalQuorum(t, { roundTripMs: 1, voters })
    network.isolate(3)
    const { elections, pauseMs } = await transfer()
    t.equal(elections, 1)
    t.ok(pauseMs > 500 && pauseMs < 650, `${pauseMs} ms`)
  })

  t.test(`${voters.length} voters do not wait for a target whose process has ended`, async (t) => {
    const { clock, node, transfer } = await unequalQuorum(t, { roundTripMs: 1, voters })
    await clock.settle(node(3).close())
    const { elections, pauseMs } = await transfer()
    t.equal(elections, 1)
    t.ok(pauseMs < 10, `${pauseMs} ms`)
  })
}
