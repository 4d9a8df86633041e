import t from 'tap'
import { Resource } from '../../fleet/resource.ts'

function after(...writes: readonly (readonly [call: string, token: number, atMs: number])[]): Resource {
  const resource = new Resource()
  for (const [call, token, atMs] of writes) resource.write({ unit: 'u', call, token, atMs })
  return resource
}

t.test('a hand-over is no overlap, and its pause is measured', async (t) => {
  const resource = after(['a', 1, 0], ['a', 1, 50], ['b', 2, 350], ['b', 2, 400])
  t.same([...resource.overlaps], [])
  t.same(resource.takeLongestPause(), { ms: 300, unit: 'u', from: 'a', to: 'b' })
  t.equal(resource.takeLongestPause().ms, 0)
  t.same(resource.activeCalls(400), ['b'])
  t.same(resource.activeCalls(401), [])
})

t.test('a write that only arrives late is refused, and is no overlap', async (t) => {
  const resource = after(['a', 1, 0], ['b', 2, 100], ['a', 1, 50])
  t.match(resource, { accepted: 2, refused: 1, starts: 2 })
  t.same([...resource.overlaps], [])
})

t.test('an owner that acts after its successor has started is found, in any order of arrival', async (t) => {
  const overlap = 'u: a acted with token 1 after b had started with 2'
  t.same([...after(['a', 1, 0], ['b', 2, 100], ['a', 1, 101]).overlaps], [overlap])
  t.same([...after(['a', 1, 0], ['a', 1, 101], ['b', 2, 100]).overlaps], [overlap])
  t.same([...after(['b', 2, 100], ['a', 1, 101]).overlaps], [overlap], 'a start with a lower token')
})

t.test('two starts with one token are found', async (t) => {
  t.same([...after(['a', 1, 0], ['b', 1, 100]).overlaps], ['u: a and b both have token 1'])
})
