/**
 * `pnpm release VERSION [--dry-run]`: releases all packages with one version.
 *
 * It packs them from a fresh clone, checks them as `pnpm packages` does, publishes them, and then commits the version and the
 * changelog and tags that commit. Packages that are already published are skipped, so the same command resumes an interrupted
 * release. `--dry-run` publishes nothing and changes nothing.
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { checkPackages } from './check-packages.ts'
import { readOwner } from './owner.ts'
import { freshClone } from './pack.ts'
import { assertReleasable } from './releasable.ts'
import { run } from './run.ts'
import { stampOrigin, stampVersion } from './stamp.ts'

const root = join(import.meta.dirname, '..')
const report = (line: string): void => void process.stderr.write(`${line}\n`)

try {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: { 'dry-run': { type: 'boolean', default: false } },
  })
  release(positionals[0] ?? '', values['dry-run'])
} catch (error) {
  report(error instanceof Error ? error.message : String(error))
  process.exitCode = 1
}

function release(version: string, dryRun: boolean): void {
  const owner = readOwner(root)
  assertReleasable(root, version)
  const date = new Date().toISOString().slice(0, 'YYYY-MM-DD'.length)

  using clone = freshClone(root)
  stampVersion(clone.root, version, date)
  stampOrigin(clone.root, version, owner)
  checkPackages(clone, report)

  // What was checked is published as it is: nothing is built again.
  const publish = ['--recursive', 'publish', '--no-git-checks', '--ignore-scripts']
  execFileSync('pnpm', [...publish, ...(dryRun ? ['--dry-run'] : [])], { cwd: clone.root, stdio: 'inherit' })
  if (dryRun) return report(`${version} can be released`)

  stampVersion(root, version, date)
  run('git', ['commit', '--all', '--message', `Release ${version}`], root)
  run('git', ['tag', '--annotate', `v${version}`, '--message', version], root)
  report(`${version} is published. Push its commit and its tag: git push --follow-tags`)
}
