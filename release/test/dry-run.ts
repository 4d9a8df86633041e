import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import t from 'tap'
import { run } from '../run.ts'
import { isolateGit } from './isolate-git.ts'

isolateGit()

// `pnpm check:release`. It builds every package and installs each in its own project, which takes too long for CI.
t.setTimeout(1_800_000)

t.test('a release goes through up to publishing, and a dry run leaves nothing behind', async (t) => {
  const root = t.testdir()
  run('git', ['clone', '--quiet', join(import.meta.dirname, '..', '..'), root], root)
  const owner = { repository: 'https://forge.example/acme/quorate', securityContact: 'security@example.org' }
  writeFileSync(join(root, 'release', 'owner.json'), JSON.stringify(owner))
  writeFileSync(join(root, 'CHANGELOG.md'), '# Changelog\n\n## 999.0\n\n- New.\n')
  run('git', ['commit', '--quiet', '--all', '--message', 'Prepare a release'], root)

  const release = [process.execPath, join(root, 'release', 'index.ts'), '999.0.0', '--dry-run']
  const { stdout, stderr } = await promisify(execFile)('env', ['-u', 'NODE_OPTIONS', ...release])

  t.match(stderr, /999\.0\.0 can be released\n$/)
  t.match(stdout + stderr, '@quorate/server@999.0.0')
  t.equal(run('git', ['status', '--porcelain'], root), '')
  t.equal(run('git', ['tag', '--list', 'v999.0.0'], root), '')
})
