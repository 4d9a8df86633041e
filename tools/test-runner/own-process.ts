/** Loaded before a test file that has its own process. */
import { writeSync } from 'node:fs'
import { relative } from 'node:path'
import { isMainThread } from 'node:worker_threads'
import { cpuSeconds } from './cpu-time.ts'
import { seedRandom } from './seed-random.ts'
import { testDirectoryOf } from './test-directories.ts'

// A forked child inherits this import, and its output belongs to the test.
if (isMainThread && process.env['QUORATE_TEST_RUNNER'] === String(process.ppid)) {
  process.on('exit', () => writeSync(2, `# cpu=${cpuSeconds()}\n`))
  const { default: t } = await import('tap')
  const file = relative('.', process.argv[1]!)
  t.testdirName = testDirectoryOf(process.cwd(), process.ppid, file)
  seedRandom(file)
}
