import t from 'tap'
import { quorumTroubles } from '../../src/backends/raft/quorum-health.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const voters = [{ id: 1 }, { id: 2 }, { id: 3 }]
const facts = { isListed: false, joinsAutomatically: false, loadedPieces: undefined }
const fetching = { id: 2, voter: true, lastFetchAgoMs: 5, lastCaughtUpAgoMs: 5 }

for (const [title, status, lacksLeader] of [
  ['a node that knows no leader', { leaderId: undefined, leaderHeardAgoMs: 5 }, true],
  ['a follower whose leader responds', { leaderId: 2, leaderHeardAgoMs: 5 }, false],
  ['a follower that was only told of its leader', { leaderId: 2, leaderHeardAgoMs: 9_000 }, true],
  ['a leader from which no voter has fetched', { leaderId: 1, replicas: [{ id: 2, voter: true }] }, true],
  ['a leader with a majority', { leaderId: 1, replicas: [fetching] }, false],
  ['the only voter', { leaderId: 1, voters: [{ id: 1 }] }, false],
] as const)
  t.test(`${title} ${lacksLeader ? 'lacks' : 'has'} a working leader`, async (t) => {
    const all: Any = { id: 1, voters, replicas: [], appliedOffset: 3, highWatermark: 3, ...status }
    t.equal(
      [...quorumTroubles(all, facts)].some(({ code }) => code === 'STORE_NO_LEADER'),
      lacksLeader,
    )
  })

t.test('a transfer is a problem once it has not advanced for 20 s', async (t) => {
  const status: Any = { id: 4, voters, leaderId: 2, leaderHeardAgoMs: 5, catchUpBytes: 700 }
  const troubles = [...quorumTroubles(status, facts)]
  t.equal(troubles.length, 1)
  t.match(troubles[0], { code: 'STORE_NODE_BEHIND', afterMs: 20_000, progress: 700 })
})

t.test('a batch that exceeds the frame limit is a problem that names its offset and size', async (t) => {
  const oversizedBatch = { offset: 12, bytes: 300_000 }
  const status: Any = { id: 1, voters: [{ id: 1 }], leaderId: 1, replicas: [], oversizedBatch }
  t.match(
    [...quorumTroubles(status, facts)],
    [{ code: 'STORE_BATCH_EXCEEDS_FRAME', message: /offset 12 has 300000 bytes/, details: oversizedBatch }],
  )
})
