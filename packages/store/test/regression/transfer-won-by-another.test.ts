// A transfer to a voter that was slow ended with another one as the leader, and was called a success.
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { requestFromLeader } from '../../src/backends/members/leader-request.ts'

/** Asks for node 3 to lead, where `winner` says who wins each election. */
async function transfer(winner: () => number | undefined): Promise<unknown> {
  const clock = manualClock()
  const options = {
    clock,
    timeoutMs: 1_000,
    signal: new AbortController().signal,
    ask: async () => ({ answer: winner() }),
  }
  const [leader] = await Promise.all([
    requestFromLeader(options, { do: 'transfer', to: 3 }),
    clock.advance(2_000),
  ])
  return leader
}

t.test('a transfer continues until the named voter leads', async (t) => {
  const winners = [2, 1, 3]
  t.equal(await transfer(() => winners.shift()), 3)
})

t.test('a transfer to a voter that never wins is refused', async (t) => {
  await t.rejects(
    transfer(() => 2),
    { code: 'STORE_MEMBERS_REFUSED', message: /node 2 was elected/ },
  )
})

t.test('a transfer outlasts many elections, as it must beside leaders of release 0.10', async (t) => {
  let elections = 0
  t.equal(await transfer(() => (++elections < 12 ? 1 + (elections % 2) : 3)), 3)
})
