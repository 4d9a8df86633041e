import { execFile, spawn } from 'node:child_process'
import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { childNodeOptions } from '@quorate/testkit'
import t, { type Test } from 'tap'

const demonstration = fileURLToPath(new URL('../index.ts', import.meta.url))
/** Kept from run to run, outside the temporary directory, which tests leave as it was. */
const compileCache = fileURLToPath(new URL('../node_modules/.cache/node-compile-cache', import.meta.url))

/** Runs the demonstration with temporary files of its own. */
function demonstrate(t: Test, temporary: string, ...args: readonly string[]) {
  const child = spawn(process.execPath, [demonstration, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: {
      NODE_COMPILE_CACHE: compileCache,
      ...process.env,
      NODE_OPTIONS: childNodeOptions,
      TMPDIR: temporary,
    },
  })
  t.teardown(() => child.kill('SIGTERM'))
  const output = { text: '' }
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output.text += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (output.text += text))
  const exitCode = new Promise<number | null>((resolve) => child.once('close', resolve))
  const told = (what: string): Promise<void> =>
    new Promise((resolve) => {
      child.stdout.on('data', () => {
        if (output.text.includes(what)) resolve()
      })
    })
  return { child, output, exitCode, told }
}

function pidsIn(text: string): readonly number[] {
  return [...text.matchAll(/\(pid (\d+),/g)].map(([, pid]) => Number(pid))
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

t.test('every step passes, and --keep leaves a working cluster', async (t) => {
  const { output, exitCode } = demonstrate(t, t.testdir(), '--keep')
  t.equal(await exitCode, 0, output.text)
  const { text } = output
  t.match(text, /controller \d was elected and is active/)
  t.match(text, /75 topics: 732 partitions, 2196 replicas/)
  t.match(text, /controller 7 has joined.*: voters 1 2 3 7$/m)
  t.match(text, /controller 7 was removed and stopped: voters 1 2 3$/m)
  t.match(text, /controller \d lost its disk and rejoined with an empty one: voters 1 2 3$/m)
  t.match(text, /SIGKILL to the active controller, \d/)
  t.match(text, /committed the next write \d+ ms after the kill/)
  t.match(text, /broker \d is fenced: [1-9]\d* leaders moved, 738 ISRs shrank/)
  t.match(text, /all 738 ISRs are full again/)
  t.match(text, /0 partitions without a leader in \d+ metadata changes/)
  const hashes = Array.from(text.matchAll(/^.*node \d  offset \d+  hash ([0-9a-f]+)$/gm), ([, hash]) => hash)
  t.equal(hashes.length, 6)
  t.equal(new Set(hashes).size, 1)
  t.match(text, / ([1-9]\d+) records produced, \1 consumed: none lost/)
  const [, killedId] = /SIGKILL to store node (\d)/.exec(text) ?? []
  t.match(text, `200 events appended; store node ${killedId} leads`)
  t.match(text, new RegExp(`store node [^${killedId}] leads, and committed an event \\d+ ms after the kill`))
  t.match(text, 'each node has all 402 acknowledged events, once and in the same order')
  const storePids = pidsIn(text.slice(text.indexOf('Start an event store')))
  t.equal(storePids.length, 3)
  t.strictSame(storePids.filter(isAlive), [])
  t.match(text, /All checks passed\./)

  const instructions = text.slice(text.indexOf('The cluster is still running'))
  const commands = instructions.split('\n').filter((line) => line.startsWith('  '))
  const end = commands.findLast((line) => line.includes('kill -9')) ?? ''
  t.teardown(() => promisify(execFile)('sh', ['-c', end]).catch(() => undefined))
  const define = commands.slice(0, 2).join('\n')
  const shown = await promisify(execFile)('sh', ['-c', `${define}\nquorate describe`], {
    env: { NODE_COMPILE_CACHE: compileCache, ...process.env },
  })
  t.match(shown.stdout, /brokers +3 of 3 unfenced/)
  t.match(shown.stdout, /under-replicated +0/)
  const [, url] = /The web console is at (\S+)/.exec(text) ?? []
  t.match(await (await fetch(`${url}api/cluster`)).json(), { data: { nodes: { length: 6 }, offline: 0 } })
  await promisify(execFile)('sh', ['-c', end])
})

for (const security of ['mtls', 'scram']) {
  t.test(`a cluster starts with --security ${security}`, async (t) => {
    const topics = join(t.testdir({ 'topics.yaml': '' }), 'topics.yaml')
    const kind = 'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: { name: orders }'
    await writeFile(topics, `${kind}\nspec: { partitions: 6, replicas: 3 }\n`)
    const { output, exitCode } = demonstrate(
      t,
      t.testdirName,
      '--rounds',
      '0',
      '--security',
      security,
      '--topics',
      topics,
    )
    t.equal(await exitCode, 0, output.text)
    t.match(output.text, /All checks passed\./)
  })
}

t.test('Ctrl-C ends the demonstration and all six processes', async (t) => {
  const temporary = t.testdir()
  const { child, output, exitCode, told } = demonstrate(t, temporary)
  await told('2. Create the topics')
  const pids = pidsIn(output.text)
  t.equal(pids.length, 6)
  child.kill('SIGINT')
  t.equal(await exitCode, 1)
  t.match(output.text, /Failed: SIGINT received/)
  t.strictSame(pids.filter(isAlive), [])
  t.strictSame(await readdir(temporary), [])
})

t.test(
  'a topic the cluster refuses fails the demonstration, which says so and ends all processes',
  async (t) => {
    const temporary = t.testdir({ 'topics.yaml': '' })
    const topics = join(temporary, 'topics.yaml')
    await writeFile(
      topics,
      'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: { name: "bad name" }\nspec: {}\n',
    )
    const { output, exitCode } = demonstrate(t, temporary, '--topics', topics)
    t.equal(await exitCode, 1)
    t.match(output.text, /Failed: the topic bad name was refused: INVALID_TOPIC_EXCEPTION/)
    t.strictSame(pidsIn(output.text).filter(isAlive), [])
  },
)

t.test('invalid options and files are refused before any node starts', async (t) => {
  const temporary = t.testdir()
  const wrong = demonstrate(t, temporary, '--rounds', 'many')
  t.equal(await wrong.exitCode, 2)
  t.match(wrong.output.text, /^error USAGE: --rounds must be an integer of at least 0, not "many"\./)
  const missing = demonstrate(t, temporary, '--', '--topics', '/nowhere.yaml')
  t.equal(await missing.exitCode, 1)
  t.match(missing.output.text, /\/nowhere\.yaml cannot be read/)
  t.strictSame(await readdir(temporary), [])
})
