import t from 'tap'
import type { Test } from 'tap'
import { createLog, openLog } from '../src/index.ts'
import { divergenceOffset } from '../src/format/epochs.ts'
import type { Log, OpenLogOptions } from '../src/index.ts'
import { FaultyDatabase } from './faulty-database.ts'

/** A log in memory, with segments of two batches of a 100 bytes. */
async function openSmall(
  t: Test,
  options: Partial<OpenLogOptions> = {},
): Promise<{ database: FaultyDatabase; log: Log; reopen: () => Promise<Log> }> {
  const database = new FaultyDatabase()
  await createLog({ database })
  const open = (): Promise<Log> => openLog({ database, segmentBytes: 400, ...options })
  const log = await open()
  t.teardown(() => log.close())
  const reopen = async (): Promise<Log> => {
    await log.close()
    return open()
  }
  return { database, log, reopen }
}

async function fill(log: Log, batches: number, fields: { epoch?: number } = {}): Promise<void> {
  for (let index = 0; index < batches; index += 1)
    await log.append([{ payload: Buffer.alloc(100, log.endOffset), timestampMs: log.endOffset, ...fields }])
}

function ranges(log: Log): [number, number][] {
  return log.segments.map(({ baseOffset, endOffset }) => [baseOffset, endOffset])
}

/** The end offsets of the stored chunks. */
async function storedChunks(database: FaultyDatabase): Promise<number[]> {
  return (await database.records()).filter(({ run }) => run > 0).map(({ end }) => end)
}

t.test('a segment ends before it exceeds segmentBytes', async (t) => {
  const { log, reopen } = await openSmall(t)
  await fill(log, 5)
  const expected = [
    [0, 2],
    [2, 4],
    [4, 5],
  ]
  t.strictSame(ranges(log), expected)
  t.ok(log.segments.every(({ bytes }) => bytes <= 400))
  const before = log.segments
  const reopened = await reopen()
  t.strictSame(reopened.segments, before)
  await fill(reopened, 2)
  t.strictSame(ranges(reopened).slice(-2), [
    [4, 6],
    [6, 7],
  ])
})

t.test('one write may fill several segments', async (t) => {
  const { log, database, reopen } = await openSmall(t)
  database.writes.length = 0
  await log.append(Array.from({ length: 7 }, () => ({ payload: Buffer.alloc(200) })))
  t.equal(database.writes.length, 1)
  t.equal(log.segments.length, 7)
  t.equal((await (await reopen()).read(0)).length, 7)
})

t.test('a segment ends when its first batch is segmentMs old, by the times of the batches', async (t) => {
  const { log } = await openSmall(t, { segmentBytes: 1e6, segmentMs: 100 })
  for (const timestampMs of [1000, 1099, 1100, 1050, 1200, 1199])
    await log.append([{ payload: Buffer.alloc(1), timestampMs }])
  t.strictSame(ranges(log), [
    [0, 2],
    [2, 4],
    [4, 6],
  ])
})

t.test('deleteBefore drops whole segments, at once and for good', async (t) => {
  const { log, database, reopen } = await openSmall(t)
  await fill(log, 3, { epoch: 1 })
  await fill(log, 4, { epoch: 2 })
  database.writes.length = 0
  t.equal(await log.deleteBefore(5), 4, 'the segment from 4 holds 5')
  t.equal(database.writes.length, 1)
  t.strictSame(log.epochs, [{ epoch: 2, startOffset: 4 }])
  t.strictSame(ranges(log)[0], [4, 6])
  const reopened = await reopen()
  t.strictSame([reopened.startOffset, reopened.endOffset], [4, 7])
  t.strictSame(reopened.epochs, [{ epoch: 2, startOffset: 4 }])
  t.equal((await reopened.read(4)).length, 3)
})

t.test(
  'a crash at any write of a compaction loses nothing, and the next compaction finishes it',
  async (t) => {
    for (let writes = 0, isFinished = false; !isFinished; writes += 1) {
      const { log, database } = await openSmall(t)
      await fill(log, 7)
      await log.write({ checkpoint: Buffer.from('state'), hardState: { epoch: 3 } })
      await log.deleteBefore(6)
      const write = database.batch.bind(database)
      let left = writes
      database.batch = (operations, options) =>
        (left -= 1) < 0 ? Promise.reject(new Error('died')) : write(operations, options)
      isFinished = await log.compact().then(
        () => true,
        () => false,
      )
      await log.close()
      database.batch = write
      await using reopened = await openLog({ database, segmentBytes: 400 })
      await reopened.compact()
      t.strictSame(await storedChunks(database), [7], `after ${writes} writes`)
      t.match(await reopened.read(6), [{ baseOffset: 6, payload: new Uint8Array(100).fill(6) }])
      t.match(reopened, {
        startOffset: 6,
        hardState: { epoch: 3 },
        checkpoint: new Uint8Array(Buffer.from('state')),
      })
    }
  },
)

t.test(
  'a truncation leaves exact sizes and times, also in a segment that was summarized before',
  async (t) => {
    const { log, reopen } = await openSmall(t, { segmentBytes: 1e6 })
    await log.append(
      [1, 2, 9e12].map((timestampMs) => ({
        payload: Buffer.alloc(timestampMs > 2 ? 5000 : 10),
        timestampMs,
      })),
    )
    const second = await reopen()
    await second.truncate(2)
    t.match(second.segments, [{ bytes: 152, maxTimestampMs: 2 }])
    await second.close()
    await using third = await reopen()
    t.strictSame(third.segments, second.segments)
  },
)

t.test('a cut into a sealed segment makes it take batches again', async (t) => {
  const { log, database, reopen } = await openSmall(t)
  await fill(log, 7)
  database.writes.length = 0
  await log.truncate(3)
  t.equal(database.writes.length, 1, 'segments, chunks and batches are cut in one write')
  t.strictSame(ranges(log), [
    [0, 2],
    [2, 3],
  ])
  await fill(log, 2)
  const expected = [
    [0, 2],
    [2, 4],
    [4, 5],
  ]
  t.strictSame(ranges(log), expected)
  const reopened = await reopen()
  t.strictSame(ranges(reopened), expected)
  t.equal((await reopened.read(0)).length, 5)
})

t.test('a cut at the end of a segment leaves it sealed', async (t) => {
  const { log, reopen } = await openSmall(t)
  await fill(log, 5)
  await log.truncate(4)
  t.strictSame(ranges(log).at(-1), [2, 4])
  const reopened = await reopen()
  t.strictSame(ranges(reopened).at(-1), [2, 4])
  await fill(reopened, 1)
  t.strictSame(ranges(reopened).at(-1), [4, 5])
})

t.test('a batch is found by its time among many segments and chunks', async (t) => {
  const { log } = await openSmall(t, { segmentBytes: 2000, maxChunkBytes: 400 })
  for (let index = 0; index < 60; index += 1)
    await log.append([
      { payload: Buffer.alloc(60), timestampMs: index * 10 },
      { payload: Buffer.alloc(9), timestampMs: 5 },
    ])
  await log.deleteBefore(30)
  for (const offset of [40, 70, 118])
    t.strictSame(await log.offsetForTimestamp(offset * 5 - 1), { offset, timestampMs: offset * 5 })
  t.equal((await log.offsetForTimestamp(0))?.offset, log.startOffset)
})

t.test('two histories part where the largest epoch that both have ends first', (t) => {
  const one = { epochs: [1, 2, 5].map((epoch, index) => ({ epoch, startOffset: index * 10 })), endOffset: 25 }
  const other = {
    epochs: [1, 2, 4].map((epoch, index) => ({ epoch, startOffset: index * 10 })),
    endOffset: 40,
  }
  t.equal(divergenceOffset(one, other), 20)
  t.equal(divergenceOffset(other, one), 20)
  t.equal(divergenceOffset(one, one), 25)
  t.equal(divergenceOffset(one, { ...one, endOffset: 21 }), 21)
  t.equal(divergenceOffset(one, { epochs: [], endOffset: 0 }), undefined)
  t.end()
})

t.test('compact gives back what was dropped, on a database that can', async (t) => {
  const { log, database } = await openSmall(t)
  let compactions = 0
  Object.assign(database, { compactRange: async () => void (compactions += 1) })
  await fill(log, 7)
  await log.deleteBefore(4)
  await log.compact()
  t.strictSame(await storedChunks(database), [5, 6, 7])
  t.equal(compactions, 2)
  t.equal((await log.read(4)).length, 3)
})
