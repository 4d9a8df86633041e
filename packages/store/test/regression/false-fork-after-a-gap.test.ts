// Found by `pnpm sim --store`: a single log began a new lineage, because a late chunk overlapped the first of the next run.
import t from 'tap'
import { ForkDetector } from '../../src/features/archive/read/fork-detector.ts'

/** Whether a chunk with these ids conflicts with one that follows a gap, and has only batch 2, without records. */
function conflicts(ids: readonly number[]): boolean {
  const detector = new ForkDetector(0)
  const add = (fromOffset: number, previous: number, some: readonly number[]) =>
    detector.add(
      { fromOffset, offset: 5 } as never,
      some.map((id, at) => ({
        offset: 5,
        decoded: { id, previous: some[at - 1] ?? previous, now: 0 },
      })) as never,
    )
  add(5, 1, [2])
  return add(0, 0, ids) !== undefined
}

t.test('a batch without records after a gap is not the one that has reached its offset', async (t) => {
  t.equal(conflicts([1, 2]), false)
  t.equal(conflicts([1, 9]), true)
})
