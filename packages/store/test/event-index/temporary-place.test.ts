// Own process: it changes the environment.
import { readdirSync } from 'node:fs'
import t from 'tap'
import { temporaryPlace } from '../../src/event-index/guarded-place.ts'

t.test('a temporary directory is released while other stores look for abandoned ones', async (t) => {
  const path = (process.env['TMPDIR'] = t.testdir())
  const failures: unknown[] = []
  const useAndRelease = async () => {
    for (let round = 0; round < 25; round++) {
      const place = temporaryPlace()
      await (await place.tables.open()).close()
      await place.release().catch((error: Error) => failures.push(error.message))
    }
  }
  await Promise.all(Array.from({ length: 4 }, useAndRelease))
  t.same(failures, [])
  t.same(readdirSync(path), [])
})
