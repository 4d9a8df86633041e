import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { RunOptions } from './run-file.ts'

/**
 * Puts `files` and all that they import into the compile cache, without running them.
 *
 * Otherwise each test's process would start the type stripper for its own file, which takes longer than many tests. If a file does
 * not load, the cache stays incomplete, and that file's own run reports the error.
 */
export async function fillCache(
  files: readonly string[],
  { cwd, env, signal }: Omit<RunOptions, 'timeoutSeconds'>,
): Promise<void> {
  // Node.js compiles every module before it evaluates the first, and writes the cache when it exits.
  const urls = [
    'data:text/javascript,process.exit()',
    ...files.map((file) => pathToFileURL(resolve(cwd, file))),
  ]
  const child = spawn(process.execPath, ['--input-type=module'], {
    cwd,
    env,
    stdio: ['pipe', 'ignore', 'ignore'],
    // `process.exit` can deadlock with a compiler thread of V8 that waits for a garbage collection.
    timeout: 60_000,
    killSignal: 'SIGKILL',
  })
  const kill = (): void => void child.kill('SIGKILL')
  signal.addEventListener('abort', kill)
  // The write fails if the process was killed.
  child.stdin.on('error', kill).end(urls.map((url) => `import ${JSON.stringify(url)}`).join('\n'))
  await once(child, 'close')
  signal.removeEventListener('abort', kill)
}
