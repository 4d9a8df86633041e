import t from 'tap'
import type { Effect } from '../../src/core/effects.ts'
import { CoreHarness, fetched, replies, requests } from './harness.ts'

/** Where a node sends whoever asks it for something that only a leader does. */
function namedTo(node: CoreHarness): unknown {
  const [refusal] = replies(node.request({ type: 'read-index', clusterId: 'c', epoch: node.core.epoch }))
  return refusal?.leaderId
}

function leaderships(effects: readonly Effect[]): unknown[] {
  return effects.flatMap((effect) => (effect.type === 'leadership' ? [effect.leaderId] : []))
}

function refused(node: CoreHarness, effects: readonly Effect[]): Effect[] {
  const fetch = effects.find(({ type }) => type === 'request')
  if (fetch?.type !== 'request') throw new Error('it does not fetch')
  return node.step({ type: 'failure', correlationId: fetch.correlationId, reason: 'refused' })
}

t.test('a follower names its leader until it knows that the leader is gone', async (t) => {
  const node = new CoreHarness()
  const following = node.follow(1)
  t.match([namedTo(node), node.core.leaderId], [2, 2])

  const noticed = refused(node, following)

  t.match([namedTo(node), node.core], [undefined, { role: 'follower', leaderId: undefined }])
  t.same(leaderships(noticed), [undefined], 'whoever watches is told')
})

t.test('a follower whose leader resigned names no leader', async (t) => {
  const node = new CoreHarness()
  node.follow(1)
  const end = {
    type: 'end-quorum-epoch',
    clusterId: 'c',
    epoch: 1,
    leaderId: 2,
    preferredSuccessors: [3],
  } as const
  t.match(replies(node.confirmed(end)), [{ leaderId: undefined }])
  t.equal(namedTo(node), undefined)
})

t.test('an announcer that then refuses to act as the leader is treated as a different node', async (t) => {
  const node = new CoreHarness()
  const refusal = { type: 'fetch', error: 'NOT_LEADER', highWatermark: 0, batches: [] } as const
  const effects = node.answer(node.follow(1), 2, { ...refusal, epoch: 1, leaderId: 2 })
  t.match(
    effects.find(({ type }) => type === 'warning'),
    { code: 'INVALID_RESPONSE', peer: 2, message: /a different node answers where node 2 should be/ },
  )
  t.same(leaderships(effects), [], 'its leader may be there all the same')
})

t.test('a leader that answers again is named again', async (t) => {
  const node = new CoreHarness()
  refused(node, node.follow(1))
  const asked = node.at(20)
  t.match(requests(asked), [{ to: 2 }])
  const heard = node.answer(asked, 2, fetched(1, []))
  t.same(leaderships(heard), [2])
  t.equal(namedTo(node), 2)
})

t.test('a node whose pre-votes fail does not report a leader repeatedly', async (t) => {
  const node = new CoreHarness()
  refused(node, node.follow(1))
  const told: unknown[] = []
  for (let round = 0; round < 20; round += 1) told.push(...leaderships(node.at(node.core.deadlineMs)))
  t.same(told, [])
})

t.test('a leader that resigned names no leader', async (t) => {
  const node = new CoreHarness()
  node.lead()
  node.step({ type: 'resign' })
  t.equal(namedTo(node), undefined)
})

t.test('a late response from an earlier epoch does not bring its leader back', async (t) => {
  const node = new CoreHarness({ hardState: { epoch: 1 } })
  const asked = node.at(node.core.deadlineMs)
  node.follow(2)
  node.answer(asked, 3, { type: 'vote', epoch: 1, leaderId: 3, granted: false })
  t.match(node.core, { role: 'follower', epoch: 2, leaderId: 2 })
})

t.test('a voter that requests pre-votes follows a new leader as soon as a response names it', async (t) => {
  const node = new CoreHarness()
  node.follow(1)
  const asked = node.at(2_000)
  node.answer(asked, 3, { type: 'vote', error: 'FENCED_LEADER_EPOCH', epoch: 2, leaderId: 3, granted: false })
  t.match(node.core, { role: 'follower', epoch: 2, leaderId: 3 })
})

t.test(
  'a leader’s announcement is accepted by a voter that joined later, and by no other disk',
  async (t) => {
    const announcement = requests(new CoreHarness().lead()).findLast(({ to }) => to === 2)!.request
    const leaderOf = (directoryId: string, isJoiner: boolean) => {
      const node = new CoreHarness({ config: { id: 2, directoryId, isJoiner } })
      node.request(announcement)
      return node.core.leaderId
    }
    t.equal(leaderOf('d2', true), 1)
    t.equal(leaderOf('new', false), undefined)
  },
)
