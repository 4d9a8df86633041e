import { cpSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { history, historyBackup, writesToCatchUp } from './data/histories.ts'
import { testFixture } from './data/test-fixture.ts'

testFixture('history', history)
testFixture('history-backup', historyBackup)

t.test('a projection resumes from the checkpoint that bfdfcf1 saved', async (t) => {
  const path = t.testdir()
  cpSync(join(import.meta.dirname, 'releases/bfdfcf1/history/store'), path, { recursive: true })
  t.equal(await writesToCatchUp({ path }), 1)
})
