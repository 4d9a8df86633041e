/**
 * `pnpm check:previous [--release COMMIT] [programs] [upgrades]`: runs the last release's documented programs on this checkout, and
 * upgrades real processes from that release.
 */
import { execFile } from 'node:child_process'
import { globSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { checkoutOf } from '../../../torture/campaign/checkout.ts'
import { checkPrograms, orderedBreaks } from './breaks.ts'
import { lastRelease, withManualOf } from './checkout.ts'
import { head, refuse, stop } from './command.ts'

/** The tests that take a program or a command from a page with a tag or a setup of its own. */
const pageTests = [
  'test/{operations-guide,postgresql-example,security-guide,three-processes}.integration.test.ts',
  'test/access/recipes.integration.test.ts',
  'packages/store-{etcd,postgresql}/test/readme.integration.test.ts',
]
/** These test today's code too, and so stay today's. Each runs the programs that it finds on its pages. */
const sharedTests = [
  'test/documentation.integration.test.ts',
  'packages/archive-s3/test/seaweedfs.integration.test.ts',
  'packages/store-postgresql/test/copy.integration.test.ts',
  'release/test/install.integration.test.ts',
]

const parts = { programs, upgrades }
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { release: { type: 'string' } },
})
for (const name of positionals)
  if (!Object.hasOwn(parts, name)) refuse(`${name} is neither programs nor upgrades`)

const commit = values.release ?? lastRelease(head)
console.log(`Installing ${commit}`)
using release = checkoutOf(commit)
const failures: string[] = []
for (const [name, check] of Object.entries(parts))
  if (positionals.length === 0 || positionals.includes(name)) failures.push(...(await check()))
for (const failure of failures) console.log(`\nFAIL ${failure}`)
console.log(`\nFailures: ${failures.length}`)
process.exitCode = failures.length > 0 ? 1 : 0

async function programs(): Promise<string[]> {
  using clone = withManualOf(release.root, head, pageTests)
  const tests = [...globSync(pageTests, { cwd: release.root }), ...sharedTests, 'examples']
  return await checkPrograms(clone.root, tests, orderedBreaks, (files) =>
    node(['tools/test-runner/main.ts', '--all', ...files], clone.root),
  )
}

async function upgrades(): Promise<string[]> {
  const from = ['--from', release.root]
  const failed: string[] = []
  for (const command of [
    ['torture/index.ts', 'store-upgrade', ...from],
    ['torture/index.ts', 'store-upgrade', ...from, '--log', 'postgresql'],
    ['torture/index.ts', 'consumer-upgrade', ...from],
    ['torture/index.ts', 'upgrade', ...from],
    ['packages/shards/test/built-in/processes/campaign.ts', 'upgrade', release.root],
  ])
    if (!(await node(command, head)).passed) failed.push(command.join(' '))
  return failed
}

/** Runs a program, and shows its output. A test whose outside program is missing fails instead of being skipped. */
function node(args: readonly string[], cwd: string): Promise<{ passed: boolean; output: string }> {
  stop.signal.throwIfAborted()
  console.log(`\nnode ${args.join(' ')}`)
  const env = { ...process.env, QUORATE_REQUIRE_PROGRAMS: '1' }
  return new Promise((resolve) => {
    const options = { cwd, env, maxBuffer: Infinity, signal: stop.signal }
    const child = execFile(process.execPath, args, options, (error, stdout, stderr) =>
      resolve({ passed: error === null, output: stdout + stderr }),
    )
    child.stdout!.pipe(process.stdout)
    child.stderr!.pipe(process.stderr)
  })
}
