/** Loaded before a test file that has its own process. */
import { writeSync } from 'node:fs'
import { isMainThread } from 'node:worker_threads'
import { cpuSeconds } from './cpu-time.ts'

// A forked child inherits this import, and its output belongs to the test.
if (isMainThread && process.env['QUORATE_TEST_RUNNER'] === String(process.ppid))
  process.on('exit', () => writeSync(2, `# cpu=${cpuSeconds()}\n`))
