import t, { type Test } from 'tap'
import type { Effect } from '../../src/core/effects.ts'
import { refusal } from '../../src/core/refusals.ts'
import type { RaftRequest } from '../../src/messages.ts'
import { batch, CoreHarness, fetched, replies, requests, voteRequest, writes } from './harness.ts'

const begin = { type: 'begin-quorum-epoch', clusterId: 'c', epoch: 1, leaderId: 3, voterId: 1 } as const
const end = {
  type: 'end-quorum-epoch',
  clusterId: 'c',
  epoch: 1,
  leaderId: 3,
  preferredSuccessors: [1],
} as const

/** What a message that cannot be true comes to: an answer that refuses it, a warning, and nothing else. */
function assertRefused(t: Test, effects: readonly Effect[]): void {
  t.match(replies(effects), [{ error: 'INVALID_REQUEST' }])
  t.same(
    effects.map(({ type }) => type),
    ['warning', 'reply'],
  )
}

t.test('a claim of a second leader in an epoch is refused', async (t) => {
  const states: Readonly<Record<string, (node: CoreHarness) => unknown>> = {
    follower: (node) => node.follow(1),
    leader: (node) => node.lead(),
    resigned: (node) => [node.lead(), node.step({ type: 'resign' })],
  }
  for (const [role, enter] of Object.entries(states)) {
    for (const request of [begin, end]) {
      const node = new CoreHarness()
      enter(node)
      const { leaderId } = node.core
      assertRefused(t, node.request(request))
      t.match(node.core, { role, epoch: 1, leaderId })
    }
  }
})

t.test('an epoch that no log can hold is refused', async (t) => {
  const asked: readonly RaftRequest[] = [begin, end, voteRequest, { ...voteRequest, preVote: true }]
  for (const request of asked) {
    const node = new CoreHarness()
    assertRefused(t, node.request({ ...request, epoch: 2 ** 32 }))
    t.equal(node.core.epoch, 0)
  }
})

t.test('one message does not use up the epochs that elections need', async (t) => {
  const node = new CoreHarness()
  assertRefused(t, node.request({ ...begin, epoch: 2 ** 32 - 1 }))
  node.request({ ...begin, epoch: 2 ** 20 })
  t.equal(node.core.epoch, 2 ** 20, 'a recovery leaves out a million')
})

t.test('peers can raise the epoch only at a limited rate, but always by one', async (t) => {
  const node = new CoreHarness()
  node.written(node.request({ ...voteRequest, epoch: 2 ** 22 }))
  assertRefused(t, node.request({ ...voteRequest, epoch: 2 ** 22 + 2 }))
  const epoch = 2 ** 22 + 1
  node.answer(node.follow(2 ** 22), 2, refusal('fetch', { error: 'FENCED_LEADER_EPOCH', epoch }, 0))
  t.equal(node.core.epoch, epoch)
})

t.test('a new node does not adopt an epoch that would leave too few for elections', async (t) => {
  const node = new CoreHarness()
  node.answer(node.at(node.core.deadlineMs), 2, { type: 'vote', epoch: 2 ** 32 - 1, granted: false })
  t.equal(node.core.epoch, 0)
})

t.test('a vote for a node whose id no log can hold is refused', async (t) => {
  const node = new CoreHarness()
  assertRefused(t, node.request({ ...voteRequest, candidateId: 2 ** 31 }))
})

t.test('a candidate whose log ends after its own epoch is refused', async (t) => {
  assertRefused(t, new CoreHarness().request({ ...voteRequest, epoch: 1, lastEpoch: 2, endOffset: 1 }))
})

t.test('a fetch cannot confirm a read round that has not begun', async (t) => {
  const node = new CoreHarness()
  node.lead()
  assertRefused(t, node.fetchFrom(2, 1, 1, 5))
})

t.test('a vote does not count if it is granted in another epoch, or with an error', async (t) => {
  for (const wrong of [{ epoch: 0 }, { epoch: 1, error: 'SHUTTING_DOWN' }] as const) {
    const node = new CoreHarness()
    const stood = node.answer(node.at(node.core.deadlineMs), 2, { type: 'vote', epoch: 0, granted: true })
    node.written(stood)
    const effects = node.answer(stood, 2, { type: 'vote', granted: true, ...wrong })
    t.match(effects, [{ type: 'warning', code: 'INVALID_RESPONSE' }])
    t.equal(node.core.role, 'candidate')
  }
})

t.test('an answer that names another leader of the epoch is as good as none', async (t) => {
  const node = new CoreHarness()
  const following = node.follow(1)
  const effects = node.answer(following, 2, { ...fetched(1, [batch(0, 1)]), leaderId: 3 })
  t.same(writes(effects), [])
  t.match(node.core, { role: 'follower', leaderId: 2, epoch: 1 })
  t.match(effects, [{ type: 'warning', peer: 2 }])
  t.match(requests(node.at(20)), [{ to: 2, request: { type: 'fetch' } }], 'it is asked again')
})

t.test('an answer in an epoch that no log can hold is as good as none', async (t) => {
  const node = new CoreHarness()
  const following = node.follow(1)
  node.answer(following, 2, {
    type: 'fetch',
    error: 'FENCED_LEADER_EPOCH',
    epoch: 2 ** 32,
    highWatermark: 0,
    batches: [],
  })
  t.match(node.core, { role: 'follower', leaderId: 2, epoch: 1 })
})

t.test('a leader’s answer that does not fit the log it was asked about changes nothing', async (t) => {
  const control = { ...batch(2, 1), attributes: 1 }
  const text = (record: unknown) => Buffer.from(typeof record === 'string' ? record : JSON.stringify(record))
  const empty = fetched(1, [])
  const answers = {
    'a batch from further on': fetched(1, [batch(3, 1)]),
    'a batch that is there already': fetched(1, [batch(1, 1)]),
    'batches with a gap': fetched(1, [batch(2, 1), batch(4, 1)]),
    'a batch of an epoch that is to come': fetched(1, [batch(2, 2)]),
    'a batch of an epoch before the last': fetched(1, [batch(2, 0)]),
    'batches whose epochs fall': fetched(1, [batch(2, 1), batch(3, 0)]),
    'a batch without records': fetched(1, [{ ...batch(2, 1), count: 0 }]),
    'a control record that is none': fetched(1, [{ ...control, payload: text('{') }]),
    'voters of a later version': fetched(1, [
      { ...control, payload: text({ type: 6, version: 9, voters: [] }) },
    ]),
    'a divergence behind the end': { ...empty, divergingEpoch: { epoch: 1, endOffset: 2 } },
  }
  for (const [what, answer] of Object.entries(answers)) {
    const node = new CoreHarness()
    const asked = node.follow(1)
    const fetchedTwo = node.answer(asked, 2, fetched(1, [batch(0, 1), batch(1, 1)], 1))
    const next = node.written(fetchedTwo)
    t.match(node.core, { endOffset: 2, highWatermark: 1 })

    const effects = node.answer(next, 2, answer)

    t.same(
      effects.map(({ type }) => type),
      ['warning'],
      what,
    )
    t.match(node.core, { endOffset: 2, highWatermark: 1, role: 'follower' }, what)
    t.match(requests(node.at(20)), [{ to: 2, request: { fetchOffset: 2 } }], `${what}: it is asked again`)
  }
})
