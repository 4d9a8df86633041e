import t from 'tap'
import { rollingMigration } from '../../migration/rolling.ts'

t.test('a rolling upgrade with `down` loses no write when its leader is killed', async (t) => {
  const { wrong, stages } = await rollingMigration(t.testdir(), 30_000, 1)
  t.same(wrong, [0, 0, 0])
  t.ok(stages.every(({ writes }) => writes > 0))
})
