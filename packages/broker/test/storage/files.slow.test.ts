import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { silentLogger } from '@quorate/base'
import { eventually, until } from '@quorate/testkit'
import t from 'tap'
import { memoryPartitionStorage, openPartitionStorage, salvagePartitionStorage } from '../../src/index.ts'
import { type Disk, systemDisk } from '../../src/records/storage/files/disk.ts'
import { FileStorage } from '../../src/records/storage/files/file-storage.ts'
import { encodeFrame } from '../../src/records/storage/files/frames.ts'
import {
  append,
  batchAt,
  bytesIn,
  filesOf,
  flipBit,
  readAll,
  storageOptions,
} from '../support/file-storage.ts'

const first = '00000000000000000000'
const small = { chunkBytes: 300, flushBytes: 1_000, minSegmentBytes: 4_000 }

/** A closed storage with 100 batches in each of `a` and `b`. */
async function written(path: string): Promise<void> {
  await using storage = await FileStorage.open(storageOptions(path, small))
  for (const name of ['a', 'b']) await append(await storage.open(name), 100)
}

/** The disk of this machine, but `fault` can fail the writes to a file. */
function faultyDisk(fault: (path: string) => string | undefined): Disk {
  return {
    ...systemDisk,
    async open(path, mode) {
      const file = await systemDisk.open(path, mode)
      return {
        ...file,
        async write(position, pieces) {
          const code = fault(path)
          if (code !== undefined) throw Object.assign(new Error(code), { code })
          await file.write(position, pieces)
        },
      }
    },
  }
}

t.test('a segment file holds the batches back to back, soon after they were written', async (t) => {
  const options = storageOptions(t.testdir())
  await using storage = await FileStorage.open(options)
  const expected = Buffer.concat((await append(await storage.open('t-0'), 3)).map(({ payload }) => payload))
  await options.clock.advance(1_000)
  await until(
    () => filesOf(options.path).length === 7 && bytesIn(join(options.path, 't-0')) > expected.length,
  )
  t.same(readFileSync(join(options.path, 't-0', `${first}.log`)), expected)
})

t.test('the files of a killed storage keep their bytes, and a newer version is refused', async (t) => {
  const [source, path] = [join(t.testdir({ source: {}, copy: {} }), 'source'), join(t.testdirName, 'copy')]
  const batches = [
    batchAt(0, { count: 2 }),
    batchAt(2, { epoch: 1 }),
    batchAt(3, { epoch: 1 }),
    batchAt(4, { epoch: 2 }),
  ]
  {
    await using storage = await FileStorage.open(storageOptions(source))
    await (await storage.open('t-0')).write({ batches: batches.slice(0, 3), checkpoint: Uint8Array.of(1) })
    await storage.open('gone')
  }
  await using killed = await FileStorage.open(storageOptions(source))
  const log = await killed.open('t-0')
  await log.setStartOffset(1)
  await log.write({ truncateTo: 3, batches: [batches[2]!, batches[3]!], checkpoint: Uint8Array.of(2) })
  await log.replace([batchAt(2, { count: 2, epoch: 1 })])
  await log.close()
  await killed.rename('t-0', 't-1')
  await killed.delete('gone')
  const current = Object.fromEntries(
    filesOf(source).map((file) => [relative(source, file), readFileSync(file, 'hex')]),
  )
  const fixture = new URL('../fixtures/2/storage.json.gz', import.meta.url)
  if (process.env['REWRITE'] === '1') writeFileSync(fixture, gzipSync(JSON.stringify(current)))
  const released: Record<string, string> = JSON.parse(gunzipSync(readFileSync(fixture)).toString())
  t.same(
    Object.keys(current).filter((name) => name !== 'journal+end' && current[name] !== released[name]),
    [],
  )

  mkdirSync(join(path, 't-1'))
  for (const [name, hex] of Object.entries(released)) writeFileSync(join(path, name), hex, 'hex')
  {
    await using storage = await openPartitionStorage({ path })
    const opened = await storage.open('t-1')
    t.same([await storage.names(), opened.startOffset, [...opened.checkpoint!]], [['t-1'], 1, [2]])
    t.same(await readAll(opened), [batches[0], batchAt(2, { count: 2, epoch: 1 }), batches[3]])
  }
  writeFileSync(join(path, 'catalog-0'), encodeFrame(['version', 3]))
  await t.rejects(openPartitionStorage({ path }), { code: 'LOG_DAMAGED', message: /has version 3/ })
})

t.test('a full disk has room again as soon as a log beside another is deleted', async (t) => {
  const path = t.testdir()
  const freeBytes = async () => 12e6 - bytesIn(path)
  await using storage = await openPartitionStorage({ path, minFreeBytes: 1e6, diskSpace: { freeBytes } })
  const [orders, bulk] = [await storage.open('orders'), await storage.open('bulk')]
  const fill = async () => {
    for (;;) await Promise.all([append(orders, 1, 8_000), append(bulk, 1, 128_000)])
  }
  await t.rejects(fill(), { code: 'LOG_DISK_FULL' })
  t.equal((await storage.space!()).isFull, true)
  await bulk.close()
  await storage.delete('bulk')
  t.notOk(readdirSync(path).includes('bulk'))
  await until(async () => !(await storage.space!()).isFull)
  await append(orders, 1, 128_000)
  t.equal((await readAll(orders)).length, orders.endOffset)
})

t.test('markers may use half of the reserve of a full disk', async (t) => {
  let free = 9e5
  const diskSpace = { freeBytes: async () => free }
  await using onDisk = await openPartitionStorage({ path: t.testdir(), minFreeBytes: 1e6, diskSpace })
  for (const storage of [onDisk, memoryPartitionStorage({ maxBytes: 1 })]) {
    const log = await storage.open('orders')
    const write = (usesReserve: boolean, bytes: number) => {
      const batch = { baseOffset: log.endOffset, count: 1, epoch: 0, timestampMs: 0, attributes: 0 }
      return log.write({ batches: [{ ...batch, payload: Buffer.alloc(bytes) }], usesReserve })
    }
    await t.rejects(write(false, 78), { code: 'LOG_DISK_FULL' })
    await write(true, 78)
    t.equal((await storage.space!()).isFull, true)
    free = 4e5
    await t.rejects(write(true, storage === onDisk ? 78 : 2e6), { code: 'LOG_DISK_FULL' })
  }
})

t.test(
  'deleted records leave the segments within six hours, and the journal within ten minutes',
  async (t) => {
    const options = storageOptions(t.testdir(), { tickMs: 60_000 })
    const holders = (text: string) =>
      filesOf(options.path).filter((file) => readFileSync(file).includes(text))
    const pass = async (minutes: number, isDone: () => boolean) => {
      await options.clock.advance(minutes * 60_000)
      await eventually('the files have changed', isDone, { maxPauseMs: 10 })
    }
    await using storage = await FileStorage.open(options)
    const log = await storage.open('t-0')
    const batches = await append(log, 100)
    await pass(1, () => holders('<0>').length === 2)
    await log.setStartOffset(1)
    await pass(4, () => holders('<0>').length === 1)
    t.match(holders('<0>'), [/\.log$/])
    await pass(356, () => holders('<0>').length === 0)
    await log.setStartOffset(60)
    await until(
      async () => (
        await options.clock.advance(60_000),
        !readdirSync(join(options.path, 't-0')).some((name) => name < '00000000000000000060')
      ),
    )
    t.same(await readAll(log), batches.slice(60))
  },
)

t.test('damage in one log leaves the others whole, and a salvage keeps what is readable', async (t) => {
  const path = t.testdir()
  await written(path)
  flipBit(join(path, 'a', `${first}.log`), '<7>')
  {
    await using storage = await openPartitionStorage({ path })
    await t.rejects(readAll(await storage.open('a')), {
      code: 'LOG_CORRUPT',
      message: /a.0{20}\.log is damaged/,
    })
    t.equal((await readAll(await storage.open('b'))).length, 100)
    await t.rejects(salvagePartitionStorage({ path }), { code: 'LOG_LOCKED' })
  }
  const report = [
    {
      name: 'a',
      startOffset: 0,
      endOffset: 100,
      isDamaged: true,
      lost: [{ from: 7, to: 8 }],
      mayHaveLostMore: false,
    },
    { name: 'b', startOffset: 0, endOffset: 100, isDamaged: false, lost: [], mayHaveLostMore: false },
  ]
  t.strictSame(await salvagePartitionStorage({ path, dryRun: true }), report)
  t.strictSame(await salvagePartitionStorage({ path }), report)
  t.match(await salvagePartitionStorage({ path, names: ['a'] }), [{ isDamaged: false }])
  await t.rejects(salvagePartitionStorage({ path, names: ['c'] }), { code: 'LOG_NOT_FOUND' })
  await using storage = await openPartitionStorage({ path })
  const batches = await readAll(await storage.open('a'))
  t.same([batches.length, batches[7]!.payload.length, batches[8]], [100, 61, batchAt(8)])
})

t.test('a missing directory or catalog is damage, and never an empty log', async (t) => {
  const path = t.testdir()
  await written(path)
  rmSync(join(path, 'a'), { recursive: true })
  rmSync(join(path, 'catalog-0'))
  // A storage that was closed does not need its journal.
  rmSync(join(path, 'journal-0'))
  {
    await using storage = await openPartitionStorage({ path })
    await t.rejects(storage.open('a'), { code: 'LOG_DAMAGED' })
    await storage.delete('a')
    t.equal((await storage.open('b')).endOffset, 100)
  }
  for (const name of ['catalog-0', 'catalog-1']) rmSync(join(path, name))
  {
    await using storage = await openPartitionStorage({ path })
    await t.rejects(storage.open('b'), { code: 'LOG_DAMAGED' })
  }
  t.match(await salvagePartitionStorage({ path }), [{ name: 'b', endOffset: 100, mayHaveLostMore: true }])
  await using storage = await openPartitionStorage({ path })
  const log = await storage.open('b')
  await append(log, 1)
  t.same(
    await readAll(log),
    Array.from({ length: 101 }, (_, offset) => batchAt(offset)),
  )
})

t.test('a damaged write in the journal of a killed storage affects only its log', async (t) => {
  const [source, path] = [join(t.testdir({ source: {} }), 'source'), join(t.testdirName, 'copy')]
  await using killed = await FileStorage.open(storageOptions(source))
  await append(await killed.open('a'), 3)
  await append(await killed.open('b'), 1)
  cpSync(source, path, { recursive: true })
  flipBit(join(path, 'journal-0'), '<2>')
  for (const _start of [1, 2]) {
    await using storage = await openPartitionStorage({ path })
    await t.rejects(storage.open('a'), { code: 'LOG_DAMAGED' })
    t.same(await readAll(await storage.open('b')), [batchAt(0)])
  }
})

t.test(
  'a failed write of a segment is reported and stops the changes, and a restart has them all',
  async (t) => {
    const errors: string[] = []
    const logger = { ...silentLogger, error: (_: object, message: string) => void errors.push(message) }
    const disk = faultyDisk((path) => (path.endsWith('.side') ? 'EIO' : undefined))
    const path = t.testdir()
    {
      await using storage = await FileStorage.open(storageOptions(path, small, { disk, logger }))
      const log = await storage.open('a')
      await append(log, 20)
      await until(() => errors.length > 0)
      await t.rejects(append(log, 1), { code: 'LOG_FAILED' })
    }
    t.strictSame(errors, ['the partition storage has failed, and takes no more changes'])
    await using storage = await openPartitionStorage({ path })
    t.equal((await readAll(await storage.open('a'))).length, 20)
  },
)

t.test('batches that meet a full disk stay readable, and are written when it has room', async (t) => {
  let isFull = true
  const disk = faultyDisk((path) => (isFull && path.endsWith('.log') ? 'ENOSPC' : undefined))
  const options = storageOptions(t.testdir(), small, { disk })
  await using storage = await FileStorage.open(options)
  const log = await storage.open('a')
  const batches = await append(log, 20)
  await until(async () => (await storage.space()).isFull)
  await t.rejects(append(log, 1), { code: 'LOG_DISK_FULL' })
  t.same(await readAll(log), batches)
  isFull = false
  await options.clock.advance(1_000)
  await until(async () => !(await storage.space()).isFull)
  t.same([...batches, ...(await append(log, 1))], await readAll(log))
})

t.test('an invalid change is refused and leaves the log as it was', async (t) => {
  await using storage = await openPartitionStorage({ path: t.testdir() })
  const log = await storage.open('a')
  const batches = [batchAt(0, { count: 2, epoch: 1 }), batchAt(2, { epoch: 2 })]
  await log.write({ batches })
  await t.rejects(log.write({ batches: [batchAt(4, { epoch: 2 })] }), { code: 'LOG_BATCH_INVALID' })
  await t.rejects(log.write({ batches: [batchAt(3)] }), { code: 'LOG_BATCH_INVALID' })
  await t.rejects(log.replace([batchAt(0, { count: 3, epoch: 1 })]), { code: 'LOG_BATCH_INVALID' })
  await t.rejects(log.replace([batchAt(0, { epoch: 1 })]), { code: 'LOG_OFFSET_OUT_OF_RANGE' })
  await t.rejects(log.write({ truncateTo: 1 }), { code: 'LOG_OFFSET_OUT_OF_RANGE' })
  await t.rejects(log.setStartOffset(4), { code: 'LOG_OFFSET_OUT_OF_RANGE' })
  await t.rejects(storage.open('a'), { code: 'LOG_LOCKED' })
  await t.rejects(storage.delete('b'), { code: 'LOG_NOT_FOUND' })
  await t.rejects(storage.open('x'.repeat(256)), TypeError)
  t.same(await readAll(log), batches)
  await storage.close()
  await t.rejects(append(log, 1), { code: 'LOG_CLOSED' })
})
