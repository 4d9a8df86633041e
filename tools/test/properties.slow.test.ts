import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { runFile } from '../test-runner/run-file.ts'

const root = join(import.meta.dirname, '..', '..')
const modules = join(root, 'tools', 'node_modules')
const header = `import * as fc from 'fast-check'\nimport t from 'tap'\n`
const failing = 'fc.assert(fc.property(fc.nat(), (number) => number < 5), { seed: 1 })'

t.test('a property that does not hold fails its test, however it is called', async (t) => {
  for (const call of [
    `await ${failing}`,
    `await t.resolves(${failing})`,
    `t.doesNotThrow(() => ${failing})`,
  ]) {
    const cwd = t.testdir({
      node_modules: t.fixture('symlink', modules),
      'sample.mjs': `${header}t.test('a', async (t) => { ${call}; t.pass() })`,
    })
    const options = { cwd, timeoutSeconds: 60, env: {}, signal: new AbortController().signal }
    const { failed, details } = await runFile('sample.mjs', options)
    t.ok(failed > 0, call)
    t.match(details, /Counterexample: \[5\]/)
  }
})

t.test('the linter refuses a property that is not awaited', async (t) => {
  const cwd = t.testdir({
    node_modules: t.fixture('symlink', modules),
    '.oxlintrc.json': readFileSync(join(root, '.oxlintrc.json')),
    'tsconfig.json': JSON.stringify({ compilerOptions: { module: 'nodenext', strict: true, noEmit: true } }),
    'awaited.mts': `${header}t.test('a', async () => { await ${failing} })`,
    'floating.mts': `${header}t.test('a', async () => { ${failing} })`,
  })
  const oxlint = join(root, 'node_modules', '.bin', 'oxlint')
  const { stdout } = spawnSync(
    oxlint,
    ['--type-aware', '--format=json', '--no-ignore', 'awaited.mts', 'floating.mts'],
    { cwd, encoding: 'utf8' },
  )
  t.same(
    JSON.parse(stdout).diagnostics.map(({ filename, code }: Record<string, string>) => [filename, code]),
    [['floating.mts', 'typescript(no-floating-promises)']],
  )
})
