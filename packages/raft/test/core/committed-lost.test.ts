import t from 'tap'
import type { Effect } from '../../src/core/effects.ts'
import { batch, CoreHarness, fetched, writes } from './harness.ts'

const epochs = [{ epoch: 1, startOffset: 0 }]

/** What a leader of epoch 2 answers whose log is another one from offset 0 on, or begins behind that of node 1. */
const answers = {
  divergence: { ...fetched(2, []), divergingEpoch: { epoch: 0, endOffset: 0 } },
  snapshot: { ...fetched(2, []), snapshotId: { endOffset: 2, epoch: 2 } },
}

function types(effects: readonly Effect[]): string[] {
  return effects.map(({ type }) => type)
}

t.test('what is known to be committed is written with the next write, and with no other', async (t) => {
  const node = new CoreHarness()
  const received = node.answer(node.follow(1), 2, fetched(1, [batch(0, 1)]))
  const committed = node.answer(node.written(received), 2, fetched(1, [], 1))
  t.same(writes(committed), [])
  const appended = node.answer(committed, 2, fetched(1, [batch(1, 1)], 1))
  t.match(writes(appended), [{ batches: [{ baseOffset: 1 }], hardState: { highWatermark: 1 } }])
})

t.test('a starting node knows its high watermark, and applies up to it without a leader', async (t) => {
  const node = new CoreHarness({ endOffset: 5, epochs, hardState: { epoch: 1, highWatermark: 3 } })
  t.equal(node.core.highWatermark, 3)
})

t.test('a node never truncates the records of a checkpoint that it has resumed', async (t) => {
  const node = new CoreHarness({
    endOffset: 5,
    epochs,
    hardState: { epoch: 1, highWatermark: 1 },
    resumedAt: 4,
  })
  const divergingEpoch = { epoch: 1, endOffset: 3 }
  t.same(writes(node.answer(node.follow(2), 2, { ...fetched(2, []), divergingEpoch })), [])
  t.match(node.core, { highWatermark: 4, endOffset: 5 })
})

for (const [what, answer] of Object.entries(answers)) {
  t.test(`a node stops instead of discarding committed records for a ${what}`, async (t) => {
    const node = new CoreHarness({ endOffset: 5, epochs, hardState: { epoch: 1, highWatermark: 3 } })
    let effects = node.answer(node.follow(2), 2, answer)
    while (types(effects).includes('warning')) effects = node.answer(node.at(node.nowMs + 100), 2, answer)
    t.equal(node.nowMs, 1_000, 'only after the leader has repeated it for half of the fetch timeout')
    t.same(effects, [{ type: 'committed-lost', leaderId: 2, highWatermark: 3 }])
    t.equal(node.core.endOffset, 5)
  })
}

t.test('a response that would stop a node counts only until the next valid one', async (t) => {
  const node = new CoreHarness({ endOffset: 5, epochs, hardState: { epoch: 1, highWatermark: 3 } })
  let fetching = node.follow(2)
  for (let round = 0; round < 10; round += 1) {
    t.same(types(node.answer(fetching, 2, answers.divergence)), ['warning'])
    fetching = node.answer(node.at(node.nowMs + 300), 2, fetched(2, [], 3))
  }
})

t.test('a divergence in an epoch before the node’s snapshot is not obeyed', async (t) => {
  const node = new CoreHarness({ snapshot: { endOffset: 5, epoch: 1 } })
  t.match(node.answer(node.follow(2), 2, answers.divergence), [
    { type: 'warning', message: /would discard committed records/ },
  ])
})

t.test('uncommitted records are still truncated', async (t) => {
  const node = new CoreHarness({ endOffset: 5, epochs, hardState: { epoch: 1, highWatermark: 3 } })
  const divergingEpoch = { epoch: 1, endOffset: 3 }
  const effects = node.answer(node.follow(2), 2, { ...fetched(2, []), divergingEpoch })
  t.match(writes(effects), [{ truncateTo: 3 }])
  t.notMatch(types(effects), ['committed-lost'])
})
