import t from 'tap'
import { refusal } from '../../../src/core/refusals.ts'
import type { EndQuorumEpochRequest } from '../../../src/messages.ts'
import { CoreHarness, fetched, replies, requests, voteRequest } from '../harness.ts'

const payload = { payload: new Uint8Array([1]), count: 1, attributes: 0, timestampMs: 0 }

/** Node 2, which led epoch 1, gives up. */
function endQuorumEpoch(preferredSuccessors: readonly number[]): EndQuorumEpochRequest {
  return { type: 'end-quorum-epoch', clusterId: 'c', epoch: 1, leaderId: 2, preferredSuccessors }
}

/** Whether `node` grants a pre-vote to a candidate whose log is up to date. */
function grantsPreVote(node: CoreHarness, candidateId: number): boolean {
  const [reply] = replies(
    node.request({ ...voteRequest, candidateId, preVote: true, lastEpoch: 1, endOffset: 1 }),
  )
  return reply?.type === 'vote' && reply.granted
}

t.test(
  'a leader resigns for the chosen voter as soon as that one holds everything and it is committed',
  async (t) => {
    const node = new CoreHarness()
    node.lead()
    node.fetchFrom(2, 1, 1)
    node.written(node.step({ type: 'propose', payload }))
    node.fetchFrom(2, 2, 1)
    node.step({ type: 'transfer', to: 3 })
    t.equal(node.core.transferringTo, 3)
    t.equal(node.core.role, 'leader', 'node 3 lacks something')
    const effects = node.fetchFrom(3, 2, 1)
    t.equal(node.core.role, 'resigned')
    t.match(
      requests(effects).filter(({ to }) => to === 3),
      [{ request: { type: 'end-quorum-epoch', preferredSuccessors: [3] } }],
      'node 3 stands first although node 2 has as much',
    )
  },
)

t.test('a transfer to a voter that does not catch up is cancelled, and the leader stays', async (t) => {
  const node = new CoreHarness()
  node.lead()
  node.step({ type: 'transfer', to: 3 })
  const startedMs = node.nowMs
  node.fetchFrom(2, 1, 1)
  const effects = node.at(startedMs + 1_000)
  t.equal(node.core.role, 'leader')
  t.equal(node.core.transferringTo, undefined)
  t.match(
    effects.filter((effect) => effect.type === 'transfer-taken-back'),
    [{ to: 3 }],
  )
})

t.test('the first named successor starts an election immediately, without pre-votes', async (t) => {
  const node = new CoreHarness()
  node.follow(1)
  const effects = node.confirmed(endQuorumEpoch([1, 3]))
  t.equal(node.core.role, 'candidate')
  t.equal(node.core.epoch, 2)
  t.match(
    requests(effects).map(({ to, request }) => [to, request]),
    [
      [2, { type: 'read-index' }],
      [2, { type: 'vote', preVote: false, epoch: 2 }],
      [3, { type: 'vote', preVote: false, epoch: 2 }],
    ],
  )
})

t.test('a resignation is confirmed by a refused fetch, if that arrives first', async (t) => {
  const node = new CoreHarness()
  const fetching = node.follow(1)
  const asking = node.request(endQuorumEpoch([1, 3]))
  t.equal(node.core.role, 'follower')
  const refused = node.answer(fetching, 2, refusal('fetch', { error: 'NOT_LEADER', epoch: 1 }, 0))
  t.equal(node.core.role, 'candidate')
  t.same(replies(refused), [{ type: 'end-quorum-epoch', epoch: 1, quorumId: 'q' }])
  const late = node.answer(asking, 2, { type: 'read-index', error: 'NOT_LEADER', epoch: 1, offset: 0 })
  t.same(replies(late), [], 'the resignation gets one response')
})

t.test('a resignation is not confirmed by a fetch that is refused for another reason', async (t) => {
  const node = new CoreHarness()
  const fetching = node.follow(1)
  node.request(endQuorumEpoch([1, 3]))
  t.same(
    node
      .answer(fetching, 2, refusal('fetch', { error: 'INVALID_REQUEST', epoch: 1 }, 0))
      .filter(({ type }) => type !== 'warning'),
    [],
  )
  t.equal(node.core.role, 'follower')
})

t.test('the other voters leave the successor a head start, and ask for pre-votes if it fails', async (t) => {
  const node = new CoreHarness()
  node.follow(1)
  node.confirmed(endQuorumEpoch([3, 1]))
  t.equal(node.core.role, 'follower')
  const startMs = node.core.deadlineMs
  t.ok(startMs >= 50 && startMs <= 100, 'the jitter, and a random time within it')
  node.at(startMs)
  t.equal(node.core.role, 'prospective')
})

t.test('a voter helps only the target of a transfer, for half an election timeout', async (t) => {
  const node = new CoreHarness({ voters: [1, 2, 3, 4] })
  const fetching = node.follow(1)
  node.confirmed(endQuorumEpoch([3]))
  node.fail(fetching, 2, 'refused')
  t.notOk(grantsPreVote(node, 4))
  t.ok(grantsPreVote(node, 3))
  node.at(499)
  t.equal(node.core.role, 'follower')
  node.at(600)
  t.equal(node.core.role, 'prospective')
})

for (const failure of ['is unreachable', 'refuses'])
  t.test(`a resigning leader names the other voters if the target ${failure}`, async (t) => {
    const node = new CoreHarness()
    node.lead()
    node.fetchFrom(3, 1, 1)
    const resigned = node.step({ type: 'transfer', to: 3 })
    t.notOk(grantsPreVote(node, 2))
    const effects =
      failure === 'refuses'
        ? node.answer(resigned, 3, { type: 'end-quorum-epoch', error: 'SHUTTING_DOWN', epoch: 1 })
        : node.fail(resigned, 3, 'refused')
    t.match(requests(effects), [{ to: 2, request: { type: 'end-quorum-epoch', preferredSuccessors: [2] } }])
    t.ok(grantsPreVote(node, 2))
  })

t.test('the resignation of an old leader is ignored while another is followed', async (t) => {
  const node = new CoreHarness()
  node.follow(2)
  const effects = node.request(endQuorumEpoch([1, 3]))
  t.match(replies(effects), [{ type: 'end-quorum-epoch', error: 'FENCED_LEADER_EPOCH' }])
  t.equal(node.core.role, 'follower')
  t.equal(node.core.epoch, 2)
})

/** A follower with a lease gets the vote request of the target, node 3, before it has confirmed the resignation. */
function promisedVoter() {
  const node = new CoreHarness({ config: { readLease: { durationMs: 500, maxClockDriftRatio: 0.1 } } })
  node.answer(node.follow(1), 2, fetched(1, []))
  const aboutResignation = node.request(endQuorumEpoch([3]))
  const aboutVote = node.request({ ...voteRequest, epoch: 2, candidateId: 3, candidateDirectoryId: 'd3' })
  return { node, aboutResignation, aboutVote }
}

t.test('a promise ends when the leader responds from a later epoch', async (t) => {
  const { node, aboutVote } = promisedVoter()
  const fenced = refusal('read-index', { error: 'FENCED_LEADER_EPOCH', epoch: 2 }, 0)
  t.match(replies(node.answer(aboutVote, 2, fenced)), [{ type: 'vote', granted: true }])
})

t.test('a vote request stays held until the resignation is confirmed', async (t) => {
  const { node, aboutResignation, aboutVote } = promisedVoter()
  const resigned = refusal('read-index', { error: 'NOT_LEADER', epoch: 1 }, 0)
  const again = node.answer(aboutVote, 2, resigned)
  node.answer(aboutResignation, 2, resigned)
  t.match(replies(node.answer(again, 2, resigned)), [{ type: 'vote', granted: true }])
})

t.test('a promise holds if the leader denies the resignation', async (t) => {
  const { node, aboutVote } = promisedVoter()
  const leads = { type: 'read-index', epoch: 1, leaderId: 2, offset: 0 } as const
  t.match(replies(node.answer(aboutVote, 2, leads)), [{ type: 'vote', granted: false, epoch: 1 }])
})
