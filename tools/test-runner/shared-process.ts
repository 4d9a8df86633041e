/**
 * Runs the test files in its arguments one after the other, and writes a line after each that has passed. It exits after the first
 * failure, because a failed test may have left anything behind.
 *
 * A file ends as its own process would: when the event loop is empty. So what it leaks or throws late cannot fail the next file.
 */
import { once } from 'node:events'
import { registerHooks } from 'node:module'
import { setImmediate } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import root, { Test } from 'tap'
import { cpuSeconds } from './cpu-time.ts'
import { setCurrentTest } from './current-test.ts'
import { endOfFile } from './report.ts'
import { seedRandom } from './seed-random.ts'
import { testDirectoryOf } from './test-directories.ts'

const files = process.argv.splice(2)
const timeoutMs = root.options.timeout!
/** How long timers and connections may outlive the last test of their file. */
const lingerMs = Math.min(timeoutMs / 2, 60_000)
root.setTimeout(0)

const currentTest = import.meta.resolve('./current-test.ts')
registerHooks({
  resolve(specifier, context, nextResolve) {
    if (specifier === 'tap') return { url: currentTest, shortCircuit: true }
    // A module runs once in a process, so the tests of the imported file could be skipped without a trace.
    if (specifier.endsWith('.test.ts') && context.parentURL !== import.meta.url)
      throw new Error(`a file that imports ${specifier} needs the line "// Own process: REASON."`)
    return nextResolve(specifier, context)
  },
})

const globals = (): string => JSON.stringify([process.cwd(), process.env])

function fail(message: string): never {
  console.log(message)
  process.exit(1)
}

let earlierCpuSeconds = 0
for (const file of files) {
  // Without work in the event loop, Node.js would exit instead of emitting `beforeExit` again.
  await setImmediate()
  const before = globals()
  const options: Test['options'] = {
    name: file,
    timeout: timeoutMs,
    testdir: testDirectoryOf(process.cwd(), process.ppid, file),
    cb: () => import(pathToFileURL(file).href),
  }
  const test = new Test(options)
  let linger: NodeJS.Timeout | undefined
  test.on('data', (text) => process.stdout.write(text))
  test.on('complete', () => {
    const { total, pass, fail: failed } = test.counts
    if (total > 0) console.log(`# { total: ${total}, pass: ${pass}, fail: ${failed} }`)
    const leaked = (): never =>
      fail(`still open after the last test: ${process.getActiveResourcesInfo().join(', ')}`)
    linger = setTimeout(leaked, lingerMs).unref()
  })
  seedRandom(file)
  setCurrentTest(test)
  test.runMain(() => undefined)
  await once(process, 'beforeExit')
  clearTimeout(linger)

  if (test.results === undefined) {
    test.endAll()
    fail('a test waits for a promise that nothing can settle')
  }
  if (!test.passing() || process.exitCode) process.exit(1)
  if (globals() !== before)
    fail(
      'the file has changed the environment or the directory, so it needs the line "// Own process: REASON."',
    )
  const usedSeconds = cpuSeconds()
  console.log(`# cpu=${(usedSeconds - earlierCpuSeconds).toFixed(2)}\n${endOfFile}`)
  earlierCpuSeconds = usedSeconds
}
