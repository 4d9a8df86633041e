import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import t from 'tap'

t.test(
  'no mock of node:test reaches the real timers, whether it is enabled before or after the import',
  async (t) => {
    const program = join(import.meta.dirname, 'support', 'mocked-timers.ts')
    const { status, stdout, stderr } = spawnSync(process.execPath, [program], {
      encoding: 'utf8',
      timeout: 30_000,
    })
    t.strictSame({ status, stdout }, { status: 0, stdout: '[]\n' }, stderr)
  },
)

t.test("the real timers work with a browser's globals", async () => {
  const source = readFileSync(join(import.meta.dirname, '..', 'src', 'real-timers.ts'), 'utf8')
  const script = stripTypeScriptTypes(source).replaceAll(/^export /gm, '')
  const browser = {
    setTimeout: (callback: () => void, delayMs?: number): number => Number(setTimeout(callback, delayMs)),
    clearTimeout,
    queueMicrotask,
    performance,
  }
  await runInNewContext(
    `${script}; new Promise((resolve) => realImmediate(() => realTimeout(resolve, 1, true)))`,
    browser,
  )
})
