import { join } from 'node:path'
import { childNodeOptions, outputOf } from '@quorate/testkit'
import t from 'tap'

t.test('a process lives on after it has collected unclosed logs, stores and servers', async (t) => {
  const command = [process.execPath, '--expose-gc', join(import.meta.dirname, 'program.ts'), t.testdir()]
  const output = await outputOf(command, '', { env: { ...process.env, NODE_OPTIONS: childNodeOptions } })
  t.strictSame(JSON.parse(output), { reachable: [], log: 'LOG_LOCKED' })
})
