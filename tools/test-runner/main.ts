/**
 * `pnpm test [--integration | --all] [--jobs N] [PATH...]`: runs tap's test files, and prints a line for each and the details of failures.
 *
 * tap's own runner adds module loaders to every process, which cost more than most of these files take to run.
 */
import { globSync, rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative, resolve, sep } from 'node:path'
import { parseArgs } from 'node:util'
import { cacheDirectory } from './bundles.ts'
import { fillCache } from './fill-cache.ts'
import { runFile } from './run-file.ts'
import { schedule } from './schedule.ts'

const cwd = join(import.meta.dirname, '..', '..')
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { integration: { type: 'boolean' }, all: { type: 'boolean' }, jobs: { type: 'string' } },
})

const patterns = [
  '{packages,examples}/*/test/**/*.test.ts',
  '{test,testkit/test,torture/test,release/test,tools/test}/**/*.test.ts',
]
/** The tests of examples and campaigns run whole programs, so all of them are integration tests. */
const isIntegration = (file: string): boolean => /^(examples|torture)\b|\.integration\.test\.ts$/.test(file)
/** Unit tests that take more than about five seconds. They belong to the integration suite, so that `pnpm test` stays quick. */
const isSlow = (file: string): boolean => file.endsWith('.slow.test.ts')
/** The longest files start first: integration tests, and those outside the packages, which test whole programs. */
const rankOf = (file: string): number =>
  2 * Number(!isIntegration(file)) + Number(file.startsWith(`packages${sep}`))
const paths = positionals.map((path) => relative(cwd, resolve(path)))
const files = globSync(patterns, { cwd, exclude: ['**/node_modules', '**/.tap'] })
  .filter((file) => {
    if (paths.includes(file)) return true
    const isInSuite =
      values.all === true || (isIntegration(file) || isSlow(file)) === (values.integration === true)
    return isInSuite && (paths.length === 0 || paths.some((path) => file.startsWith(path + sep)))
  })
  .toSorted((a, b) => rankOf(a) - rankOf(b) || (a < b ? -1 : 1))
if (files.length === 0) {
  console.error(`no test file matches ${positionals.join(' ')}`)
  process.exit(2)
}

const stop = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort())

// Stripping types and compiling are most of a file's start-up time; the cache covers the processes that tests start too.
const env = { NODE_COMPILE_CACHE: cacheDirectory, ...process.env }
const totals = { passed: 0, failed: 0, skipped: 0 }
const failedFiles: string[] = []

async function run(file: string): Promise<void> {
  if (stop.signal.aborted) return
  // The limit only ends a file that hangs. Beside other files, one can take five times as long as alone.
  const timeoutSeconds = isIntegration(file) ? 1_200 : 600
  const result = await runFile(file, { cwd, timeoutSeconds, env, signal: stop.signal })
  const { passed, failed, skips, seconds, details } = result
  const skipped = skips.length === 0 ? '' : `, ${skips.length} skipped: ${[...new Set(skips)].join('; ')}`
  console.log(
    `${failed === 0 ? 'ok  ' : 'FAIL'} ${file} (${passed} passed, ${seconds.toFixed(1)} s${skipped})`,
  )
  if (failed > 0) {
    console.log(details)
    failedFiles.push(file)
  }
  totals.passed += passed
  totals.failed += failed
  totals.skipped += skips.length
}

const jobs = Number(values.jobs) || availableParallelism()
const tasks = files.map((file) => () => run(file))
// For a few files, filling the cache costs more than it saves.
const filling = files.length > 20 ? [() => fillCache(files, { cwd, env, signal: stop.signal })] : []
// Many tests wait for elections and disks.
await schedule([...filling, ...tasks], { jobs, maxJobs: values.jobs === undefined ? 3 * jobs : jobs })
if (failedFiles.length > 0)
  console.log(`\nFailed files:\n${failedFiles.map((file) => `  ${file}`).join('\n')}`)
else rmSync(join(cwd, '.tap', 'fixtures'), { recursive: true, force: true })
const skipped = totals.skipped === 0 ? '' : `, ${totals.skipped} skipped`
console.log(`\n${totals.passed} passed, ${totals.failed} failed${skipped}`)
process.exitCode = totals.failed > 0 || stop.signal.aborted ? 1 : 0
