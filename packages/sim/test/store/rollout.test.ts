import { seededRandom } from '@quorate/base/testing'
import { engineOf } from '@quorate/store/testing'
import t from 'tap'
import { noReach } from '../../src/reach.ts'
import type { CommittedChange } from '../../src/store/committed-changes.ts'
import { ledgers, type Release } from '../../src/store/ledger.ts'
import { Rollout } from '../../src/store/rollout.ts'

const says = (nodeId: number, release: Release): CommittedChange => {
  const outline = JSON.stringify(engineOf(ledgers[release]).outline)
  return { records: [], offset: 0, announced: [{ nodeId, outline }] }
}
const clearing: CommittedChange = {
  records: [{ type: 'cleared', data: { key: 1 } }],
  offset: 0,
  announced: [],
}

t.test(
  'nodes are upgraded one after the other, and the one that the log names first is the last',
  async (t) => {
    const reach = noReach()
    const rollout = new Rollout(seededRandom(1), reach)
    const start = (): Release[] => [1, 2, 3].map((node) => rollout.next(node))
    t.same(start(), ['older', 'older', 'older'], 'nobody has said yet what it runs')
    rollout.onCommitted(says(2, 'older'))
    for (let round = 0; round < 100; round += 1) {
      const [one, two, three] = start()
      if (two === 'newer' && (one === 'older' || three === 'older')) t.fail('another one is behind')
    }
    t.same(start(), ['newer', 'newer', 'newer'])
    t.ok(reach.downgrades > 0, 'some were taken back meanwhile')
  },
)

t.test(
  'a record that a member cannot fold is a violation until the member announces its upgrade',
  async (t) => {
    const rollout = new Rollout(seededRandom(1), noReach())
    rollout.onCommitted(says(2, 'older'))
    t.throws(() => rollout.onCommitted(clearing), {
      message: /^nothing is written that a member cannot fold/,
    })
    rollout.onCommitted(says(2, 'newer'))
    rollout.onCommitted(clearing)
  },
)
