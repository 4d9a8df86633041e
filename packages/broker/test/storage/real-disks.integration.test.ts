import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { errorCode } from '@quorate/base'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { openPartitionStorage, salvagePartitionStorage } from '../../src/index.ts'
import { FileStorage } from '../../src/records/storage/files/file-storage.ts'
import { append, batchAt, filesOf, flipBit, readAll, storageOptions } from '../support/file-storage.ts'

const run = (program: string, ...args: string[]) => void execFileSync(program, args, { stdio: 'pipe' })
const canMount = process.getuid?.() === 0 && spawnSync('losetup', ['--find']).status === 0
const skip = !canMount && 'needs root and a loop device'

/** ext4 in a sparse image of 256 MiB, which lies on a tmpfs of `backingMebibytes`. */
function volume(t: Test, backingMebibytes: number, ...options: string[]) {
  const root = mkdtempSync(join(tmpdir(), 'quorate-volume-'))
  const [backing, mounted] = [join(root, 'backing'), join(root, 'mounted')]
  const image = join(backing, 'image')
  t.teardown(() => {
    for (const path of [mounted, backing]) spawnSync('umount', [path])
    rmSync(root, { recursive: true })
  })
  for (const path of [backing, mounted]) mkdirSync(path)
  run('mount', '-t', 'tmpfs', '-o', `size=${backingMebibytes}m`, 'tmpfs', backing)
  writeFileSync(image, '')
  truncateSync(image, 256 * 2 ** 20)
  // Only data meets the full tmpfs: the file system's own blocks are written now.
  run(
    'mkfs.ext4',
    '-q',
    '-m0',
    '-b',
    '4096',
    '-J',
    'size=4',
    '-E',
    'lazy_itable_init=0,lazy_journal_init=0,nodiscard',
    ...options,
    image,
  )
  run('fallocate', '--length', '24m', image)
  run('mount', '-o', 'loop', image, mounted)
  const remount = (mode = 'rw') => (
    run('umount', mounted),
    run('mount', '-o', `loop,${mode}`, image, mounted)
  )
  return { backing, mounted, path: join(mounted, 'partitions'), remount }
}

function fill(directory: string): () => void {
  const filler = join(directory, 'filler')
  spawnSync('dd', ['if=/dev/zero', `of=${filler}`, 'bs=64k'])
  return () => rmSync(filler)
}

t.test('a sync that fails on a thinly provisioned volume loses nothing', { skip }, async (t) => {
  const { backing, path, remount } = volume(t, 128, '-N', '1000')
  const bytes = 64 * 1024
  let endOffset = 0
  mkdirSync(path)
  {
    await using storage = await FileStorage.open(storageOptions(path, { maxJournalFileBytes: 2 * 2 ** 20 }))
    const log = await storage.open('t-0')
    const write = async (count: number) => {
      for (let left = count; left > 0; left--, endOffset++) await append(log, 1, bytes)
    }
    await write(80)
    const free = fill(backing)
    await t.rejects(write(1_000))
    free()
    await write(100).catch((error: unknown) => t.equal(errorCode(error), 'LOG_FAILED'))
  }
  remount()
  await using storage = await openPartitionStorage({ path })
  const batches = await readAll(await storage.open('t-0'))
  t.ok(batches.length >= endOffset)
  t.ok(
    batches.every(({ payload }, offset) => Buffer.from(payload).equals(batchAt(offset, { bytes }).payload)),
  )
})

t.test('a full disk refuses appends, deletes a log, and loses nothing', { skip }, async (t) => {
  const { mounted, path, remount } = volume(t, 300)
  {
    await using storage = await openPartitionStorage({ path, minFreeBytes: 1e6 })
    const [kept, bulk] = [await storage.open('kept'), await storage.open('bulk')]
    await Promise.all([append(kept, 10), append(bulk, 100, 100_000)])
    await bulk.close()
    await until(() => filesOf(path).some((file) => file.includes('kept')))
    fill(mounted)
    await until(async () => (await storage.space!()).isFull)
    // A measurement is trusted for a second.
    await setTimeout(1_100)
    await t.rejects(append(kept, 1), { code: 'LOG_DISK_FULL' })
    await storage.delete('bulk')
    await until(async () => !(await storage.space!()).isFull)
    await append(kept, 10)
  }
  remount()
  await using storage = await openPartitionStorage({ path })
  t.equal((await readAll(await storage.open('kept'))).length, 20)
})

t.test('appends leave inodes to the metadata', { skip }, async (t) => {
  const { mounted, path } = volume(t, 300, '-N', '64')
  await using storage = await openPartitionStorage({ path, minFreeBytes: 1e6 })
  const log = await storage.open('t-0')
  const write = async () => {
    for (;;) await append(log, 1, 1e6)
  }
  await t.rejects(write(), { code: 'LOG_DISK_FULL', message: /inodes/ })
  for (let index = 0; index < 6; index++) writeFileSync(join(mounted, `metadata-${index}`), '')
})

t.test('a dry run reads a read-only mount, and a salvage by root keeps the owner', { skip }, async (t) => {
  const { mounted, path, remount } = volume(t, 300)
  {
    await using storage = await openPartitionStorage({ path })
    await append(await storage.open('t-0'), 10)
  }
  flipBit(join(path, 't-0', `${'0'.repeat(20)}.log`), '<7>')
  chmodSync(mounted, 0o755)
  run('chown', '-R', '4711:4711', path)
  const report = [{ name: 't-0', lost: [{ from: 7, to: 8 }] }]
  remount('ro')
  t.match(await salvagePartitionStorage({ path, dryRun: true }), report)
  await t.rejects(salvagePartitionStorage({ path }), { code: 'LOG_NOT_WRITABLE', message: /mount/ })
  remount()
  t.match(await salvagePartitionStorage({ path }), report)
  t.same(new Set(filesOf(path).map((file) => statSync(file).uid)), new Set([4711]))
})
