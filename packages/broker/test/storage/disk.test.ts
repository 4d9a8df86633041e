// Own process: it replaces members of `process`.
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { keepingOwner, systemDisk } from '../../src/records/storage/files/disk.ts'

t.test('root does not write files whose owner it cannot determine', async (t) => {
  t.capture(process as { getuid(): number }, 'getuid', () => 0)
  const path = t.testdir()
  const lock = join(path, 'lock')
  await t.resolves(keepingOwner(systemDisk, [lock, path]), 'a missing model is skipped')
  symlinkSync(lock, lock)
  await t.rejects(keepingOwner(systemDisk, [lock, path]), { code: 'LOG_IO', message: /ELOOP/ })
})
