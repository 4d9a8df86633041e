import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import t from 'tap'
import { allModes } from '../src/runs/modes.ts'

const cli = join(import.meta.dirname, '../src/cli.ts')

async function outputOf(...args: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [cli, '--jobs', '1', ...args])
  return stdout
}

/** The seed that a run announces. The run is killed then, so no test depends on the result of a random seed. */
async function announcedSeed(...args: string[]): Promise<number> {
  const child = spawn(process.execPath, [cli, '--jobs', '1', ...args])
  const exited = once(child, 'exit')
  const { value: line } = await createInterface(child.stdout)[Symbol.asyncIterator]().next()
  child.kill('SIGKILL')
  await exited
  return Number(/^starting at seed (\d+)$/.exec(String(line))?.[1])
}

for (const option of ['--seeds', '--determinism']) {
  t.test(`${option} starts at a random seed, and prints it before it runs`, async (t) => {
    const first = await announcedSeed(option, '2')
    const second = await announcedSeed(option, '2')
    t.ok(first > 1 && second > 1, `${first} and ${second}`)
    t.not(first, second)
  })
}

t.test('--first sets the first seed, which the summary repeats', async (t) => {
  t.match(
    await outputOf('--first', '7', '--seeds', '1'),
    /^starting at seed 7\n.*\nfirst seed +7\nseeds +1\n/s,
  )
  t.equal(
    await outputOf('--first', '7', '--determinism', '1'),
    'starting at seed 7\n1 seeds from 7 run twice, 0 differ\n',
  )
})

t.test('--planted searches from seed 1, or from --first', async (t) => {
  const bug = 'acknowledges before it is durable'
  t.match(await outputOf('--planted', bug), / seed \d{1,2} .*\nevery injected bug was found\n$/)
  t.match(await outputOf('--planted', bug, '--first', '500'), / seed 5\d\d /)
  await t.rejects(outputOf('--planted', bug, '--seed', '1'), /cannot be used with option '--seed/)
})

t.test('an interrupted campaign prints the totals of every mode', async (t) => {
  const child = spawn(process.execPath, [cli, '--all', '--minutes', '10', '--first', '7', '--jobs', '1'])
  const exited = once(child, 'exit')
  const lines: string[] = []
  for await (const line of createInterface(child.stdout)) if (lines.push(line) === 1) child.kill('SIGINT')
  t.same(await exited, [130, null])
  t.match(lines, [
    'starting at seed 7',
    /^interrupted after .* 0 failed/,
    /^mode /,
    ...allModes.map(() => /^[a-z-]+ +\d/),
  ])
  t.match(lines.slice(3, 5), [/^raft /, /^store /])
})
