import { type ManualClock, manualClock } from '@quorate/base/testing'
import t from 'tap'
import { ClockWatch } from '../../../src/node/status/clock-watch.ts'
import { MemberStatuses } from '../../../src/node/status/member-statuses.ts'
import { encodeReadiness, encodeWatchQuestion } from '../../../src/protocol/messages/status-message.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { virtualQuorum } from '../../support/virtual-quorum.ts'

t.test('no node may stop while the followers cannot reach each other, and every node says why', async (t) => {
  const { time, network, status } = await virtualQuorum(t)
  const spare = async () => [
    (await status(1)).spareVoters,
    (await status(2)).spareVoters,
    (await status(3)).spareVoters,
  ]
  t.same(await spare(), [1, 1, 1])
  network.partition(['node-2'], ['node-3'])
  await time.advance(5_000)
  t.same(await spare(), [0, 0, 0])
  await time.advance(15_000)
  const away = {
    code: 'STORE_VOTER_AWAY',
    details: { nodeId: 3 },
    message: /cannot reach voter 3: .*node-3.*Node 1 reaches it/,
  }
  t.match(await status(2), { ready: true, problems: { length: 1, 0: away } })
  t.match(await status(1), {
    problems: { length: 0 },
    members: [
      { status: undefined },
      { status: { problems: [away] } },
      { status: { problems: [{ details: { nodeId: 2 } }] } },
    ],
  })
  network.heal()
  await time.advance(15_000)
  t.same([await spare(), (await status(2)).problems], [[1, 1, 1], []])
})

t.test('a voter that keeps restarting or losing its link is not spare in its good moments', async (t) => {
  const { time, network, status } = await virtualQuorum(t)
  for (let round = 0; round < 6; round++) {
    network.partition(['node-2'], ['node-3'])
    await time.advance(5_000)
    network.heal()
    await time.advance(5_000)
    if (round > 0) t.equal((await status(1)).spareVoters, 0)
  }
  t.match((await status(2)).problems, [
    { code: 'STORE_VOTER_AWAY', message: /keeps losing contact with voter 3/ },
  ])
  await time.advance(15_000)
  t.match(await status(2), { spareVoters: 1, problems: { length: 0 } })
})

/** Node 1, after it has watched node 2 for 40 seconds. */
async function watched(clock: ManualClock, ask: () => Promise<Uint8Array>) {
  const statuses = new MemberStatuses({ ordering: { nodeId: 1, ask }, clocks: new ClockWatch(clock) })
  const members = [1, 2].map((id) => ({ id, directoryId: `d${id}`, address: `node-${id}`, isVoter: true }))
  for (let second = 0; second < 40; second++) {
    statuses.watch({ nodeId: 1, directoryId: 'd1', members } as Any)
    await clock.advance(1_000)
  }
  return statuses
}

t.test('a voter that restarts between two requests is reported as such', async (t) => {
  const clock = manualClock()
  const ask = async () => {
    const startedMs = Math.floor(clock.now() / 7_000)
    return encodeReadiness({ directoryId: 'd2', offset: 0, ready: true, startedMs }, encodeWatchQuestion())
  }
  const statuses = await watched(clock, ask)
  t.match(statuses.troubles(), [{ code: 'STORE_VOTER_AWAY', message: /voter 2 keeps restarting/ }])
})

t.test('a voter at whose address another node responds is in doubt', async (t) => {
  const status = {
    role: 'follower',
    ready: true,
    offset: 0,
    projections: [],
    rewriteRemaining: 0,
    purge: { stepsRemaining: 0 },
    problems: [],
  }
  for (const [nodeId, directoryId, doubts, why] of [
    [2, 'd2', [], undefined],
    [3, 'd3', [2], /node 3 responds at its address/],
    [2, 'staging', [2], undefined],
  ] as const) {
    const clock = manualClock()
    const report: Any = { directoryId, offset: 0, ready: true, status: { ...status, nodeId } }
    const ask = async () => encodeReadiness(report, encodeWatchQuestion())
    const statuses = await watched(clock, ask)
    t.same(statuses.links.doubts, doubts)
    t.match(statuses.troubles()[0]?.message, why)
  }
})
