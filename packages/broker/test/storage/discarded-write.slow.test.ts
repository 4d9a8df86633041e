import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { type Disk, systemDisk } from '../../src/records/storage/files/disk.ts'
import { FileStorage } from '../../src/records/storage/files/file-storage.ts'
import { append, storageOptions } from '../support/file-storage.ts'

const soon = { timeoutMs: 10_000 }
const open = (path: string) => FileStorage.open(storageOptions(path))
const doubtOf = ({ doubt }: FileStorage) =>
  doubt && (doubt.logs ? Object.fromEntries(doubt.logs) : 'everything')

/** The files after a power cut that interrupted a write to `busy` after `bytes`, when `busy` and `idle` had three batches each. */
async function interrupted(
  t: Test,
  bytes: number,
  write = (log: Parameters<typeof append>[0]): Promise<unknown> => append(log, 2, 1_000),
) {
  const [source, path] = [join(t.testdir({ source: {} }), 'source'), join(t.testdirName, 'copy')]
  {
    await using storage = await open(source)
    for (const name of ['busy', 'idle']) await append(await storage.open(name), 3)
    await storage.close()
  }
  await using storage = await open(source)
  const log = await storage.open('busy')
  cpSync(source, path, { recursive: true })
  await write(log)
  const [before, after] = [path, source].map((directory) => readFileSync(join(directory, 'journal-0')))
  after!.copy(before!, 0, 0, bytes)
  writeFileSync(join(path, 'journal-0'), before!)
  return path
}

for (const [header, bytes, expected] of [
  ['readable', 1_000, { busy: 5 }],
  ['unreadable', 20, { busy: undefined, idle: undefined }],
] as const)
  t.test(
    `a write whose header is ${header} puts in doubt the logs that it may have touched, until that is cleared`,
    async (t) => {
      const path = await interrupted(t, bytes)
      const crashed = `${path}-crashed`
      {
        await using _ = await open(path)
        cpSync(path, crashed, { recursive: true })
      }
      for (const directory of [path, crashed]) {
        {
          await using storage = await open(directory)
          t.strictSame(doubtOf(storage), expected)
          await storage.doubt!.clear()
          cpSync(directory, `${directory}-cleared`, { recursive: true })
          await append(await storage.open('idle'), 1)
        }
        for (const later of [directory, `${directory}-cleared`]) {
          await using storage = await open(later)
          t.same([doubtOf(storage), (await storage.open('busy')).endOffset], [undefined, 3])
        }
      }
    },
  )

t.test('a discarded checkpoint puts no log in doubt', async (t) => {
  const checkpoint = Buffer.alloc(2_000, 1)
  await using storage = await open(await interrupted(t, 1_000, (log) => log.write({ checkpoint })))
  t.strictSame(doubtOf(storage), {})
})

t.test('the doubt covers the whole storage if the witness is gone', async (t) => {
  const path = await interrupted(t, 1_000)
  rmSync(join(path, 'journal+end'))
  await using storage = await open(path)
  t.equal(doubtOf(storage), 'everything')
})

t.test(
  'a write before the doubt is cleared extends it to the whole storage, also after a restart',
  async (t) => {
    const path = await interrupted(t, 1_000)
    for (let starts = 0; starts < 2; starts++) {
      await using storage = await open(path)
      await append(await storage.open('idle'), 1)
      t.equal(doubtOf(storage), 'everything')
    }
  },
)

t.test(
  'the witness is written at the first group, and then once for all groups of a few milliseconds',
  async (t) => {
    let writes = 0
    const disk: Disk = {
      ...systemDisk,
      async open(path, mode) {
        const file = await systemDisk.open(path, mode)
        const write: typeof file.write = (...given) => file.write(...given).finally(() => writes++)
        return path.endsWith('journal+end') ? { ...file, write } : file
      },
    }
    const witnessClock = manualClock()
    await using storage = await FileStorage.open(storageOptions(t.testdir(), {}, { disk, witnessClock }))
    const log = await storage.open('t-0')
    await until(() => writes > 0, soon)
    for (let count = 0; count < 50; count++) await append(log, 1)
    t.equal(writes, 1)
    await witnessClock.advance(100)
    await until(() => writes > 1, soon)
    t.equal(writes, 2)
  },
)
