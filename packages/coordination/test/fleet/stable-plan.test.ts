import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { addToGroup, type Candidate, StablePlan, type Unit } from '../../src/fleet/records/stable-plan.ts'

function candidate(index: number, units: readonly Unit[], more: Partial<Candidate> = {}): Candidate {
  const kept = [...units]
  const member = {
    id: String(index),
    session: index,
    isSilent: false,
    lastedAt: 100,
    load: units.length,
    groups: new Map(),
    kept: () => kept,
    added: [],
    ...more,
  }
  for (const unit of units) addToGroup(member, unit, 1)
  return member
}

const isEven = (counts: number[]): boolean => Math.max(...counts) - Math.min(...counts) <= 1

t.test('from any assignment, steps of any size end with even loads and spread groups', async (t) => {
  const random = seededRandom(1)
  const below = (limit: number): number => Math.floor(random() * limit)
  const wrong: Unit[][][] = []
  for (let round = 0; round < 1_000; round++) {
    let held: Unit[][] = Array.from({ length: 1 + below(8) }, () => [])
    const count = below(60)
    const groups = 1 + below(30)
    for (let unit = 0; unit < count; unit++)
      held[below(1 + below(held.length))]!.push({
        id: `u${unit}`,
        token: 0,
        group: below(groups) || undefined,
      })
    const step = (): StablePlan => {
      const members = held.map((units, index) => candidate(index, units))
      const plan = new StablePlan(members, count, 1 + below(50))
      plan.rebalance()
      held = members.map(({ kept, added }) => kept().concat(added))
      return plan
    }
    while (step().isFull);
    const isSpread = ({ group }: Unit): boolean =>
      group === undefined || isEven(held.map((units) => units.filter((unit) => unit.group === group).length))
    const isRight = isEven(held.map(({ length }) => length)) && held.flat().every(isSpread)
    if (!isRight || held.flat().length !== count || step().targets.size > 0) wrong.push(held)
  }
  t.same(wrong, [])
})

t.test(
  'a unit without a member prefers: heard, within twice the share, lasted, apart, less loaded',
  async (t) => {
    const unit = { id: 'u', token: 0, group: 'g' }
    const chosen = [0, 1, 2, 3, 4, 5].map((skipped) => {
      const members = [
        candidate(0, [], { load: 2 }),
        candidate(1, [], { load: 3 }),
        candidate(2, [{ id: 'v', token: 0, group: 'g' }]),
        candidate(3, [], { lastedAt: undefined }),
        candidate(4, [], { load: 40 }),
        candidate(5, [], { isSilent: true }),
      ]
      const plan = new StablePlan(members.slice(skipped), 20, 1)
      plan.place(unit)
      return plan.targets.get('u')
    })
    t.equal(chosen.join(''), '012345')
  },
)
