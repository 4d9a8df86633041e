/**
 * `pnpm test:newest-zod`: runs the unit tests of schemas on the newest zod in our range, which a new user gets whatever the
 * lockfile says. zod is installed into a temporary directory.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import {
  existsSync,
  globSync,
  mkdtempDisposableSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const root = join(import.meta.dirname, '..', '..')
const tests = globSync(
  [
    'packages/store/test/{schema,migrations}/**/*.test.ts',
    'packages/shards/test/built-in/{values,tables,types,commands}{,.slow}.test.ts',
  ],
  { cwd: root, exclude: ['**/*.integration.test.ts'] },
)

function manifestIn(directory: string): { version: string; dependencies: Record<string, string> } {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as ReturnType<typeof manifestIn>
}

using temporary = mkdtempDisposableSync(join(tmpdir(), 'quorate-zod-'))
// Node.js loads modules by their real paths.
const project = realpathSync(temporary.path)
const range = manifestIn(root).dependencies['zod']!
writeFileSync(join(project, 'package.json'), JSON.stringify({ private: true, dependencies: { zod: range } }))
execFileSync('npm', ['install', '--prefer-online', '--ignore-scripts', '--no-audit', '--loglevel=error'], {
  cwd: project,
  stdio: ['ignore', 'ignore', 'inherit'],
  shell: process.platform === 'win32',
})
const { version } = manifestIn(join(project, 'node_modules', 'zod'))
console.log(`Testing zod ${version}, the newest in ${range}`)

const options = `${process.env['NODE_OPTIONS'] ?? ''} --import=${import.meta.resolve('./redirect.ts')}`
const { status } = spawnSync(process.execPath, [join(root, 'tools', 'test-runner', 'main.ts'), ...tests], {
  cwd: root,
  env: { ...process.env, QUORATE_TEST_ZOD: project, NODE_OPTIONS: options },
  stdio: 'inherit',
})
if (status === 0 && !existsSync(join(project, 'loaded'))) throw new Error(`no test has loaded zod ${version}`)
process.exitCode = status ?? 1
