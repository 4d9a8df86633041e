import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { consumed } from '../../support/consuming.ts'
import { Leader } from '../../support/leader.ts'

t.test("a removed consumer leaves nothing in the snapshot or in the leader's memory", async (t) => {
  const leader: Any = new Leader(consumed)
  const query = [{ tags: [], typeIds: [] }]
  const sizesAfter = (name: string): number[] => {
    const ask = (request: object) => leader.run('.consumers', { name, request: { holder: 1, ...request } })
    ask({ kind: 'claim', isRenewal: false, leaseMs: 100, after: 0, query, needsAllMembers: true })
    ask({ kind: 'fail', offset: 1, code: 'Error', message: 'no', pauses: false })
    const advance = { name, holder: 1, from: 0, offset: 2, isReplay: false }
    leader.run('.consumers', { name, request: { kind: 'commit', advance, parks: true, events: [[1, 0]] } })
    leader.run('.consumer', { name, request: { kind: 'remove' } })
    const [memories] = leader.leading.memories.values()
    return [leader.state.carried.size, ...Array.from(memories.values(), (each: Any) => each.size)]
  }
  for (const name of ['a', 'b']) t.same(sizesAfter(name), [1, 0, 0])
})
