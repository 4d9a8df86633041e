import t from 'tap'
import type { Effect } from '../../../src/core/effects.ts'
import { votersIn } from '../../../src/core/control-records.ts'
import type { VoteResponse } from '../../../src/messages.ts'
import { CoreHarness, replies, requests, voteRequest, writes } from '../harness.ts'

/** A voter whose log is empty and names nobody. */
function emptyVoter(hardState = { epoch: 0 }): CoreHarness {
  return new CoreHarness({
    history: { base: [{ id: 1 }, { id: 2 }, { id: 3 }], isRecorded: false, records: [] },
    hardState,
  })
}

const granted: VoteResponse = { type: 'vote', epoch: 0, granted: true }
/** What a voter answers that has a log of quorum `a`, and knows no leader. */
const refused: VoteResponse = { type: 'vote', epoch: 0, granted: false, quorumId: 'a' }

function stand(node: CoreHarness): Effect[] {
  return node.at(node.core.deadlineMs)
}

/** Both others grant a pre-vote, and name their directories. @returns the vote requests */
function becomeCandidate(node: CoreHarness): Effect[] {
  const asked = stand(node)
  const stood = [2, 3].flatMap((id) => node.answer(asked, id, { ...granted, directoryId: `d${id}` }))
  return [...stood, ...node.written(stood)]
}

const { quorumId: _, ...firstRequest } = { ...voteRequest, epoch: 0, preVote: true }

t.test('an empty log is elected once every voter has said that it knows of no quorum', async (t) => {
  const node = emptyVoter()
  const asked = stand(node)
  node.answer(asked, 2, granted)
  t.equal(node.core.role, 'prospective', 'node 3 may have a log')
  node.answer(asked, 3, granted)
  t.equal(node.core.role, 'candidate')
})

t.test('a quorum never begins without a voter', async (t) => {
  const node = emptyVoter()
  while (node.nowMs < 600_000) {
    const asked = stand(node)
    if (requests(asked).length > 0) node.answer(asked, 2, granted)
  }
  t.equal(node.core.epoch, 0)
})

t.test('nor against one that has a log, but knows of nothing committed', async (t) => {
  const node = emptyVoter()
  const asked = stand(node)
  node.answer(asked, 2, granted)
  node.answer(asked, 3, { ...granted, granted: false })
  t.match(node.core, { role: 'unattached', epoch: 0, awaitedVoters: { length: 0 } })
})

t.test('a log that ends before the first voters record needs every voter too', async (t) => {
  const history = { base: [{ id: 1 }, { id: 2 }, { id: 3 }], isRecorded: false, records: [] }
  const node = new CoreHarness({ history, endOffset: 1, epochs: [{ epoch: 1, startOffset: 0 }] })
  node.answer(stand(node), 2, { ...granted, epoch: 1 })
  t.equal(node.core.role, 'prospective')
})

t.test('a voter names its directory and its list in the first round of a bootstrap', async (t) => {
  t.match(replies(emptyVoter().request(firstRequest)), [
    { granted: true, directoryId: 'd1', voterIds: [1, 2, 3] },
  ])
  t.match(replies(new CoreHarness().request({ ...voteRequest, voterDirectoryId: 'd1' })), [
    { granted: true, directoryId: undefined },
  ])
})

t.test('the directories of the pre-vote must all vote, and the first record names them', async (t) => {
  const node = emptyVoter()
  const asked = becomeCandidate(node)
  t.match(requests(asked), [{ request: { voterDirectoryId: 'd2' } }, { request: { voterDirectoryId: 'd3' } }])
  node.answer(asked, 2, { ...granted, epoch: 1 })
  t.equal(node.core.role, 'candidate')

  const won = node.answer(asked, 3, { ...granted, epoch: 1 })

  const named = writes(won).flatMap(({ batches = [] }) => batches.flatMap((batch) => votersIn(batch) ?? []))
  t.match(named, [{ voters: [1, 2, 3].map((id) => ({ id, directoryId: `d${id}` })) }])
})

t.test('a disk that is replaced between the two rounds ends the election', async (t) => {
  const node = emptyVoter()
  const asked = becomeCandidate(node)
  node.answer(asked, 2, { ...granted, epoch: 1 })
  node.answer(asked, 3, { ...granted, granted: false, error: 'INVALID_VOTER_KEY' })
  t.equal(node.core.role, 'unattached')
  const again = requests(stand(node)).map(({ request }) => request)
  t.match(again, [{ preVote: true, voterDirectoryId: undefined }, { voterDirectoryId: undefined }])
})

t.test('a voter that lost its disk and is named as successor asks the others first', async (t) => {
  const node = emptyVoter()
  node.request({ type: 'end-quorum-epoch', clusterId: 'c', epoch: 4, leaderId: 2, preferredSuccessors: [1] })
  stand(node)
  t.equal(node.core.role, 'prospective')
})

t.test(
  'a log that names the voters is elected by a majority, whether the others answer or not',
  async (t) => {
    const node = new CoreHarness()
    node.answer(stand(node), 2, granted)
    t.equal(node.core.role, 'candidate')
  },
)

t.test('a voter that is named by id alone counts only if all voters agree', async (t) => {
  const history = {
    base: [{ id: 1 }, { id: 2 }, { id: 3, directoryId: 'd3' }],
    isRecorded: true,
    records: [],
  }
  const roleAfter = (...ids: number[]) => {
    const node = new CoreHarness({ history })
    const asked = stand(node)
    for (const id of ids) node.answer(asked, id, granted)
    return node.core.role
  }
  t.same([roleAfter(2), roleAfter(3)], ['prospective', 'candidate'])

  const node = new CoreHarness({ history: { ...history, base: [{ id: 1 }, { id: 2 }, { id: 3 }] } })
  node.lead()
  t.equal(node.core.role, 'leader')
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
    t.match(replies(node.request({ ...firstRequest, preVote })), [{ granted: false, quorumId: 'a' }])
  }
  const withLog = { ...voteRequest, quorumId: 'a', epoch: 5, lastEpoch: 4, endOffset: 9 }
  t.match(replies(node.request(withLog)), [{ granted: true }], 'a log of that quorum has its vote')
})

t.test('an empty voter reports every voter that it waits for', async (t) => {
  const node = emptyVoter()
  const first = stand(node)
  node.fail(first, 2, 'refused')
  node.fail(first, 3, 'timeout')
  t.same(node.core.awaitedVoters, [2, 3], 'also after the first failure has ended the election')

  const second = stand(node)
  node.answer(second, 3, { ...granted, granted: false, error: 'INVALID_VOTER_KEY' })
  node.answer(second, 2, granted)
  t.same(node.core.awaitedVoters, [3], 'a node that joins takes no part')

  node.answer(stand(node), 2, refused)
  t.same(node.core.awaitedVoters, [], 'until it finds that a quorum exists')
})

t.test('an empty voter warns if a candidate with a log asks for another directory', async (t) => {
  const warnings = (effects: Effect[]) => effects.filter(({ type }) => type === 'warning')
  const other = { ...voteRequest, voterDirectoryId: 'old' }
  t.match(warnings(emptyVoter().request(other)), [{ code: 'QUORUM_EXISTS', message: /quorum q/ }])
  t.same(warnings(emptyVoter().request(voteRequest)), [], 'a request for this disk')
  t.same(warnings(emptyVoter().request({ ...firstRequest, voterDirectoryId: 'old' })), [], 'a bootstrap')
})
