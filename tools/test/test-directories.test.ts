import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import t from 'tap'
import { removeTestDirectories, testDirectoryOf } from '../test-runner/test-directories.ts'

t.test('a run removes its directories and those of ended runs, but not those of a running one', async (t) => {
  const root = t.testdir()
  const ended = spawnSync(process.execPath, ['--version']).pid
  const directories = [process.pid, ended, process.ppid].map((pid) =>
    testDirectoryOf(root, pid, 'a/b.test.ts'),
  )
  for (const directory of directories) mkdirSync(directory, { recursive: true })
  removeTestDirectories(root)
  t.same(directories.map(existsSync), [false, false, true])
})
