// Own process: it replaces members of `process`.
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { keepingOwner, roomOf, systemDisk } from '../../src/storage/files/disk.ts'

t.test('free space is counted in fragments where they are reported', async (t) => {
  const virtiofs = { bsize: 1_048_576, blocks: 100, bavail: 10, files: 0, ffree: 0 }
  t.same(roomOf({ ...virtiofs, frsize: 4_096 }), { freeBytes: 40_960, totalBytes: 409_600 })
  t.same(roomOf({ ...virtiofs, bsize: 512, files: 9, ffree: 2 }), {
    freeBytes: 5_120,
    totalBytes: 51_200,
    inodes: { free: 2, total: 9 },
  })
})

t.test('root does not write files whose owner it cannot determine', async (t) => {
  t.capture(process as { getuid(): number }, 'getuid', () => 0)
  const path = t.testdir()
  const lock = join(path, 'lock')
  await t.resolves(keepingOwner(systemDisk, [lock, path]), 'a missing model is skipped')
  symlinkSync(lock, lock)
  await t.rejects(keepingOwner(systemDisk, [lock, path]), { code: 'LOG_IO', message: /ELOOP/ })
})
