import t from 'tap'
import { type Any, record } from '../../../base/test/support/recorder.ts'
import { openRaft } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

for (const ids of [
  [1, 2],
  [1, 2, 3],
])
  t.test(`a first start of ${ids.length} of 3 voters warns only of a missing one`, async (t) => {
    const emitted = t.capture(process, 'emitWarning')
    const clock = manualClock()
    const quorum = memoryQuorum({ clock, random: seededRandom(1) })
    const stateMachine = { apply: record(), leadership: record() }
    const nodes = ids.map((id) => openRaft({ ...quorum.node(id), stateMachine }))
    t.teardown(() => clock.settle(Promise.all(nodes.map((node) => node.close()))))

    await clock.advance(15_000)

    t.ok(nodes[0]!.leadership.leaderId)
    const warnings = emitted().map(({ args }: Any) => `${args[1].code}: ${args[0]}`)
    if (ids.includes(3)) t.strictSame(warnings, [])
    else t.match(warnings, [/^BOOTSTRAP_WITHOUT_VOTER: .* voter 3:/])
  })
