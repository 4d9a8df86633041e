import t from 'tap'
import type { Effect } from '../../../src/core/effects.ts'
import type { VoteRequest, VoteResponse } from '../../../src/messages.ts'
import { CoreHarness, namedVoters, replies, requests, voteRequest, writes } from '../harness.ts'

/** A voter whose log is empty and names nobody. */
function emptyVoter(hardState = { epoch: 0 }): CoreHarness {
  return new CoreHarness({
    history: { base: namedVoters(1, 2, 3), isRecorded: false, records: [] },
    hardState,
  })
}

const granted: VoteResponse = { type: 'vote', epoch: 0, granted: true }
/** What a voter answers that has a log of quorum `a`, and knows no leader. */
const refused: VoteResponse = { type: 'vote', epoch: 0, granted: false, quorumId: 'a' }

function stand(node: CoreHarness): Effect[] {
  return node.at(node.core.deadlineMs)
}

t.test('an empty log is elected once every voter has said that it knows of no quorum', async (t) => {
  const node = emptyVoter()
  const asked = stand(node)
  node.answer(asked, 2, granted)
  t.equal(node.core.role, 'prospective', 'node 3 may have a log')
  node.answer(asked, 3, granted)
  t.equal(node.core.role, 'candidate')
})

t.test('a quorum begins without a voter that has not answered for ten election timeouts', async (t) => {
  const node = emptyVoter()
  while (node.core.role !== 'candidate') {
    const asked = stand(node)
    if (requests(asked).length > 0) node.answer(asked, 2, granted)
  }
  t.ok(node.nowMs >= 10_000 && node.nowMs < 13_000, `it stood after ${node.nowMs} ms`)
})

t.test('a voter that lost its disk and is named as successor asks the others first', async (t) => {
  const node = emptyVoter()
  node.request({ type: 'end-quorum-epoch', clusterId: 'c', epoch: 4, leaderId: 2, preferredSuccessors: [1] })
  stand(node)
  t.equal(node.core.role, 'prospective')
})

t.test('a log that is not empty is elected by a majority, whether the others answer or not', async (t) => {
  const node = new CoreHarness()
  node.answer(stand(node), 2, granted)
  t.equal(node.core.role, 'candidate')
})

t.test('a voter with an empty log that meets a quorum does not bootstrap another, and warns', async (t) => {
  const node = emptyVoter()
  const asked = stand(node)
  node.answer(asked, 2, granted)

  const met = node.answer(asked, 3, refused)

  t.match(met, [{ type: 'write' }, { type: 'warning', code: 'QUORUM_EXISTS', peer: 3, message: /quorum a/ }])
  t.match(writes(met), [{ hardState: { quorumId: 'a' } }])
  node.written(met)
  for (let round = 0; round < 20; round += 1) {
    const looking = stand(node)
    t.notMatch(requests(looking), [{ request: { type: 'vote' } }])
    const [question] = requests(looking)
    if (question !== undefined)
      node.answer(looking, question.to, {
        type: 'fetch',
        error: 'NOT_LEADER',
        epoch: 0,
        highWatermark: 0,
        batches: [],
      })
  }
})

t.test('nor does it help others to begin one, also after a restart', async (t) => {
  const node = emptyVoter({ epoch: 0, quorumId: 'a' } as { epoch: number })
  for (const preVote of [true, false]) {
    t.match(replies(node.request({ ...voteRequest, preVote })), [{ granted: false, quorumId: 'a' }])
  }
  const withLog = { ...voteRequest, quorumId: 'a', epoch: 5, lastEpoch: 4, endOffset: 9 }
  t.match(replies(node.request(withLog)), [{ granted: true }], 'a log of that quorum has its vote')
})

t.test('an empty majority reports the voter that it waits for', async (t) => {
  const node = emptyVoter()
  const asked = stand(node)
  node.answer(asked, 2, granted)
  node.fail(asked, 3, 'refused')
  t.same(node.core.awaitedVoters, [3])
  stand(node)
  node.answer(stand(node), 2, refused)
  t.same(node.core.awaitedVoters, [], 'until it finds that a quorum exists')
})

t.test('a bootstrap is held up only by a request of an existing quorum for another disk', async (t) => {
  const { quorumId: _, ...ofNoQuorum } = voteRequest
  const grantsAfter = (request: VoteRequest): boolean => {
    const node = emptyVoter()
    node.fail(stand(node), 3, 'refused')
    node.request({ ...request, epoch: 0, preVote: true })
    const [reply] = replies(node.request({ ...ofNoQuorum, epoch: 1, preVote: true }))
    return reply?.type === 'vote' && reply.granted
  }
  t.notOk(grantsAfter({ ...voteRequest, voterDirectoryId: 'old' }))
  t.ok(grantsAfter({ ...ofNoQuorum, voterDirectoryId: 'old' }), 'a request without a quorum')
  t.ok(grantsAfter(voteRequest), 'a request for this disk')
})
