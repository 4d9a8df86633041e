// Own process: it registers module hooks.
import t from 'tap'
import { NodeModel } from './node-model.ts'
import { clone, fingerprint, loadOpenCore } from './open-core.ts'
import { preparedStates } from './prepared-states.ts'
import { search } from './search.ts'
import { checkNodes, type History } from './state-rules.ts'

const empty: History = { key: '', leaders: {}, committed: [] }

const bounds = {
  maxEpochs: 1,
  maxCrashes: 1,
  maxProposals: 1,
  maxTimeouts: 1,
  maxLosses: 0,
  maxMessages: 2,
  maxStates: 4_000,
}
const makeCore = await loadOpenCore()

t.test('no state within a few events of a prepared one breaks a rule', async (t) => {
  const results = Object.values(preparedStates).map((prepared) => search(makeCore, prepared, bounds))
  for (const name of ['leaders', 'commits', 'crashes', 'newEpochs'] as const)
    t.ok(
      results.some(({ reached }) => reached[name] > 0),
      name,
    )
})

const bugs = [
  {
    name: 'votes twice in an epoch',
    file: 'election/votes.ts',
    find: 'return vote.id === request.candidateId && vote.directoryId === request.candidateDirectoryId',
    replace: 'return true',
    from: 'two candidates in one epoch',
    breaks: /epoch 1 has one leader/,
  },
  {
    name: 'votes for a shorter log',
    file: 'state/log-view.ts',
    find: '(lastEpoch === this.lastEpoch && endOffset >= this.#endOffset)',
    replace: 'lastEpoch === this.lastEpoch',
    from: 'a node with a shorter log stands',
    breaks: /a leader has everything that earlier epochs committed/,
  },
  {
    name: 'commits an earlier epoch by counting',
    file: 'leader/high-watermark.ts',
    find: 'held > role.epochStart',
    replace: 'held > replica.highWatermark',
    from: 'a new leader inherits a record that a later epoch contradicts',
    breaks: /a node that lacks a commit cannot be elected/,
  },
] as const

for (const bug of bugs) {
  t.test(`the search finds a node that ${bug.name}`, async (t) => {
    const makeFaulty = await loadOpenCore([bug])
    t.throws(() => search(makeFaulty, preparedStates[bug.from], bounds), bug.breaks)
  })
}

t.test('a copy of a core is independent, and has its own fingerprint', async (t) => {
  const node = NodeModel.create(1, makeCore)
  const before = fingerprint(node.core)
  const copy = clone(node.core)
  t.equal(fingerprint(copy), before)
  copy.step({ type: 'tick' }, { now: 10_000, wallTime: 0 })
  t.equal(copy.role, 'prospective')
  t.equal(node.core.role, 'unattached')
  t.equal(fingerprint(node.core), before)
  t.not(fingerprint(copy), before)
})

t.test('logs that diverge and match again are detected', async (t) => {
  const nodes = [1, 2, 3].map((id) => NodeModel.create(id, makeCore))
  const log = (...epochs: number[]) =>
    epochs.map((epoch, baseOffset) => ({
      baseOffset,
      count: 1,
      epoch,
      timestampMs: 0,
      attributes: 0,
      payload: new Uint8Array(1),
    }))
  const [a, b] = nodes as [NodeModel, NodeModel]
  a.batches = log(1, 2)
  b.batches = log(1, 1)
  t.doesNotThrow(() => checkNodes(nodes, empty))
  a.batches = log(1, 2, 3)
  b.batches = log(1, 1, 3)
  t.throws(() => checkNodes(nodes, empty), { code: 'INVARIANT_BROKEN' })
})

t.test('a commit that a majority of disks has lost is detected', async (t) => {
  const nodes = [1, 2, 3].map((id) => NodeModel.create(id, makeCore))
  t.throws(() => checkNodes(nodes, { ...empty, committed: [1] }), { code: 'INVARIANT_BROKEN' })
})
