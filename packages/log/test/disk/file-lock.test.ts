// Own process: it replaces members of `process`.
import { join } from 'node:path'
import t from 'tap'
import { createLog } from '../../src/index.ts'

// `pnpm check:platforms deno` tests the lock in Deno itself.
t.test('a runtime that cannot lock a file is refused, and the directory stays usable', async (t) => {
  const path = join(t.testdir(), 'log')
  const platform = Object.getOwnPropertyDescriptor(process, 'platform')!
  Object.assign(globalThis, { Deno: {} })
  Object.defineProperty(process, 'platform', { value: 'darwin' })
  try {
    await t.rejects(createLog({ path }), { code: 'LOG_LOCK_UNSUPPORTED' })
  } finally {
    Reflect.deleteProperty(globalThis, 'Deno')
    Object.defineProperty(process, 'platform', platform)
  }
  await t.resolves(createLog({ path }))
})
