// Own process: it changes the environment.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { assertReleasable } from '../releasable.ts'
import { run } from '../run.ts'
import { isolateGit } from './isolate-git.ts'

isolateGit()

/** A repository with one package, of version 0.9.0, that is committed and tagged. */
function repository(t: Test): string {
  const manifest = JSON.stringify({ name: 'one', version: '0.9.0' })
  const root = t.testdir({ packages: { one: { 'package.json': manifest } } })
  run('git', ['init', '--quiet'], root)
  run('git', ['add', '--all'], root)
  run('git', ['commit', '--quiet', '--message', 'Begin'], root)
  run('git', ['tag', '--annotate', 'v0.9.0', '--message', '0.9.0'], root)
  return root
}

t.test('a release has a new version, above the last', async (t) => {
  const root = repository(t)
  for (const version of ['0.9.1', '0.10.0', '1.0.0']) t.doesNotThrow(() => assertReleasable(root, version))
  t.throws(() => assertReleasable(root, '0.9.0'), /there is a tag v0\.9\.0/)
  t.throws(() => assertReleasable(root, '0.8.11'), /0\.8\.11 is below 0\.9\.0/)
  t.throws(() => assertReleasable(root, 'minor'), /must have three numbers/)
})

t.test('a release is made of what is committed', async (t) => {
  const root = repository(t)
  writeFileSync(join(root, 'new.txt'), '')
  t.throws(() => assertReleasable(root, '1.0.0'), /commit or revert these changes first.*new\.txt/s)
})
