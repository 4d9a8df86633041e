// Own process: it replaces functions of built-in modules.
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import t from 'tap'
import { layoutOf } from '../../src/api/open/identity.ts'
import { machineOf } from '../../src/api/open/machine-ports.ts'
import type { Any } from '../../src/schema/definition/any.ts'

t.test('a node that does not own its directory can probe the disk', async (t) => {
  const path = t.testdir()
  const probe = machineOf({ kind: 'member', path, clientListeners: [] } as Any).probeDisk!
  let code = 'EPERM'
  t.capture(fs, 'utimes', () => Promise.reject(Object.assign(new Error(code), { code })))
  syncBuiltinESMExports()
  await t.rejects(probe(), { code: 'ENOENT' }, 'it still syncs the directory')
  await fs.mkdir(layoutOf(path).log)
  await t.resolves(probe())
  code = 'EIO'
  await t.rejects(probe(), { code })
})
