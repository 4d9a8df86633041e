import t from 'tap'
import { Steps } from '../../../src/node/watch/steps.ts'
import type { State } from '../../../src/state-machine/image/state.ts'

const stateAt = (offset: number): State => ({ offset }) as State

/** Steps of 10 bytes and one record each, up to `count`. */
function stepsTo(count: number, limits: Partial<ConstructorParameters<typeof Steps>[1]>): Steps {
  const steps = new Steps(stateAt(0), { maxSteps: 1_000, maxBytes: 1_000, maxStateBytes: 1_000, ...limits })
  for (let offset = 1; offset <= count; offset++)
    steps.add({ state: stateAt(offset), records: [new Uint8Array(10).fill(offset)] })
  return steps
}

t.test('readers resume where they were, with every record since', async (t) => {
  const steps = stepsTo(5, {})
  t.equal(steps.at(0)?.offset, 0)
  t.equal(steps.at(3)?.offset, 3)
  t.equal(steps.at(6), undefined)
  t.same(
    steps.recordsBetween(3, 5)?.map(([first]) => first),
    [4, 5],
  )
})

t.test('all states but the newest can be forgotten, and the records remain', async (t) => {
  const steps = stepsTo(5, {})
  steps.forgetStates()
  t.same(
    [0, 4, 5].map((offset) => steps.at(offset)?.offset),
    [undefined, undefined, 5],
  )
  t.equal(steps.recordsBetween(0, 5)?.length, 5)
})

t.test('records are kept for longer than the states between them', async (t) => {
  const steps = stepsTo(20, { maxStateBytes: 50 })
  t.equal(steps.at(15), undefined)
  t.equal(steps.at(16)?.offset, 16)
  t.equal(steps.recordsBetween(1, 20)?.length, 19)
})

t.test('what is too old is forgotten, and nothing is shown with a gap', async (t) => {
  const steps = stepsTo(40, { maxSteps: 10, maxStateBytes: 50 })
  t.equal(steps.recordsBetween(20, 40), undefined)
  t.same(
    steps.recordsBetween(38, 40)?.map(([first]) => first),
    [39, 40],
  )
  t.equal(steps.at(40)?.offset, 40)
  steps.reset(stateAt(100))
  t.equal(steps.recordsBetween(40, 100), undefined)
  t.equal(steps.at(100)?.offset, 100)
})
