import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { manualClock } from '@quorate/base/testing'
import { MemoryLevel } from 'memory-level'
import t, { type Test } from 'tap'
import {
  fail,
  failure,
  hang,
  record,
  recordPort,
  reject,
  typesOf,
} from '../../../base/test/support/recorder.ts'
import { createLog, openLog } from '../../src/index.ts'
import { openMemoryLog } from '../../src/memory/index.ts'
import { fixtureDirectory } from '../fixtures/make.ts'

const batch = { payload: Buffer.from('a') }

async function inMemory(t: Test, options: object, database = new MemoryLevel()) {
  await createLog({ database })
  const log = await openLog({ database, ...options })
  t.teardown(() => log.close())
  return log
}

async function ofFormat1(t: Test): Promise<string> {
  const path = t.testdir()
  await cp(join(fixtureDirectory(1), 'log'), path, { recursive: true })
  return path
}

/** Opens a log that cannot reclaim the space of an expired batch. */
async function failingInBackground(t: Test, onError: () => unknown) {
  const clock = manualClock()
  const database = Object.assign(new MemoryLevel(), { compactRange: reject })
  const log = await inMemory(t, { clock, onError, retentionMs: 500, housekeepingIntervalMs: 1_000 }, database)
  await log.append([batch])
  return clock
}

/** A tail that has yielded two batches, of which the second has been truncated and written again. */
async function truncatedTail(t: Test, onTruncate: () => unknown) {
  const log = await inMemory(t, {})
  await log.append([batch, batch])
  const tail = log.tail({ onTruncate })[Symbol.asyncIterator]()
  await tail.next()
  await tail.next()
  await log.truncate(1)
  await log.append([batch])
  return tail
}

t.test('onTruncate gets the new end when the tail is next read, and is not awaited', async (t) => {
  const onTruncate = record(hang)
  const tail = await truncatedTail(t, onTruncate)
  t.strictSame(onTruncate.calls, [])
  t.equal((await tail.next()).value.baseOffset, 1)
  t.strictSame(onTruncate.calls, [[1]])
})

t.test('an exception from onTruncate ends the tail', async (t) => {
  const tail = await truncatedTail(t, fail)
  await t.rejects(tail.next(), failure)
  t.equal((await tail.next()).done, true)
})

t.test('onError gets each error of background work, and is not awaited', async (t) => {
  const onError = record(hang)
  const clock = await failingInBackground(t, onError)
  await clock.settle(onError.called(2), 3_600_000)
  t.strictSame(onError.arities, [1])
  t.ok(onError.calls.every(([error]) => error instanceof Error))
})

t.test(
  'onMigrationProgress is called from 0 bytes to all while a log opens, and is not awaited',
  async (t) => {
    const onMigrationProgress = record(hang)
    await using _ = await openLog({ path: await ofFormat1(t), onMigrationProgress })
    const { calls, arities } = onMigrationProgress
    const { totalBytes } = calls[0]![0]
    t.strictSame(arities, [1])
    t.strictSame(calls[0], [{ copiedBytes: 0, totalBytes }])
    t.strictSame(calls.at(-1), [{ copiedBytes: totalBytes, totalBytes }])
  },
)

t.test('an exception from onError or onMigrationProgress becomes a process warning', async (t) => {
  const emitWarning = record()
  t.capture(process, 'emitWarning', emitWarning)
  await using _ = await openLog({ path: await ofFormat1(t), onMigrationProgress: fail })
  t.equal(emitWarning.calls[0]![0], failure)
  const thrown = new Error('onError has failed')
  const clock = await failingInBackground(t, () => {
    throw thrown
  })
  await clock.settle(emitWarning.called(emitWarning.calls.length + 1), 3_600_000)
  t.equal(emitWarning.calls.at(-1)![0], thrown)
})

t.test(
  'freeBytes is awaited at the opening, and then asked by a write once a second, one call at a time',
  async (t) => {
    const clock = manualClock()
    const freeBytes = record(() => (freeBytes.calls.length === 1 ? Promise.resolve(2 ** 40) : hang()))
    const log = await inMemory(t, { clock, diskSpace: { freeBytes } })
    await log.append([batch])
    t.strictSame(freeBytes.calls, [[]])
    for (let second = 0; second < 2; second += 1) {
      await clock.advance(1_000)
      await log.append([batch])
    }
    t.strictSame(freeBytes.calls, [[], []])
    const full = await inMemory(t, { diskSpace: { freeBytes: async () => 0 } })
    await t.rejects(full.append([batch]), { code: 'LOG_DISK_FULL' })
  },
)

t.test('the disk does not count as full if freeBytes throws or rejects', async (t) => {
  for (const freeBytes of [fail, reject]) {
    const log = await inMemory(t, { diskSpace: { freeBytes } })
    await log.append([batch])
    t.equal(log.endOffset, 1)
  }
})

t.test('scheduleSync gets one function, once for all writes up to the next sync', async (t) => {
  const scheduleSync = record(hang)
  await using log = await openMemoryLog({ scheduleSync })
  for (const round of [1, 2]) {
    const written = Promise.all([log.append([batch]), log.append([batch])])
    t.equal(scheduleSync.calls.length, round)
    scheduleSync.calls.at(-1)![0]()
    await written
  }
  t.strictSame(typesOf(scheduleSync), ['function'])
})

t.test('a metrics sink gets a name and a number, and its exceptions are ignored', async (t) => {
  const metrics = { add: record(fail), record: record(fail) }
  const log = await inMemory(t, { metrics })
  await log.append([batch])
  for (const method of Object.values(metrics)) t.strictSame(typesOf(method), ['string, number'])
})

t.test('a clock and a database get the arguments that their interfaces declare', async (t) => {
  const clock = recordPort(manualClock())
  const database = recordPort(new MemoryLevel())
  const log = await inMemory(t, { clock: clock.port }, database.port)
  await log.append([batch])
  t.has(clock.most, { wallTime: 0, setTimer: 2 })
  t.has(database.most, { open: 1, get: 2, batch: 2, keys: 1 })
})
