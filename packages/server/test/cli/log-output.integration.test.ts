import { execFile } from 'node:child_process'
import { closeSync, constants, existsSync, openSync, readFileSync, readSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePort } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { openLogOutput } from '../../src/cli/log-output.ts'
import { formatDirectory } from '../../src/directory/format-directory.ts'
import { run, start } from './quorate.ts'

t.test('lines for a file are there when write returns', async (t) => {
  const path = join(t.testdir(), 'node.log')
  const fd = openSync(path, 'w')
  const output = openLogOutput(fd)
  output.write('one\n')
  output.write('two\n')
  t.equal(readFileSync(path, 'utf8'), 'one\ntwo\n')
  await output.close()
  closeSync(fd)
})

t.test('a stalled reader blocks nothing, and gets later lines once it reads', async (t) => {
  const path = join(t.testdir(), 'pipe')
  await promisify(execFile)('mkfifo', [path])
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK)
  t.teardown(() => closeSync(reader))
  const output = openLogOutput(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK))
  const line = `${'x'.repeat(1023)}\n`
  const fill = (): void => {
    for (let lines = 0; lines < 2048; lines++) output.write(line)
  }
  t.throws(fill, { code: 'EAGAIN' })

  const attempt = (work: () => void): boolean => {
    try {
      work()
      return true
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return false
      throw error
    }
  }
  const buffer = Buffer.alloc(65_536)
  while (!attempt(() => output.write('after\n'))) {
    attempt(() => void readSync(reader, buffer))
    await new Promise(setImmediate)
  }
  t.pass('there is room again')
  await output.close()
})

/** Runs a node with `stdout` and checks that it answers, after connections with garbage that its log would tell of. */
async function answersWith(t: Test, stdout: number | 'pipe'): Promise<void> {
  const port = await freePort()
  const directory = t.testdir({
    'node.yaml': `nodeId: 1
roles: [controller]
dataDirectory: data
listener: { host: 127.0.0.1, port: ${port} }
controllers: [{ id: 1, address: "127.0.0.1:${port}" }]
electionTimeoutMs: 50
`,
  })
  await formatDirectory({ directory: join(directory, 'data'), clusterId: 'output', nodeId: 1 })
  const node = start(['start', '--config', join(directory, 'node.yaml')], { stdout })
  t.teardown(() => node.kill())
  await node.ready
  node.child.stdout?.destroy()
  for (let count = 0; count < 20; count++) {
    await new Promise((resolve) => {
      const socket = connect(port, '127.0.0.1', () => socket.end('GET / HTTP/1.1\r\n\r\n'))
      socket.on('error', () => undefined)
      socket.resume().once('close', resolve)
    })
  }
  const described = await run(['describe', '--bootstrap', `127.0.0.1:${port}`])
  t.match(described.stdout, /^active controller +1$/m)
  node.child.kill('SIGTERM')
  t.equal((await node.outcome).code, 0)
}

t.test(
  'a node starts, runs and stops with its log on a full disk',
  { skip: !existsSync('/dev/full') },
  async (t) => {
    const full = openSync('/dev/full', 'w')
    t.teardown(() => closeSync(full))
    await answersWith(t, full)
  },
)

t.test('a node runs on when the reader of its log is gone', (t) => answersWith(t, 'pipe'))
