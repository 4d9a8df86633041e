import t, { type Test } from 'tap'
import type { FileResult } from '../test-runner/report.ts'
import { runShared } from '../test-runner/run-file.ts'

async function run(t: Test, bodies: Record<string, string>, timeoutSeconds = 120) {
  const sources = Object.entries(bodies).map(([name, body]) => [name, `import t from 'tap'\n${body}`])
  const cwd = t.testdir({ 'package.json': '{ "type": "module" }', ...Object.fromEntries(sources) })
  const { PATH, NODE_COMPILE_CACHE } = process.env
  const env = { PATH, NODE_COMPILE_CACHE }
  const options = { cwd, timeoutSeconds, env, signal: new AbortController().signal }
  const results: Record<string, FileResult> = {}
  const files = Object.keys(bodies).filter((name) => name.endsWith('.test.ts'))
  await runShared(files, options, (file, result) => (results[file] = result))
  return results
}

t.test('files share a process, and each has its own counts, also from a support module', async (t) => {
  const results = await run(t, {
    'support.ts': `export const seen = []
      export const check = (name) => t.test(name, async (t) => t.ok(seen.push(name)))`,
    'a.test.ts': `import { check } from './support.ts'
      check('a')
      t.test('absent', { skip: 'no engine' }, () => {})`,
    'b.test.ts': `import { check, seen } from './support.ts'
      check('b')
      t.test('both', async (t) => t.same(seen, ['a', 'b']))`,
  })
  t.match(results, {
    'a.test.ts': { passed: 1, failed: 0, skips: ['no engine'], cpuSeconds: Number },
    'b.test.ts': { passed: 2, failed: 0, skips: { length: 0 } },
  })
})

const inTest = (body: string) => `t.test('a', async (t) => { t.ok(1); ${body} })`

t.test('in virtual time, a file has its own random numbers, and a leak or a hang still fails', async (t) => {
  const virtual = (body: string) => `// Virtual time.\n${inTest(body)}`
  const draw = virtual('t.fail(`drew ${Math.random()}`)')
  const results = await run(t, {
    'before.test.ts': virtual('await new Promise((resolve) => setTimeout(resolve, 100_000 + Math.random()))'),
    'draw.test.ts': draw,
    'leak.test.ts': virtual(`(await import('node:net')).createServer().listen(0, '127.0.0.1')`),
    'hang.test.ts': virtual('await new Promise(() => setInterval(() => {}, 1_000))'),
  })
  t.match(results, {
    'before.test.ts': { passed: 1, failed: 0 },
    'leak.test.ts': { details: /TCPServerWrap/ },
    'hang.test.ts': { details: /timeout/ },
  })
  const [drawn] = /drew [\d.]+/.exec(results['draw.test.ts']!.details)!
  t.match(await run(t, { 'draw.test.ts': draw }), { 'draw.test.ts': { details: drawn } })
})

const faults: Record<string, [source: string, details: RegExp, timeoutSeconds?: number]> = {
  'a failed assertion': [inTest(`t.equal(1, 2, 'wrong')`), /not ok 2 - wrong/],
  'an unhandled rejection': [inTest(`void Promise.reject(new Error('lost'))`), /Error: lost/],
  'an error after the last test': [
    inTest(`setTimeout(() => { throw new Error('late') }, 50)`),
    /Error: late/,
  ],
  'an assertion after the last test': [inTest(`setTimeout(() => t.ok(1), 50)`), /test assertion after/],
  'a failed teardown': [`t.ok(1); t.teardown(() => { throw new Error('stuck') })`, /stuck/],
  'an open socket': [
    inTest(`(await import('node:net')).createServer().listen(0, '127.0.0.1')`),
    /TCPServerWrap/,
    16,
  ],
  'process.exit(0)': [inTest('process.exit(0)'), /exit code 0/],
  'an exit code': [inTest('process.exitCode = 3'), /exit code 1/],
  'a crash': [inTest(`process.kill(process.pid, 'SIGKILL')`), /SIGKILL/],
  'a promise that never settles': [inTest('await new Promise(() => {})'), /nothing can settle/],
  'a blocked event loop': [
    inTest('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)'),
    /SIGKILL/,
    16,
  ],
  'a file that does not load': [`import './absent.ts'`, /absent\.ts/],
  'a file without tests': ['', /no result/],
  'a changed environment': [inTest(`process.env.TZ = 'UTC'`), /Own process/],
  'the import of a test file': [`import './before.test.ts'; t.ok(1)`, /Own process/],
}

t.jobs = 2
for (const [fault, [source, details, timeoutSeconds]] of Object.entries(faults)) {
  t.test(`${fault} fails its file and no other`, async (t) => {
    const good = inTest('')
    const files = { 'before.test.ts': good, 'bad.test.ts': source, 'after.test.ts': good }
    const results = await run(t, files, timeoutSeconds)
    t.same(
      Object.entries(results).map(([file, { failed }]) => [file, failed > 0]),
      Object.keys(files).map((file) => [file, file === 'bad.test.ts']),
    )
    t.match(results['bad.test.ts']!.details, details)
    t.match(results['bad.test.ts']!.details, /bad\.test\.ts ended with/)
  })
}

t.test('a process that fails while it exits is reported with its files', async (t) => {
  const results = await run(t, { 'a.test.ts': `t.ok(1); process.on('exit', () => (process.exitCode = 4))` })
  t.match(results, { 'the process of a.test.ts': { failed: 1, details: /exit code 4/ } })
})
