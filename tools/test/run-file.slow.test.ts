import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { runFile } from '../test-runner/run-file.ts'

function run(t: Test, body: string, timeoutSeconds = 60, env = {}) {
  const cwd = t.testdir({ 'sample.mjs': `import t from 'tap'\n${body}` })
  const options = {
    cwd,
    timeoutSeconds,
    env: { PATH: process.env['PATH'], ...env },
    signal: new AbortController().signal,
  }
  return runFile('sample.mjs', options)
}

t.test('assertions and skips are counted, and only failures are detailed', async (t) => {
  const result = await run(
    t,
    `t.ok(1, 'fine'); t.equal(1, 2, 'wrong'); t.test('a', { skip: 'no engine' }, () => {})`,
  )
  t.match(result, { passed: 1, failed: 1, skips: ['no engine'], details: /not ok 2 - wrong/ })
  t.notMatch(result.details, /^ok 1/m)
})

t.test('a file that exits early fails', async (t) => {
  t.match(await run(t, `t.ok(1); process.kill(process.pid, 'SIGKILL')`), { failed: 1, details: /SIGKILL/ })
})

t.test('an uncaught error or rejection fails the file, with its message', async (t) => {
  for (const fault of [`throw new Error('lost')`, `void Promise.reject(new Error('lost'))`]) {
    const body = `t.test('a', async (t) => { t.ok(1); setTimeout(() => { ${fault} }, 50) })`
    const { failed, details } = await run(t, body)
    t.ok(failed > 0)
    t.match(details, /Error: lost/)
  }
})

t.test('a failed assertion is reported at its line, without the frames of tap', async (t) => {
  const { details } = await run(t, `t.test('a', async (t) => t.same({ a: 1 }, { a: 2 }))`)
  t.match(details, /fileName: .*sample\.mjs\s+lineNumber: 2/)
  t.notMatch(details, /tap\.mjs/)
})

t.test('a test that hangs is killed with its children', { skip: process.platform !== 'linux' }, async (t) => {
  const body = `import { spawn } from 'node:child_process'
    import { writeSync } from 'node:fs'
    writeSync(2, 'child ' + spawn('sleep', ['600'], { detached: true }).pid + '\\n')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`
  const { failed, details } = await run(t, body, 8)
  t.equal(failed, 1)
  const status = join('/proc', /child (\d+)/.exec(details)![1]!, 'status')
  const isRunning = () => {
    try {
      return !/State:\s+Z/.test(readFileSync(status, 'utf8'))
    } catch {
      return false
    }
  }
  for (let i = 0; i < 100 && isRunning(); i++) await setTimeout(20)
  t.notOk(isRunning())
})

t.test("a test does not inherit the user's FORCE_COLOR", async (t) => {
  const result = await run(t, `t.equal(process.env.FORCE_COLOR, undefined)`, 60, { FORCE_COLOR: '1' })
  t.match(result, { passed: 1, failed: 0 })
})

t.test('virtual time starts on the day that the caller sets', async (t) => {
  const body = `// Virtual time.\nt.match(new Date().toISOString(), '2020-02-02T00:00')`
  t.match(await run(t, body, 60, { QUORATE_TEST_DAY: '2020-02-02' }), { passed: 1, failed: 0 })
})
