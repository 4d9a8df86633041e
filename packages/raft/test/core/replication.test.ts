import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { heldByMajority } from '../../src/core/voters/quorum.ts'
import { Outcomes, WatchedProposal } from '../../src/driver/proposals/outcomes.ts'
import type { FetchResponse } from '../../src/messages.ts'
import { batch, CoreHarness, fetched, replies, requests, writes } from './harness.ts'

const payload = { payload: new Uint8Array([1]), count: 1, attributes: 0, timestampMs: 0 }

t.test('a majority counts only voters that fetch from their own disk', async (t) => {
  const voters = [1, 2, 3, 4].map((id) => ({ id, directoryId: `d${id}` }))
  const at = (ends: readonly number[]) =>
    new Map(ends.map((end, index) => [index + 2, { directoryId: `d${index + 2}`, isJoiner: false, end }]))
  const held = (own: number, ends: readonly number[]) => {
    const counted = voters.slice(0, ends.length + 1)
    return heldByMajority(
      counted,
      { self: counted[0], progress: at(ends) },
      { own, of: ({ end }) => end, none: 0 },
    )
  }
  t.equal(held(9, [5, 3]), 5)
  t.equal(held(9, [5, 4, 3]), 4, 'with four voters three must hold it')
  t.equal(held(9, []), 9)
})

t.test('a batch is committed when a majority acknowledged it, the leader’s own disk included', async (t) => {
  const node = new CoreHarness()
  node.lead()
  t.equal(node.core.highWatermark, 0)
  node.fetchFrom(2, 1, 1)
  t.equal(node.core.highWatermark, 1, 'the leader change record')
  const proposed = node.step({ type: 'propose', payload })
  node.fetchFrom(2, 2, 1)
  t.equal(node.core.highWatermark, 1, 'node 2 holds it, this disk does not yet')
  const effects = node.written(proposed)
  t.same(
    effects.filter((effect) => effect.type === 'commit'),
    [{ type: 'commit', highWatermark: 2 }],
  )
})

t.test('an observer’s acknowledgement does not count', async (t) => {
  const node = new CoreHarness()
  node.lead()
  node.fetchFrom(9, 1, 1)
  t.equal(node.core.highWatermark, 0)
})

t.test('a fetch is answered when there is something new, or its time is up', async (t) => {
  const node = new CoreHarness()
  node.lead()
  const parked = node.fetchFrom(9, 1, 1)
  t.same(replies(parked), [])
  const proposed = node.step({ type: 'propose', payload })
  t.match(
    proposed.filter((effect) => effect.type === 'reply-batches'),
    [{ from: 1, response: { epoch: 1, leaderId: 1 } }],
  )
  t.same(replies(node.fetchFrom(9, 2, 1)), [])
  t.match(replies(node.at(node.nowMs + 500)), [{ type: 'fetch', batches: [] }])
})

t.test('a fetch from a diverging log gets the point of divergence', async (t) => {
  const epochs = [
    { epoch: 1, startOffset: 0 },
    { epoch: 3, startOffset: 4 },
  ]
  const node = new CoreHarness({ endOffset: 6, epochs })
  node.lead()
  t.match(replies(node.fetchFrom(2, 5, 2)), [{ divergingEpoch: { epoch: 1, endOffset: 4 } }])
  t.match(replies(node.fetchFrom(2, 5, 1)), [{ divergingEpoch: { epoch: 1, endOffset: 4 } }])
  t.match(replies(node.fetchFrom(2, 99, 3)), [{ divergingEpoch: { epoch: 3, endOffset: 6 } }])
  t.notMatch(replies(node.fetchFrom(2, 4, 1)), [{ divergingEpoch: {} }])
})

t.test('a fetch of another epoch is refused with the epoch that counts', async (t) => {
  const node = new CoreHarness()
  node.lead()
  const fetch = {
    type: 'fetch',
    clusterId: 'c',
    replicaId: 2,
    replicaDirectoryId: 'd2',
    fetchOffset: 0,
  } as const
  const rest = { lastFetchedEpoch: 0, highWatermark: 0, maxWaitMs: 0, readRound: 0 }
  t.match(replies(node.request({ ...fetch, ...rest, epoch: 0 })), [
    { error: 'FENCED_LEADER_EPOCH', epoch: 1, leaderId: 1 },
  ])
  t.match(replies(node.request({ ...fetch, ...rest, epoch: 2 })), [
    { error: 'UNKNOWN_LEADER_EPOCH', epoch: 1 },
  ])
})

t.test('a follower acknowledges a batch only after it is durable', async (t) => {
  const node = new CoreHarness()
  const fetching = node.follow(1)
  t.match(requests(fetching), [{ to: 2, request: { type: 'fetch', fetchOffset: 0 } }])
  const received = node.answer(fetching, 2, fetched(1, [batch(0, 1), batch(1, 1)], 1))
  t.same(requests(received), [], 'no next fetch while the write is under way')
  t.equal(node.core.highWatermark, 0, 'nor is anything applied that this disk could lose')
  const effects = node.written(received)
  t.match(requests(effects), [{ to: 2, request: { type: 'fetch', fetchOffset: 2, lastFetchedEpoch: 1 } }])
  t.equal(node.core.highWatermark, 1)
})

t.test('a follower truncates what the leader lacks, and fetches from there', async (t) => {
  const epochs = [
    { epoch: 1, startOffset: 0 },
    { epoch: 2, startOffset: 3 },
  ]
  const node = new CoreHarness({ endOffset: 5, epochs })
  const fetching = node.follow(4)
  t.match(requests(fetching), [{ request: { fetchOffset: 5, lastFetchedEpoch: 2 } }])
  const response = { ...fetched(4, []), divergingEpoch: { epoch: 1, endOffset: 3 } }
  const cut = node.answer(fetching, 2, response)
  t.same(writes(cut), [{ truncateTo: 3 }])
  t.match(requests(node.written(cut)), [{ request: { fetchOffset: 3, lastFetchedEpoch: 1 } }])
})

t.test('a leader without fetches from a majority resigns and announces it', async (t) => {
  const node = new CoreHarness()
  node.lead()
  const ledSinceMs = node.nowMs
  node.at(ledSinceMs + 1_000)
  node.fetchFrom(2, 1, 1)
  node.at(ledSinceMs + 3_000)
  t.equal(node.core.role, 'leader', 'node 2 fetched in the meantime')
  const effects = node.at(ledSinceMs + 4_000)
  t.equal(node.core.role, 'resigned')
  t.match(requests(effects), [
    { to: 2, request: { type: 'end-quorum-epoch', preferredSuccessors: [2, 3] } },
    { to: 3, request: { type: 'end-quorum-epoch' } },
  ])
})

t.test('a diverging follower still counts for check-quorum', async (t) => {
  const node = new CoreHarness({ hardState: { epoch: 1 } })
  node.lead()
  const ledSinceMs = node.nowMs
  node.at(ledSinceMs + 1_000)
  t.match(replies(node.fetchFrom(2, 7, 1)), [{ divergingEpoch: { epoch: 0, endOffset: 0 } }])
  node.at(ledSinceMs + 3_000)
  t.equal(node.core.role, 'leader', 'node 2 fetched in the meantime')
  t.equal(node.core.highWatermark, 0, 'and acknowledged nothing')
})

t.test('a follower that gets no responses does not count for check-quorum', async (t) => {
  const roleAfter = (waits: number[]) => {
    const node = new CoreHarness()
    node.lead()
    for (const maxWaitMs of waits) {
      node.at(node.nowMs + 1_000)
      node.fetchFrom(2, 0, 0, 0, maxWaitMs)
    }
    return node.core.role
  }
  t.not(roleAfter([500, 0, 0, 0, 0]), 'leader', 'it keeps asking for proof that the leader is alive')
  t.equal(roleAfter([500, 0, 0, 500, 0, 0, 500, 0, 0]), 'leader', 'a response ends its doubt')
})

t.test('fetches that wait are refused as soon as leadership ends', async (t) => {
  const node = new CoreHarness()
  node.lead()
  node.fetchFrom(9, 1, 1)
  const effects = node.step({ type: 'resign' })
  t.match(replies(effects), [{ type: 'fetch', error: 'NOT_LEADER', epoch: 1 }])
})

t.test('an observer finds the leader by asking a voter', async (t) => {
  const node = new CoreHarness({ config: { id: 9 } })
  const asked = node.at(0)
  const [question] = requests(asked)
  t.match(question, { request: { type: 'fetch', maxWaitMs: 0 } })
  const leaderId = question?.to === 2 ? 3 : 2
  const answer = {
    type: 'fetch',
    error: 'NOT_LEADER',
    epoch: 3,
    leaderId,
    highWatermark: 0,
    batches: [],
  } as const
  const effects = node.answer(asked, question?.to ?? 0, answer)
  t.equal(node.core.role, 'follower')
  t.match(requests(node.written(effects)), [{ to: leaderId, request: { type: 'fetch', epoch: 3 } }])
})

t.test('a follower pauses between fetches only if early responses keep bringing nothing', async (t) => {
  const pauses = (response: (index: number) => FetchResponse): boolean => {
    const node = new CoreHarness({ endOffset: 20, epochs: [{ epoch: 1, startOffset: 0 }] })
    let effects = node.follow(1)
    for (let index = 0; index < 20; index += 1) {
      effects = node.answer(effects, 2, response(index))
      effects.push(...node.written(effects))
      if (requests(effects).length === 0) return true
    }
    return false
  }
  t.ok(
    pauses(() => fetched(1, [])),
    'nothing',
  )
  t.notOk(
    pauses((index) => fetched(1, [batch(20 + index, 1)])),
    'batches',
  )
  t.notOk(
    pauses((index) => fetched(1, [], index + 1)),
    'commits',
  )
  t.notOk(
    pauses((index) => ({ ...fetched(1, []), readRound: index + 1 })),
    'read rounds',
  )
})

t.test('a proposal that the next leader’s first record replaced is not taken for committed', async (t) => {
  const epochs = [
    { epoch: 1, startOffset: 0 },
    { epoch: 2, startOffset: 3 },
  ]
  const { core } = new CoreHarness({ endOffset: 5, epochs })
  const outcomes = new Outcomes(manualClock(), 100, core)
  outcomes.applied(5)
  const outcomeAt = (offset: number) =>
    new WatchedProposal(outcomes, { epoch: 1, baseOffset: offset, lastOffset: offset }).outcome
  t.match(await outcomeAt(2), { status: 'committed' })
  t.match(await outcomeAt(3), { status: 'rejected', error: { code: 'RAFT_OVERWRITTEN' } })
})
