import t from 'tap'
import type { Batch } from '@quorate/base'
import { votersIn } from '../../src/core/control-records.ts'
import type { Effect } from '../../src/core/effects.ts'
import type { RaftRequest } from '../../src/messages.ts'
import {
  batch,
  CoreHarness,
  fetched,
  namedVoters,
  replies,
  requests,
  voteRequest,
  writes,
} from './harness.ts'

/** The log of a quorum that has not begun: it says nothing. */
const nothing = { base: namedVoters(1, 2, 3), isRecorded: false, records: [] }

const begin = { type: 'begin-quorum-epoch', clusterId: 'c', epoch: 7, leaderId: 2, voterId: 1 } as const

function quorumsIn(effects: readonly Effect[]): unknown[] {
  const batches = writes(effects).flatMap((write) => write.batches ?? [])
  return batches.flatMap((written) => votersIn(written)?.quorumId ?? [])
}

/** A record that names the voters and quorum `quorumId`, as its first leader appends it. */
function naming(quorumId: string, baseOffset: number, epoch: number): Batch {
  const record = { type: 6, version: 0, quorumId, voters: namedVoters(1, 2, 3) }
  return { ...batch(baseOffset, epoch), attributes: 1, payload: Buffer.from(JSON.stringify(record)) }
}

t.test('the first leader draws the id of the quorum, and the log names it', async (t) => {
  let seed = 0
  const node = new CoreHarness({ history: nothing, random: () => (seed = (seed + 0.37) % 1) })
  const [quorumId, ...others] = quorumsIn(node.lead())
  t.match(quorumId, /^[A-Za-z0-9]{22}$/)
  t.same(others, [])

  const next = new CoreHarness()
  t.same(quorumsIn(next.lead()), [], 'a later leader finds it there')
})

t.test('every request names the quorum', async (t) => {
  const leader = new CoreHarness()
  const asked = leader.at(leader.core.deadlineMs)
  t.match(requests(asked), [{ request: { type: 'vote', quorumId: 'q' } }, { request: { quorumId: 'q' } }])
  const follower = new CoreHarness()
  t.match(requests(follower.follow(1)), [{ request: { type: 'fetch', quorumId: 'q' } }])
  const announced = new CoreHarness().lead()
  t.match(requests(announced).at(-1), { request: { type: 'begin-quorum-epoch', quorumId: 'q' } })
})

t.test('what comes from another quorum is refused by name, and changes nothing', async (t) => {
  const asked: readonly RaftRequest[] = [
    { ...voteRequest, epoch: 7, endOffset: 99, lastEpoch: 6 },
    { ...voteRequest, epoch: 7, endOffset: 99, lastEpoch: 6, preVote: true },
    begin,
    { type: 'end-quorum-epoch', clusterId: 'c', epoch: 7, leaderId: 2, preferredSuccessors: [1] },
    { type: 'read-index', clusterId: 'c', epoch: 0 },
  ]
  for (const request of asked) {
    const node = new CoreHarness()
    const effects = node.request({ ...request, quorumId: 'other' })
    t.match(replies(effects), [{ error: 'INCONSISTENT_QUORUM_ID', quorumId: 'q' }], request.type)
    t.match([effects.length, node.core.epoch], [1, 0], request.type)
  }
})

t.test('a leader serves no follower of another quorum, also before it committed anything', async (t) => {
  const node = new CoreHarness({ history: nothing })
  node.lead()
  t.equal(node.core.quorumId, undefined)
  const fetch = {
    type: 'fetch',
    clusterId: 'c',
    quorumId: 'other',
    epoch: 1,
    replicaId: 3,
    replicaDirectoryId: 'd3',
    fetchOffset: 9,
    lastFetchedEpoch: 5,
    highWatermark: 9,
    maxWaitMs: 0,
    readRound: 0,
  } as const
  t.match(replies(node.request(fetch)), [{ error: 'INCONSISTENT_QUORUM_ID' }])
})

t.test('a node that another quorum refuses warns, and treats it as no response', async (t) => {
  const node = new CoreHarness()
  const asked = node.at(node.core.deadlineMs)
  const error = 'INCONSISTENT_QUORUM_ID'
  const effects = node.answer(asked, 2, {
    type: 'vote',
    error,
    epoch: 9,
    leaderId: 2,
    quorumId: 'other',
    granted: false,
  })
  t.match(effects, [{ type: 'warning', code: error, peer: 2, message: /quorum other .* quorum q:/ }])
  t.match(node.core, { role: 'prospective', epoch: 0, leaderId: undefined })
})

t.test('a late refusal by the quorum that a node has since joined is ignored', async (t) => {
  const node = new CoreHarness()
  const asked = node.at(node.core.deadlineMs)
  const refusal = { type: 'vote', error: 'INCONSISTENT_QUORUM_ID', epoch: 9, granted: false } as const
  t.same(node.answer(asked, 2, { ...refusal, leaderId: 2, quorumId: 'q' }), [])
})

t.test('a node belongs to the quorum of its log from its first commit on, and remembers it', async (t) => {
  const node = new CoreHarness({ history: nothing })
  const received = node.answer(node.follow(1), 2, fetched(1, [batch(0, 1), naming('a', 1, 1)]))
  const next = node.written(received)
  t.equal(node.core.quorumId, undefined, 'the record may be cut yet')
  t.notOk(requests(next)[0]?.request.quorumId)

  const committed = node.answer(next, 2, fetched(1, [], 2))

  t.equal(node.core.quorumId, 'a')
  t.match(writes(committed), [{ hardState: { epoch: 1, quorumId: 'a', highWatermark: 2 } }])
  const restarted = new CoreHarness({ history: nothing, hardState: { epoch: 1, quorumId: 'a' } })
  t.equal(restarted.core.quorumId, 'a')
})

t.test('a log whose quorum never committed yields to the established quorum', async (t) => {
  const records = [{ offset: 1, quorumId: 'a', voters: namedVoters(1, 2, 3) }]
  const epochs = [{ epoch: 1, startOffset: 0 }]
  const node = new CoreHarness({
    history: { ...nothing, records },
    endOffset: 2,
    epochs,
    hardState: { epoch: 1 },
  })

  const following = node.request({ ...begin, quorumId: 'b' })
  const fetching = [...following, ...node.written(following)]
  const cut = node.answer(fetching, 2, { ...fetched(7, []), divergingEpoch: { epoch: 0, endOffset: 0 } })
  const again = node.answer(node.written(cut), 2, fetched(7, [batch(0, 7), naming('b', 1, 7)]))
  node.answer(node.written(again), 2, fetched(7, [], 2))

  t.equal(node.core.quorumId, 'b')
})

t.test('a log whose quorum never committed starts no election once another quorum refuses it', async (t) => {
  const records = [{ offset: 1, quorumId: 'a', voters: namedVoters(1, 2, 3) }]
  const epochs = [{ epoch: 1, startOffset: 0 }]
  const node = new CoreHarness({ history: { ...nothing, records }, endOffset: 2, epochs })
  const asked = node.at(node.core.deadlineMs)
  const error = 'INCONSISTENT_QUORUM_ID'
  node.answer(asked, 2, { type: 'vote', error, epoch: 7, quorumId: 'b', granted: false })
  node.answer(asked, 3, { type: 'vote', epoch: 1, granted: true })
  t.match(node.core, { quorumId: 'b', role: 'unattached', epoch: 1 })
})

t.test('a snapshot records its quorum', async (t) => {
  const snapshot = { endOffset: 5, epoch: 3 }
  const node = new CoreHarness({
    snapshot,
    history: { base: namedVoters(1, 2, 3), isRecorded: true, quorumId: 'a', records: [] },
  })
  t.equal(node.core.quorumId, 'a')
})
