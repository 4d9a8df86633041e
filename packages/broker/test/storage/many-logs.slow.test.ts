import { cpSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { forEach } from '../../src/serial.ts'
import type { Disk } from '../../src/records/storage/files/disk.ts'
import { FileStorage } from '../../src/records/storage/files/file-storage.ts'
import { append, readAll } from '../support/file-storage.ts'
import { onSlowDisk } from '../support/slow-disk.ts'

const names = Array.from({ length: 30 }, (_, index) => `t-${index}`)

/** The same logs after a close, and after a crash before they had files. */
async function written(t: Test) {
  const root = t.testdir({ closed: {} })
  const [closed, crashed] = [join(root, 'closed'), join(root, 'crashed')]
  const { options, timed, pass } = onSlowDisk(closed, 1)
  const storage = await FileStorage.open(options)
  await Promise.all(names.map(async (name) => append(await storage.open(name), 10)))
  await pass(0)
  cpSync(closed, crashed, { recursive: true })
  await timed(storage.close())
  return { closed, crashed }
}

/** Starts a storage, and counts the operations in the directories of its logs. */
async function started(t: Test, path: string, tuning = {}, beforeFlush = async () => undefined as unknown) {
  const { options, timed, pass } = onSlowDisk(path, 1, tuning)
  const counts: Record<string, number> = {}
  const disk = Object.fromEntries(
    Object.entries(options.disk).map(([operation, run]) => [
      operation,
      async (name: string, ...rest: unknown[]) => {
        if (name.startsWith(join(path, 't-'))) counts[operation] = (counts[operation] ?? 0) + 1
        if (operation === 'makeDirectory') await beforeFlush()
        return run(name, ...rest)
      },
    ]),
  ) as unknown as Disk
  const storage = await FileStorage.open({ ...options, disk })
  t.teardown(() => timed(storage.close()))
  return { storage, counts, pass, openAll: () => Promise.all(names.map((name) => storage.open(name))) }
}

t.test('a start lists an unchanged log and measures its two files, and opens none', async (t) => {
  const { counts, openAll } = await started(t, (await written(t)).closed)
  await openAll()
  t.strictSame(counts, { list: 30, size: 60 })
})

t.test('a start does nothing on the disk for a log that only the journal has', async (t) => {
  const { counts, openAll } = await started(t, (await written(t)).crashed)
  const [log] = await openAll()
  t.strictSame(counts, {})
  t.equal((await readAll(log!)).length, 10)
})

t.test('a start finds a file that is too short', async (t) => {
  const { closed } = await written(t)
  truncateSync(join(closed, 't-0', `${'0'.repeat(20)}.log`), 5)
  truncateSync(join(closed, 't-1', `${'0'.repeat(20)}.side`), 5)
  const { storage } = await started(t, closed)
  for (const name of ['t-0', 't-1']) await t.rejects(storage.open(name), { code: 'LOG_DAMAGED' })
})

t.test('retention reads the first time of an idle log once', async (t) => {
  const { counts, openAll } = await started(t, (await written(t)).closed, {
    maxOpenFiles: 2,
    maxCachedSideBytes: 1,
  })
  const logs = await openAll()
  for (const log of [...logs, ...logs]) await log.offsetForTimestamp(0)
  t.equal(counts.open, 30)
  t.equal(await logs[0]!.offsetForTimestamp(3), 3)
  await logs[0]!.setStartOffset(5)
  t.equal(await logs[0]!.offsetForTimestamp(0), 5)
})

t.test('after a replay beyond the limit on memory, writes go in step with the flushes', async (t) => {
  const flushes = Promise.withResolvers<void>()
  const tuning = { maxPendingBytes: 4_000, pendingBytesPerLog: 0 }
  const { storage, pass } = await started(t, (await written(t)).crashed, tuning, () => flushes.promise)
  const log = await storage.open(names.at(-1)!)
  const writes = append(log, 1, 10_000).then(() => append(log, 1))
  await pass(10)
  t.equal(log.endOffset, 11, 'the first needs no flush, and the second does')
  flushes.resolve()
  await writes
  // The directory cannot be removed while flushes create files in it.
  await pass(0)
})

t.test('a catalog that takes several writes is read back whole', async (t) => {
  const path = t.testdir()
  const { options, timed } = onSlowDisk(path, 1)
  const checkpointOf = (round: number, index: number) => Buffer.alloc(50_000, 200 + round + index)
  for (let round = 0; round < 6; round++) {
    const storage = await FileStorage.open(options)
    const logs = await Promise.all(names.map((name) => storage.open(name)))
    if (round > 0) t.ok(logs.every((log, index) => checkpointOf(round - 1, index).equals(log.checkpoint!)))
    await Promise.all(logs.map((log, index) => log.write({ checkpoint: checkpointOf(round, index) })))
    await timed(storage.close())
  }
})

t.test('logs that need no I/O do not all run in one turn of the event loop', async (t) => {
  let done = 0
  const atTurn = new Promise<number>((resolve) => setImmediate(() => resolve(done)))
  await forEach(Array.from({ length: 5_000 }), 32, async () => done++)
  t.strictSame([await atTurn, done], [999, 5_000])
})
