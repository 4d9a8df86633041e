import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import t from 'tap'
import { groupsOf, needsOwnProcess } from '../test-runner/groups.ts'
import { select, type Suite } from '../test-runner/select.ts'

const root = t.testdir({
  packages: {
    a: { test: { 'one.test.ts': '', 'two.slow.test.ts': '', 'support.ts': '' } },
    b: { test: { 'three.integration.test.ts': '' } },
  },
})
const [one, two] = ['packages/a/test/one.test.ts', 'packages/a/test/two.slow.test.ts']
const selected = (suite: Suite, ...paths: string[]) =>
  select(
    root,
    suite,
    paths.map((path) => join(root, path)),
  )

t.test('the files of the other suite are counted, and a named file always runs', async (t) => {
  t.same(selected('unit'), { files: [one], omitted: 2, problems: [] })
  t.same(selected('unit', '.'), selected('unit'))
  t.same(selected('integration', 'packages/a'), { files: [two], omitted: 1, problems: [] })
  t.same(selected('unit', 'packages/a', two), { files: [one, two], omitted: 0, problems: [] })
  t.match(selected('all'), { files: { length: 3 }, omitted: 0 })
})

t.test('each path that selects nothing is a problem', async (t) => {
  const { problems } = selected('unit', one, 'packages/typo', 'packages/a/test/support.ts', 'packages/b')
  t.match(problems, [/no test file matches .*typo/, /no test file matches .*support/, /--all runs its 1/])
})

t.test('every file is in one group, with files of its own package and kind', async (t) => {
  const many = Array.from({ length: 130 }, (_, index) => `packages/a/test/${index}.test.ts`)
  const others = [two, 'packages/b/test/x.test.ts']
  const groups = groupsOf([...many, ...others], 2, (file) =>
    file === many[0] ? '// Own process: heap.' : '',
  )
  t.same(groups.flat().toSorted(), [...many, ...others].toSorted())
  t.same(
    groups.map(({ length }) => length),
    [43, 43, 43, 1, 1, 1],
  )
  t.equal(groupsOf(many.slice(0, 4), 2, () => '').length, 2, 'a few files still use every core')
})

t.test('files in virtual time share no process with others', async (t) => {
  const [a, b, c] = ['test/a.test.ts', 'test/b.test.ts', 'test/c.test.ts'] as const
  t.same(
    groupsOf([a, b, c], 1, (file) => (file === b ? '' : '// Virtual time.\n')),
    [[a, c], [b]],
  )
})

t.test('a file gets its own process only with a reason', async (t) => {
  t.ok(needsOwnProcess('/** Heap. */\n// Own process: it measures memory.\n'))
  t.notOk(needsOwnProcess('// Own process: \n'))
})

t.test('the command prints its usage, and refuses what it cannot run', async (t) => {
  const run = (...args: string[]) =>
    spawnSync(process.execPath, [join(import.meta.dirname, '../test-runner/main.ts'), ...args], {
      encoding: 'utf8',
    })
  t.match(run('--help'), { status: 0, stdout: /^Usage: pnpm test/ })
  t.match(run('--job', '1'), { status: 2, stderr: /--job[^]*Usage/ })
  t.match(run('--jobs', 'two'), { status: 2, stderr: /--jobs must be an integer/ })
  const existing = join(import.meta.dirname, 'schedule.test.ts')
  t.match(run(existing, 'typo'), { status: 2, stdout: /^$/, stderr: /no test file matches typo/ })
})
