/** `pnpm check:previous [--jobs N] [--list] [PATH...]`: runs the public tests and examples of the last release on this checkout. */
import { chmodSync, copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join, relative, resolve, sep } from 'node:path'
import { parseArgs } from 'node:util'
import { run } from '../../../release/run.ts'
import { defaultJobs } from '../../../tools/test-runner/default-jobs.ts'
import { runFile } from '../../../tools/test-runner/run-file.ts'
import { extract, lastRelease, linkDependencies, replaceSources } from './checkout.ts'
import { head, integerOf, refuse, scratch, stop } from './command.ts'
import { type Difference, problemsOf } from './differences.ts'
import type { Report } from './reporter.ts'
import { Selection } from './selection.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { jobs: { type: 'string' }, list: { type: 'boolean' } },
})
const jobs = integerOf('--jobs', values.jobs ?? defaultJobs(), 1)
const paths = positionals.map((path) => relative(head, resolve(path)))
const isBelow = (file: string, path: string): boolean => file === path || file.startsWith(path + sep)
const isAsked = (file: string): boolean => paths.length === 0 || paths.some((path) => isBelow(file, path))

// Some tests run a program as another user.
chmodSync(scratch, 0o755)

const [release, root] = [lastRelease(head), join(scratch, 'release')]
extract(head, release, root)
// One private name in a shared helper would otherwise leave out all tests of a package.
const patch = join(head, 'test/compatibility/releases', release, 'tests.patch')
if (existsSync(patch)) run('git', ['apply', '--unidiff-zero', patch], root)
const selection = new Selection(root)
const verdicts = selection
  .testFiles()
  .filter(isAsked)
  .map((file) => selection.verdictOn(file))
const selected = verdicts.filter(({ obstacle }) => obstacle === undefined)
for (const path of paths)
  if (!verdicts.some(({ file }) => isBelow(file, path))) refuse(`no test file of ${release} matches ${path}`)
const leftOut =
  `Left out for their use of private code: ${verdicts.length - selected.length} files, and ` +
  `${selected.reduce((sum, verdict) => sum + verdict.leftOut, 0)} tests or loops of tests in the others.`

if (values.list === true) {
  for (const verdict of verdicts) {
    const { file, obstacle } = verdict
    console.log(
      obstacle === undefined
        ? `run  ${file} (${verdict.leftOut} left out)`
        : `skip ${file} (uses ${obstacle})`,
    )
  }
  console.log(`\n${selected.length} files of ${release} would run. ${leftOut}`)
} else {
  if (selected.length === 0) refuse('each of these files uses private code; --list shows what')
  prepare()
  await runAll()
}

function prepare(): void {
  for (const [file, text] of selection.publicTexts()) writeFileSync(file, text)
  const reporter = `import ${JSON.stringify(import.meta.resolve('./reporter.ts'))};`
  for (const { file } of selected) {
    const text = readFileSync(join(root, file), 'utf8')
    // The runner finds `// Virtual time.` only on a line of its own.
    writeFileSync(
      join(root, file),
      text.replace(/^(?:\/\/.*\n)*/, (comments) => comments + reporter),
    )
  }
  replaceSources(root, head, selection)
  linkDependencies(root, head)
}

/** pnpm installs Node.js inside the checkout, and a release's programs may pass its path to a shell without quotes. */
function nodeWithoutSpaces(): string {
  if (!/\s/.test(process.execPath)) return process.execPath
  const copy = join(scratch, basename(process.execPath))
  copyFileSync(process.execPath, copy)
  return copy
}

async function runAll(): Promise<void> {
  const read = (name: string): unknown => JSON.parse(readFileSync(join(import.meta.dirname, name), 'utf8'))
  const all = read('expected-differences.json') as Difference[]
  const days = read('fixed-days.json') as Record<string, string>
  const listed = all.filter(({ file }) => isAsked(file))
  const problems = listed
    .filter((difference) => !selected.some(({ file }) => file === difference.file))
    .map(({ file, test }) => `${file}: listed, but did not run: ${test}`)
  const totals = { files: 0, tests: 0, assertions: 0, skipped: 0 }
  const node = nodeWithoutSpaces()
  const queue = selected.entries()

  async function work(): Promise<void> {
    for (const [index, { file }] of queue) {
      if (stop.signal.aborted) return
      const path = join(scratch, `report-${index}.json`)
      const env = {
        ...process.env,
        QUORATE_TEST_ARRAY_PREFIXES: '1',
        NODE_COMPILE_CACHE: join(scratch, 'cache'),
        QUORATE_TEST_REPORT: path,
        QUORATE_TEST_DAY: days[file],
      }
      // The runner's limit for slow tests. It also applies to their virtual time.
      const result = await runFile(file, { cwd: root, timeoutSeconds: 1_200, env, node, signal: stop.signal })
      const report: Report | undefined = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined
      const found = problemsOf(
        report,
        result.failed > 0,
        listed.filter((difference) => difference.file === file),
      )
      console.log(
        `${found.length === 0 ? 'ok  ' : 'FAIL'} ${file} (${result.passed} passed, ${result.seconds.toFixed(1)} s)`,
      )
      if (found.length > 0) console.log(result.details)
      problems.push(...found.map((problem) => `${file}: ${problem}`))
      totals.files += 1
      totals.tests += report?.tests ?? 0
      totals.assertions += result.passed + result.failed
      totals.skipped += result.skips.length
    }
  }

  await Promise.all(Array.from({ length: jobs }, work))
  const { files, tests, assertions, skipped } = totals
  console.log(
    `\nRan ${files} files of ${release}, with ${tests} tests and ${assertions} assertions; ${skipped} tests skipped themselves.`,
  )
  console.log(leftOut)
  console.log(`Expected differences: ${listed.length}. Problems: ${problems.length}.`)
  for (const problem of problems) console.log(`  ${problem}`)
  process.exitCode = problems.length > 0 || stop.signal.aborted ? 1 : 0
}
