import { join } from 'node:path'
import { publishedPackages } from './pack.ts'
import { run } from './run.ts'
import { isBelow, versionOf } from './version.ts'

/**
 * Checks that `version` can be released from the repository at `root`: it is new, and everything is committed.
 *
 * @throws Error that says what is in the way
 */
export function assertReleasable(root: string, version: string): void {
  const wanted = /^(\d+)\.(\d+)\.(\d+)$/.exec(version)
  if (wanted === null) throw new Error(`the version must have three numbers, such as 0.2.0, not "${version}"`)
  const [folder = ''] = publishedPackages(root)
  const current = versionOf(join(root, folder))
  if (isBelow(version, current)) {
    throw new Error(`${version} is below ${current}, the version of the packages`)
  }
  if (run('git', ['tag', '--list', `v${version}`], root) !== '') {
    throw new Error(`${version} was released: there is a tag v${version}`)
  }
  const changes = run('git', ['status', '--porcelain'], root)
  if (changes !== '') throw new Error(`commit or revert these changes first:\n${changes}`)
}
