import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { childNodeOptions, guideProject } from '@quorate/testkit'
import t from 'tap'
import { freePort } from '../packages/base/src/testing/index.ts'
import { bundlePackage } from './support/bundled-package.ts'

const root = join(import.meta.dirname, '..')
const guide = ['security', 'security-service']
  .map((page) => readFileSync(join(root, `docs/${page}.md`), 'utf8'))
  .join('\n')

/** What a reader does: saves a program under the name that stands before it, or runs commands. */
interface Step {
  readonly file: string | undefined
  readonly text: string
}

const steps: readonly Step[] = Array.from(
  guide.matchAll(
    /(?:`(?<file>[\w-]+\.(?:mts|yaml))`[^`]*\n\n)?```(?:sh|typescript|yaml)\n(?<text>.*?)^```$/gms,
  ),
  ({ groups = {} }) => ({ file: groups['file'], text: groups['text'] ?? '' }),
)

t.test('the guide to security works as it stands, step by step', async (t) => {
  const built = t.testdir()
  await bundlePackage(built)
  using project = guideProject(guide, built)
  const cwd = project.directory
  const ports = await Promise.all(Array.from({ length: 18 }, freePort))
  const withPorts = (text: string): string =>
    text.replaceAll(/\b74([01]\d)\b/g, (_, place) => `${ports[place - 1]}`)
  const program = join(built, 'dist/server.bin.js')
  // A program, as readers have it: a function of the shell would be a process of its own in the background.
  writeFileSync(join(cwd, 'quorate'), `#!/bin/sh\nexec node '${program}' "$@"\n`, { mode: 0o755 })
  const script: string[] = ['set -e']
  for (const { file, text } of steps) {
    if (file === undefined) script.push(withPorts(text))
    else writeFileSync(join(cwd, file), withPorts(text))
  }
  const path = `${cwd}:${join(process.execPath, '..')}:${process.env['PATH']}`
  const { stdout, stderr } = await promisify(execFile)('bash', ['-c', script.join('\n')], {
    cwd,
    env: { ...process.env, PATH: path, NODE_OPTIONS: childNodeOptions },
  })
  // What the programs print stands behind them, as a comment.
  const promised = [...guide.matchAll(/^.*console\.log.*\/\/ (.+)$/gm)].map((match) => match[1] ?? '')
  t.ok(promised.length > 0)
  for (const line of promised) t.ok(stdout.split('\n').includes(line), `"${line}" is printed`)
  const logs = ['nodes', 'quorate', 'passwords'].map((name) => readFileSync(join(cwd, `${name}.log`), 'utf8'))
  t.notMatch(
    [stderr, ...logs].join(),
    /_LISTENER_|_OPTION_IGNORED|_MONITOR_|_RENEWAL_|_UNVERIFIED|matches no|still has/,
  )
  t.match(stdout, /alice is gone/)
  t.match(stdout, /orders is still there/)
  t.match(stdout, /alice +SCRAM-SHA-512/)
})
