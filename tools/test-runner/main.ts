/**
 * `pnpm test`: runs tap's test files, and prints a line for each and the details of failures.
 *
 * tap's own runner starts a process for each file and adds module loaders to it, which cost more than most of these files take to run.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { bundleSources } from '../bundle-sources.ts'
import { readArguments, refuse } from './arguments.ts'
import { entryPoints, programsDirectory } from './bundled-programs.ts'
import { cacheDirectory } from './bundles.ts'
import { defaultJobs } from './default-jobs.ts'
import { fillCache } from './fill-cache.ts'
import { groupsOf } from './groups.ts'
import { type FileResult, lineOf } from './report.ts'
import { preloadOption, runFile, runShared } from './run-file.ts'
import { schedule } from './schedule.ts'
import { isIntegration, isOfProgram, select } from './select.ts'
import { removeTestDirectories } from './test-directories.ts'

const cwd = join(import.meta.dirname, '..', '..')
const { suite, paths, jobs: fixedJobs, isReversed } = readArguments()
const { files, omitted, problems } = select(cwd, suite, paths)
if (problems.length > 0) refuse(problems.join('\n'))

removeTestDirectories(cwd)

const stop = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort())

// Stripping types and compiling are most of a file's start-up time; the cache covers the processes that tests start too.
const env: NodeJS.ProcessEnv = { NODE_COMPILE_CACHE: cacheDirectory, ...process.env }
if (files.some(isIntegration)) {
  await bundleSources(entryPoints(), programsDirectory)
  env['QUORATE_TEST_BUNDLED'] = '1'
}
const totals = { passed: 0, failed: 0, skipped: 0 }
const failedFiles: string[] = []
const notRun = new Set(files)

function report(file: string, result: FileResult): void {
  console.log(lineOf(file, result))
  if (result.failed > 0) {
    console.log(result.details)
    failedFiles.push(file)
  }
  notRun.delete(file)
  totals.passed += result.passed
  totals.failed += result.failed
  totals.skipped += result.skips.length
}

async function run(group: readonly string[]): Promise<void> {
  if (stop.signal.aborted) return
  const first = group[0]!
  // The limit only ends a file that hangs. Beside other files, one can take five times as long as alone.
  const timeoutSeconds = isIntegration(first) ? 1_200 : 600
  // Examples and campaigns start their processes without the test kit.
  const inherited = isOfProgram(first) ? { ...env, NODE_OPTIONS: preloadOption } : env
  const options = { cwd, timeoutSeconds, env: inherited, signal: stop.signal }
  if (group.length === 1) report(first, await runFile(first, options))
  else await runShared(isReversed ? group.toReversed() : group, options, report)
}

const jobs = fixedJobs ?? defaultJobs()
const groups = groupsOf(files, jobs, (file) => readFileSync(join(cwd, file), 'utf8'))
const tasks = groups.map((group) => () => run(group))
// For a few files, filling the cache costs more than it saves.
const filling = files.length > 20 ? [() => fillCache(files, { cwd, env, signal: stop.signal })] : []
// Many tests wait for elections and disks.
await schedule([...filling, ...tasks], { jobs, maxJobs: fixedJobs ?? 2 * jobs })
if (failedFiles.length > 0)
  console.log(`\nFailed files:\n${failedFiles.map((file) => `  ${file}`).join('\n')}`)
else removeTestDirectories(cwd)
if (notRun.size > 0) console.log(`\nInterrupted: ${notRun.size} of ${files.length} files did not run.`)
if (omitted > 0) console.log(`\nFiles of the other suite that did not run: ${omitted}. --all includes them.`)
const skipped = totals.skipped === 0 ? '' : `, ${totals.skipped} skipped`
console.log(`\n${totals.passed} passed, ${totals.failed} failed${skipped}`)
process.exitCode = totals.failed > 0 || stop.signal.aborted ? 1 : 0
