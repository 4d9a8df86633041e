// Own process: it replaces members of `process`.
import * as files from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { crc32c } from '../src/format/checksum.ts'
import type * as Log from '../src/index.ts'

type Path = Parameters<typeof files.open>[0]

t.test('a log is made, written and opened again on Windows, where no directory can be synced', async (t) => {
  const { createLog, openLog, openSnapshots } = await t.mockImport<typeof Log>('../src/index.ts', {
    'node:fs/promises': {
      ...files,
      mkdir: async (path: Path) => {
        const made = await files.mkdir(path, { recursive: true })
        return made === undefined ? made : `\\\\?\\C:${made.replaceAll('/', '\\')}`
      },
      open: async (path: Path, flags?: string) => {
        if ((await files.stat(path).catch(() => undefined))?.isDirectory() === true)
          throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' })
        return files.open(path, flags)
      },
    },
  })
  // Addons are chosen by platform, so this one is loaded while the platform is what it is.
  crc32c(Buffer.alloc(0))
  t.intercept(process, 'platform', { value: 'win32' })
  const path = join(t.testdir(), 'a', 'b')
  await createLog({ path })
  const log = await openLog({ path })
  t.strictSame(await log.append([{ payload: Buffer.from('a') }]), [0])
  await log.close()
  const reopened = await openLog({ path })
  t.equal(reopened.endOffset, 1)
  await reopened.close()

  const snapshots = await openSnapshots({ directory: join(path, 'snapshots', 'here') })
  const writer = await snapshots.create({ endOffset: 1, epoch: 0, timestampMs: 0 })
  t.equal((await writer.finish()).bytes, 0)
  await snapshots.close()
})
