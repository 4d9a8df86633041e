import t from 'tap'
import type { Effect } from '../../../src/core/effects.ts'
import type { FetchRequest, ReadIndexRequest } from '../../../src/messages.ts'
import { CoreHarness, replies } from '../harness.ts'

const envelope = { clusterId: 'c', epoch: 1 } as const

/** A leader from which the other voters and observer 9 have fetched, each with incarnation 7. */
function leaderOf(
  voters: readonly number[],
  ofNode2: Partial<FetchRequest> = {},
  fetchOffset = 1,
): CoreHarness {
  const node = new CoreHarness({ voters })
  let effects = node.at(node.core.deadlineMs)
  for (const epoch of [0, 1]) {
    const asked = effects
    effects = voters.slice(1).flatMap((id) => node.answer(asked, id, { type: 'vote', epoch, granted: true }))
    effects.push(...node.written(effects))
  }
  const position = { fetchOffset, lastFetchedEpoch: fetchOffset, highWatermark: 0, readRound: 0 }
  for (const id of [...voters.slice(1), 9]) {
    const sender = { replicaId: id, replicaDirectoryId: `d${id}`, incarnation: 7, ...(id === 2 && ofNode2) }
    node.request({ type: 'fetch', ...envelope, ...position, maxWaitMs: 500, ...sender })
  }
  return node
}

function read(node: CoreHarness, voter: ReadIndexRequest['voter'] = { id: 2, incarnation: 7 }): Effect[] {
  return node.request({ type: 'read-index', ...envelope, voter })
}

t.test('one of three voters gets its read index at once, and confirms no other read', async (t) => {
  const node = leaderOf([1, 2, 3])
  node.step({ type: 'read', readId: 1 })
  const effects = read(node)
  t.same(replies(effects), [{ type: 'read-index', epoch: 1, leaderId: 1, offset: 1 }])
  t.equal(effects.length, 1)
})

t.test('any other reader waits for a round', async (t) => {
  const removed = leaderOf([1, 2, 3])
  const change = { type: 'change-voters', changeId: 1, timeoutMs: 1_000 } as const
  removed.step({ ...change, kind: 'remove', voter: { id: 1, directoryId: 'd1' } })
  const grown = leaderOf([1, 2, 3])
  grown.step({ ...change, kind: 'add', voter: { id: 9, directoryId: 'd9' } })
  const reads = {
    'one of five voters': read(leaderOf([1, 2, 3, 4, 5])),
    'one of four, before the fourth is committed': read(grown),
    'a voter of a leader that removes itself': read(removed),
    'an observer': read(leaderOf([1, 2, 3]), { id: 9, incarnation: 7 }),
    'another process': read(leaderOf([1, 2, 3]), { id: 2, incarnation: 8 }),
    'a voter on a new disk': read(leaderOf([1, 2, 3], { replicaDirectoryId: 'new' })),
    'a voter of a leader without a commit in its epoch': read(leaderOf([1, 2, 3], {}, 0)),
  }
  for (const [name, effects] of Object.entries(reads))
    t.notOk(
      replies(effects).some(({ type }) => type === 'read-index'),
      name,
    )
})
