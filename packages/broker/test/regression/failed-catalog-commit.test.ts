import { cpSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { type Disk, systemDisk } from '../../src/records/storage/files/disk.ts'
import { FileStorage } from '../../src/records/storage/files/file-storage.ts'
import { append, batchAt, readAll, storageOptions } from '../support/file-storage.ts'

t.test('a rewritten segment that outlives a failed commit does not pass for a lost change', async (t) => {
  const path = join(t.testdir({ storage: {} }), 'storage')
  const crashes: string[] = []
  let [isFull, copies] = [false, 0]
  const disk: Disk = {
    ...systemDisk,
    open: (name, mode) =>
      isFull && /catalog-\d/.test(name)
        ? Promise.reject(Object.assign(new Error('full'), { code: 'ENOSPC' }))
        : systemDisk.open(name, mode),
    remove(name) {
      crashes.push(`${path}-${copies++}`)
      cpSync(path, crashes.at(-1)!, { recursive: true })
      return systemDisk.remove(name)
    },
  }
  const tuning = { minSegmentBytes: 1_000, maxSegmentBytes: 1_000, flushBytes: 500 }
  {
    await using storage = await FileStorage.open(storageOptions(path, tuning, { disk }))
    const log = await storage.open('t-0')
    await append(log, 10, 400)
    await storage.stored('t-0').settle()
    isFull = true
    await log.replace([batchAt(8)])
    await t.rejects(storage.stored('t-0').settle(), { code: 'ENOSPC' })
    await log.write({ truncateTo: 2 })
    isFull = false
    crashes.length = 0
    await storage.stored('t-0').settle()
  }
  t.ok(crashes.length > 0)
  for (const crashed of crashes) {
    await using storage = await FileStorage.open(storageOptions(crashed, tuning))
    t.equal((await readAll(await storage.open('t-0'))).length, 2)
  }
})
