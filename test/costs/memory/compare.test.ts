import t from 'tap'
import { memoryRegressionsOf } from './compare.ts'

t.test(
  'a row that needs over a quarter more heap or buffers is a regression, and noise is none',
  async (t) => {
    const release = { digest: { heap: 160, buffers: 70 }, idle: { heap: -900, buffers: 400_000 } }
    t.same(
      memoryRegressionsOf(release, { digest: { heap: 170, buffers: 90 }, idle: { heap: 3_000, buffers: 0 } }),
      [],
    )
    t.same(
      memoryRegressionsOf(release, {
        digest: { heap: 256, buffers: 140 },
        idle: { heap: 500_000, buffers: 0 },
      }),
      ['digest: heap 160 -> 256 bytes', 'digest: buffers 70 -> 140 bytes', 'idle: heap -900 -> 500000 bytes'],
    )
  },
)
