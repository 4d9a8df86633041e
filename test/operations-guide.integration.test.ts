import { execFile } from 'node:child_process'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { childNodeOptions } from '@quorate/testkit'
import t from 'tap'
import { bundlePackage } from './support/bundled-package.ts'

const root = join(import.meta.dirname, '..')
const guide = readFileSync(join(root, 'docs/kafka/operations.md'), 'utf8')

/** Commands that stand together, and what they print, if that is shown. */
interface Step {
  readonly commands: string
  readonly output: string | undefined
}

const steps: readonly Step[] = Array.from(
  guide.matchAll(/^```sh\n(?<commands>.*?)^```$(?:\n\n```text\n(?<output>.*?)^```$)?/gms),
  ({ groups = {} }) => ({ commands: groups['commands'] ?? '', output: groups['output'] }),
)

/** The begin of ten ports that nobody listens on, below those that the system gives away itself. */
async function freePorts(): Promise<string> {
  for (;;) {
    // Another test may look for some at the same time.
    const first = 2_000 + Math.floor(Math.random() * 1_200)
    const ports = Array.from({ length: 10 }, (_, digit) => first * 10 + digit)
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return `${first}`
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy()
      resolve(false)
    })
    socket.once('error', () => resolve(true))
  })
}

/** What each line of a table begins with: the rest changes from run to run. */
function beginsOf(table: string): readonly string[] {
  const lines = table.trimEnd().split('\n')
  return lines.map((line) => /^[\w-]+(?: [a-z]+)*/.exec(line.trim())?.[0].replaceAll(/\d+/g, 'N') ?? '')
}

t.test(
  'a cluster is run, watched, extended, repaired, upgraded and recovered by the commands of the guide',
  async (t) => {
    const cwd = t.testdir()
    // The program as it is installed: a command.
    await bundlePackage(join(cwd, 'package'))
    const program = join(cwd, 'package/dist/server.bin.js')
    writeFileSync(join(cwd, 'quorate'), `#!/bin/sh\nexec '${process.execPath}' '${program}' "$@"\n`)
    chmodSync(join(cwd, 'quorate'), 0o755)
    const ports = await freePorts()
    const script = steps.map(({ commands }, index) => `echo "step ${index}"\n${commands}`).join('\n')
    const { stdout } = await promisify(execFile)(
      'bash',
      [
        '-c',
        `set -e\ntrap 'kill -9 $(jobs -p) 2> /dev/null || true' EXIT\n${script.replaceAll('909', ports)}`,
      ],
      {
        cwd,
        env: {
          NODE_COMPILE_CACHE: join(root, 'packages/server/node_modules/.cache/node-compile-cache'),
          ...process.env,
          PATH: `${cwd}:${process.env['PATH']}`,
          NODE_OPTIONS: childNodeOptions,
        },
      },
    )
    const printed = stdout.split(/^step \d+\n/m).slice(1)
    t.equal(printed.length, steps.length)
    for (const [index, { commands, output }] of steps.entries())
      if (output !== undefined)
        t.same(beginsOf(printed[index] ?? '').slice(-beginsOf(output).length), beginsOf(output), commands)
  },
)
