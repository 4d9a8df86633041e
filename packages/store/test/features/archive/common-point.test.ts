import { setImmediate as turn } from 'node:timers/promises'
import t from 'tap'
import { commonPoint } from '../../../src/features/archive/read/common-point.ts'
import type { Any } from '../../../src/schema/definition/any.ts'

t.test('an early base of another log is found among manifests that are read 64 at a time', async (t) => {
  let [pending, most] = [0, 0]
  const objects: Any = {
    bases: async () => Array.from({ length: 100 }, (_, index) => ({ name: String(index + 1) })),
    async *list() {},
    async manifest(name: string) {
      most = Math.max(most, (pending += 1))
      await turn()
      pending -= 1
      const offset = Number(name)
      return { point: { id: offset === 10 ? 999 : offset, offset, timeMs: offset } }
    },
  }
  const spans = [{ first: 1, last: 100, offset: 0, timeMs: 0 }]
  t.match(await commonPoint(objects, 'lineage', { spans, end: Infinity }, 100), {
    limit: 9,
    point: { offset: 9 },
  })
  t.equal(most, 64)
})
