import t from 'tap'
import type { Effect } from '../../src/core/effects.ts'
import type { VoteResponse } from '../../src/messages.ts'
import { CoreHarness, namedVoters, requests } from '../core/harness.ts'

const granted: VoteResponse = { type: 'vote', epoch: 0, granted: true }
const rejected: VoteResponse = { ...granted, granted: false }

function emptyVoter(): CoreHarness {
  const history = { base: namedVoters(1, 2, 3), isRecorded: false, records: [] }
  return new CoreHarness({ history, hardState: { epoch: 0 } })
}

function nextRound(node: CoreHarness): Effect[] {
  for (;;) {
    const effects = node.at(node.core.deadlineMs)
    if (requests(effects).length > 0) return effects
  }
}

/** Runs elections in which voter 3 is silent, until the node becomes a candidate or `untilMs` has passed. */
function run(node: CoreHarness, untilMs: number, responseOf2?: VoteResponse): void {
  while (node.nowMs < untilMs && node.core.role !== 'candidate') {
    const asked = nextRound(node)
    if (responseOf2 !== undefined && node.core.role === 'prospective') node.answer(asked, 2, responseOf2)
  }
}

for (const [network, connectedMs] of [
  ['comes up late', 0],
  ['fails during the wait', 3_000],
] as const)
  t.test(`an empty majority waits for the voter with the log if the network ${network}`, async (t) => {
    const node = emptyVoter()
    run(node, connectedMs, granted)
    run(node, 20_000)
    const asked = nextRound(node)

    node.answer(asked, 2, granted)

    t.equal(node.core.role, 'prospective')
    t.match(node.answer(asked, 3, { ...rejected, quorumId: 'a' }), [{}, { code: 'QUORUM_EXISTS' }])
  })

t.test('the wait for a missing voter begins when a majority responds', async (t) => {
  const node = emptyVoter()
  run(node, 20_000)
  node.answer(nextRound(node), 2, granted)
  const sinceMs = node.nowMs
  // A rival with priority rejects pre-votes, and is still in contact.
  run(node, sinceMs + 5_000, rejected)
  run(node, 60_000, granted)
  const waitedMs = node.nowMs - sinceMs
  t.ok(waitedMs >= 10_000 && waitedMs < 13_000, `it has waited for ${waitedMs} ms`)
})
