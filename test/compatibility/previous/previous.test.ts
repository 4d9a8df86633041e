// Own process: it resolves tap for a child process.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { replaceSources } from './checkout.ts'
import { problemsOf } from './differences.ts'
import { Selection } from './selection.ts'

const directory = t.testdir()

function write(name: string, files: Record<string, string>): string {
  for (const [file, text] of Object.entries(files)) {
    const path = join(directory, name, 'packages/kv', file)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  }
  return join(directory, name)
}

const manifest = (exports: object) => JSON.stringify({ name: '@q/kv', type: 'module', exports })
const [publicImport, privateImport] = [
  "import { open } from '../src/index.ts'",
  "import { secret } from '../src/open.ts'",
]

/** Each file, and what keeps it from running. */
const cases: Record<string, [text: string, obstacle?: string]> = {
  entry: [`${publicImport}\nt.test('a', () => open())`],
  'public-name': ["import { openKv } from '../src/open.ts'\nt.test('a', () => openKv())"],
  type: [
    "import { type Kv, secret } from '../src/open.ts'\nt.test('a', (kv: Kv, other: typeof secret) => kv.secret)",
  ],
  'public-helper': ["import { opened } from './helper.ts'\nt.test('a', () => opened())"],
  mixed: [`${privateImport}\nt.test('a', () =>\nsecret)\nt.test('b', () => {})`],
  private: [`${privateImport}\nt.test('a', () => secret)`, 'secret of packages/kv/src/open.ts'],
  internal: [
    "import { secret } from '@q/kv/internal'\nt.test('a', () => secret)",
    'secret of packages/kv/src/internal.ts',
  ],
  'private-helper': [
    "import { peek } from './helper.ts'\nt.test('a', () => peek())",
    'secret of packages/kv/src/open.ts',
  ],
  hook: [
    `${privateImport}\nt.before(() => secret)\nt.test('a', () => {})`,
    'secret of packages/kv/src/open.ts',
  ],
  child: ["t.test('a', () => fork('child.ts'))", 'secret of packages/kv/src/open.ts'],
  dynamic: ["t.test('a', () => import('../src/open.ts'))", 'packages/kv/src/open.ts'],
}

const release = write('release', {
  'package.json': manifest({ '.': './index.ts', './internal': './src/internal.ts' }),
  'index.ts': "export * from './src/index.ts'",
  'src/index.ts': "export { openKv as open } from './open.ts'",
  'src/internal.ts': "export { secret } from './open.ts'",
  'src/open.ts': "export const openKv = () => 'old'\nexport const secret = 'old'\nexport interface Kv {}",
  'test/helper.ts': `${publicImport}\n${privateImport}\nconst kept = secret\nexport const peek = () => kept\nexport const opened = open`,
  'test/child.ts': `${privateImport}\nconsole.log(secret)`,
  ...Object.fromEntries(Object.entries(cases).map(([name, [text]]) => [`test/${name}.test.ts`, text])),
})
const selection = new Selection(release)

t.test('a file is left out only if all of its tests use something private', async (t) => {
  t.strictSame(
    Object.fromEntries(selection.testFiles().map((file) => [file, selection.verdictOn(file).obstacle])),
    Object.fromEntries(
      Object.entries(cases).map(([name, [, obstacle]]) => [`packages/kv/test/${name}.test.ts`, obstacle]),
    ),
  )
})

t.test('a private test is removed from its file, and the others keep their lines', async (t) => {
  t.equal(selection.verdictOn('packages/kv/test/mixed.test.ts').leftOut, 1)
  const text = selection.publicTexts().get(join(release, 'packages/kv/test/mixed.test.ts'))
  t.equal(text, `${privateImport}\n;\n\nt.test('b', () => {})`)
})

t.test('no code of the release is left to run, and a removed entry point is an error', async (t) => {
  const without = write('without', { 'package.json': manifest({}) })
  t.throws(() => replaceSources(release, without, selection), /@q\/kv has been removed/)
  const head = write('head', {
    'package.json': manifest({ '.': './moved.ts' }),
    'moved.ts': "export const open = () => 'new'",
  })
  replaceSources(release, head, selection)
  const [{ open }, { openKv, secret }] = await Promise.all(
    ['index', 'open'].map((name) => import(join(release, `packages/kv/src/${name}.ts`))),
  )
  t.strictSame([open(), openKv(), secret], ['new', 'new', undefined])
})

t.test('the report names the innermost tests that fail', async (t) => {
  const path = join(directory, 'report.json')
  const program = `import '${import.meta.resolve('./reporter.ts')}'
    import t from '${import.meta.resolve('tap')}'
    t.pass('alone')
    t.test('suite', async (t) => {
      t.test('passes', async (t) => t.pass())
      t.test('fails', async (t) => void [t.fail(), t.fail()])
    })
    t.test('throws', async () => { throw new Error() })`
  spawnSync(process.execPath, ['--input-type=module', '--eval', program], {
    env: { ...process.env, QUORATE_TEST_REPORT: path },
  })
  t.strictSame(JSON.parse(readFileSync(path, 'utf8')), {
    tests: 4,
    failed: ['suite > fails', 'throws'],
    isComplete: true,
  })
})

t.test('a listed difference excuses one test, and must occur', async (t) => {
  const listed = [{ file: 'a.test.ts', test: 'a', reason: 'a wrong result was corrected' }]
  const report = (failed: string[], isComplete = true) => ({ tests: 2, failed, isComplete })
  t.strictSame(problemsOf(report(['a']), true, listed), [])
  t.strictSame(problemsOf(report(['a', 'b']), true, listed), ['failed: b'])
  t.strictSame(problemsOf(report([]), false, listed), ['listed, but did not fail: a'])
  t.strictSame(problemsOf(report(['a'], false), true, listed), ['the process failed outside its tests'])
  t.strictSame(problemsOf(undefined, true, []), ['the process failed outside its tests'])
})
