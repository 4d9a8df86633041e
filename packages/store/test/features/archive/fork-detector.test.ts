import t from 'tap'
import type { Until } from '../../../src/features/archive/planner.ts'
import { ForkDetector } from '../../../src/features/archive/read/fork-detector.ts'
import type { Any } from '../../../src/schema/definition/any.ts'

/** Each chunk is a path of batches, such as `a5 b6`: the batch b follows a, and ends at offset 6. Its time is its offset. */
function isFork(paths: readonly string[], until?: Until): boolean {
  const detector = new ForkDetector(5, until)
  return paths.some((path) => {
    const points = path
      .split(' ')
      .map((point) => ({ id: point.codePointAt(0), offset: Number(point.slice(1)) }))
    const batches = points
      .slice(1)
      .map(({ id, offset }, index) => ({ offset, decoded: { id, previous: points[index]!.id, now: offset } }))
    const name = { name: path, fromOffset: points[0]!.offset, offset: points.at(-1)!.offset }
    return detector.add(name as Any, batches as Any) !== undefined
  })
}

for (const [situation, paths, until, expected] of [
  ['consecutive chunks', ['a5 b6', 'b6 c6', 'c6 d8'], {}, false],
  ['overlapping chunks', ['a5 b6', 'b6 c6 d7', 'z4 a5 b6 c6 d7 e8'], {}, false],
  ['a run that continues in another log', ['z4 a5', 'x5 y6'], {}, false],
  ['two batches at one offset', ['a5 b6', 'a5 x6'], {}, true],
  ['a long chunk beside short ones', ['a5 b6', 'b6 c7', 'c7 d7', 'a5 x9'], {}, true],
  ['a batch without records', ['a5 x5', 'a5 b6'], {}, true],
  ['a fork before the base', ['z4 a5', 'y3 x7'], {}, true],
  ['a fork after the offset', ['a5 b6 c7', 'a5 b6 x8'], { offset: 6 }, false],
  ['a fork after the time', ['a5 b7', 'a5 x8'], { timeMs: 6 }, false],
  ['a fork of which one side is in time', ['a5 b7', 'a5 x6 y8'], { timeMs: 6 }, true],
] as const)
  t.equal(isFork(paths, until), expected, situation)
