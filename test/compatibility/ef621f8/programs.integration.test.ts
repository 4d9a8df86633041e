import { execFile } from 'node:child_process'
import { cpSync, globSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { childNodeOptions } from '@quorate/testkit'
import t from 'tap'

// The programs are stored as text, because some annotate values with types that now mean something else.
const stored = join(import.meta.dirname, '../releases/ef621f8/programs')
// Below test/, where their imports resolve to today's packages.
const scratch = join(import.meta.dirname, '../../.tap')
mkdirSync(scratch, { recursive: true })
const root = mkdtempSync(join(scratch, 'ef621f8-'))
t.teardown(() => rmSync(root, { recursive: true, force: true }))
for (const file of globSync('**/*.txt', { cwd: stored }))
  cpSync(join(stored, file), join(root, file.slice(0, -4)))

function run(program: string): Promise<{ readonly failed: boolean; readonly output: string }> {
  // Without the compile cache, six nodes that strip types on two busy cores miss the quickstart's 30 s.
  const { PATH, NODE_COMPILE_CACHE } = process.env
  const options = {
    cwd: root,
    env: { PATH, NODE_COMPILE_CACHE, NODE_OPTIONS: childNodeOptions, TMPDIR: root },
  }
  return new Promise((resolve) => {
    execFile(process.execPath, [program], options, (error, stdout, stderr) =>
      resolve({ failed: error !== null, output: stdout + stderr }),
    )
  })
}

const documented = globSync('docs/*.ts', { cwd: root }).toSorted()
t.equal(documented.length, 19)
const programs: readonly (readonly [string, RegExp?])[] = [
  ['examples/embedded/index.ts', /six nodes agree on 60 topics/],
  ['examples/quickstart/index.ts', /Everything held/],
  ['examples/raft-kv/test/raft-kv.test.ts', /^ok 2 /m],
  ...documented.map((program) => [program] as const),
]

for (const [program, expected] of programs) {
  t.test(`${program} of release 0.1 runs unchanged`, async (t) => {
    const { failed, output } = await run(program)
    t.notOk(failed, failed ? output : 'it exits with 0')
    t.notMatch(output, /from undefined/)
    if (expected !== undefined) t.match(output, expected)
  })
}
