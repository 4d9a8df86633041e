import { seededRandom } from '@quorate/base/testing'
import { engineOf } from '@quorate/store/internal'
import t from 'tap'
import { noReach } from '../../src/reach.ts'
import type { CommittedChange } from '../../src/store/committed-changes.ts'
import { ledgers, type Release, releases } from '../../src/store/ledger.ts'
import { Rollout } from '../../src/store/rollout.ts'

const change = (...records: CommittedChange['records']): CommittedChange => ({
  records,
  bytes: new Uint8Array(),
  offset: 0,
  logEnd: 10,
  epoch: 1,
  announced: [],
})
const says = (nodeId: number, release: Release): CommittedChange => {
  const { outline, schema } = engineOf(ledgers[release] as typeof ledgers.older)
  return {
    ...change(),
    announced: [{ nodeId, outline: JSON.stringify({ ...outline, definition: schema.checksum }) }],
  }
}

/** The first rollout that `isWanted`, on three nodes, of which node 2 has announced itself. */
function setUp(isWanted: (rollout: Rollout) => boolean) {
  for (let seed = 1; ; seed++) {
    const reach = noReach()
    const rollout = new Rollout(seededRandom(seed), reach)
    if (!isWanted(rollout)) continue
    const nodes = [1, 2, 3].map((id) => ({
      id,
      disk: { snapshots: { latest: { endOffset: 0 } } },
      restart() {},
    }))
    const start = (): Release[] => (rollout.step(), nodes.map((node) => rollout.next(node)))
    const first = start()
    rollout.onCommitted(says(2, 'older'))
    const seen = () => Array.from({ length: 2_000 }, start)
    return { rollout, reach, nodes, first, seen }
  }
}

t.test('every node goes through every version, in both directions', async (t) => {
  const { reach, first, seen } = setUp(({ hasEffects, labelKey }) => !hasEffects && labelKey > 0)
  t.same(first, ['older', 'older', 'older'])
  const rounds = seen()
  for (const node of [0, 1, 2]) t.same(new Set(rounds.map((round) => round[node])), new Set(releases))
  t.ok(reach.upgrades > 0 && reach.downgrades > 0)
})

t.test(
  'with an event that has effects, the node that the log names first leaves the first version last',
  async (t) => {
    const rounds = setUp(({ hasEffects }) => hasEffects).seen()
    t.same(
      rounds.filter((round) => round[1] !== 'older' && round.includes('older')),
      [],
    )
    t.notOk(rounds.at(-1)!.includes('older'))
  },
)

t.test('the narrower table waits until every node has a snapshot with the corrected row', async (t) => {
  const { rollout, nodes, seen } = setUp(({ labelKey }) => labelKey === 0)
  rollout.onCommitted(change({ type: 'labels', set: { key: 0, id: 1 } }))
  for (const node of nodes) {
    t.notOk(seen().flat().includes('newest'))
    t.ok(rollout.needsSnapshot(node))
    node.disk.snapshots.latest.endOffset = 10
  }
  t.ok(seen().flat().includes('newest'))
})

t.test(
  'an event that a member does not know is a violation until the member announces its upgrade',
  async (t) => {
    const { rollout } = setUp(() => true)
    const steps = [
      ['newer', change({ type: 'cleared', data: { key: 1 } })],
      ['newest', change({ type: 'replied', data: { id: 1, lanes: '1', isUpcast: false } })],
    ] as const
    for (const [release, written] of steps) {
      t.throws(() => rollout.onCommitted(written), {
        message: /^nothing is written that a member cannot fold/,
      })
      rollout.onCommitted(says(2, release))
      rollout.onCommitted(written)
    }
  },
)

t.test('a leader may write its new events before it has announced its upgrade', async (t) => {
  const { rollout } = setUp(() => true)
  const written = change({ type: 'cleared', data: { key: 1 } })
  t.doesNotThrow(() => rollout.onCommitted(written, 2))
  t.throws(() => rollout.onCommitted(written, 1), { message: /definition of node 2 does not know/ })
})
