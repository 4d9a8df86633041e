import { MemoryLevel } from 'memory-level'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { createLog, openLog } from '../../src/index.ts'
import { retentionOffset } from '../../src/housekeeping/retention.ts'

const segments = [1, 2, 3].map((index) => ({
  baseOffset: index * 10,
  endOffset: index * 10 + 10,
  bytes: 100,
  firstTimestampMs: 0,
  maxTimestampMs: index * 1000,
  firstEpoch: 0,
  lastEpoch: 0,
}))

t.test('without limits everything is kept', (t) => {
  t.equal(retentionOffset(segments, {}, 1e9, Infinity), undefined)
  t.equal(retentionOffset([], { retentionBytes: 1, retentionMs: 1 }, 1e9, Infinity), undefined)
  t.end()
})

t.test('a segment goes when the rest has retentionBytes without it', (t) => {
  t.equal(retentionOffset(segments, { retentionBytes: 201 }, 0, Infinity), undefined)
  t.equal(retentionOffset(segments, { retentionBytes: 200 }, 0, Infinity), 20)
  t.equal(retentionOffset(segments, { retentionBytes: 100 }, 0, Infinity), 30)
  t.equal(retentionOffset(segments, { retentionBytes: 1 }, 0, Infinity), 30, 'the last one stays')
  t.end()
})

t.test('a segment goes when its newest batch is retentionMs old, the last one too', (t) => {
  t.equal(retentionOffset(segments, { retentionMs: 500 }, 1499, Infinity), undefined)
  t.equal(retentionOffset(segments, { retentionMs: 500 }, 1500, Infinity), 20)
  t.equal(retentionOffset(segments, { retentionMs: 500 }, 1e6, Infinity), 40)
  t.end()
})

t.test('a recent segment retains the segments after it', (t) => {
  const [first, ...others] = segments
  const young = [{ ...first!, maxTimestampMs: 1e9 }, ...others]
  t.equal(retentionOffset(young, { retentionMs: 500 }, 1e6, Infinity), undefined)
  t.end()
})

t.test('a log drops what it need not keep when a segment fills up', async (t) => {
  const database = new MemoryLevel()
  await createLog({ database })
  const log = await openLog({ database, segmentBytes: 200, retentionBytes: 400 })
  for (let index = 0; index < 10; index += 1) await log.append([{ payload: Buffer.alloc(100) }])
  await log.write({})
  t.ok(log.startOffset >= 5)
  const bytes = log.segments.reduce((sum, segment) => sum + segment.bytes, 0)
  t.ok(bytes >= 400 && bytes < 800, `${bytes} bytes are left`)
  await log.close()
})

t.test('an idle log periodically drops expired segments, and frees their space', async (t) => {
  const database = new MemoryLevel()
  await createLog({ database })
  const clock = manualClock()
  let compactions = 0
  Object.assign(database, {
    compactRange: () => {
      compactions += 1
      return Promise.resolve()
    },
  })
  const log = await openLog({
    database,
    clock,
    retentionMs: 500,
    housekeepingIntervalMs: 60_000,
  })
  await log.append([{ payload: Buffer.alloc(10) }])
  await clock.advance(600)
  t.equal(log.startOffset, 0)
  for (let round = 0; round < 3; round += 1) {
    await clock.advance(60_000)
    await new Promise((resolve) => {
      setTimeout(resolve, 5)
    })
  }
  t.strictSame([log.startOffset, log.endOffset], [1, 1])
  t.ok(compactions > 0)
  await log.close()
  t.equal(clock.pendingTimers, 0, 'a closed log keeps no timer')
})

t.test('a wall clock that jumps ahead does not drop the active segment', async (t) => {
  const database = new MemoryLevel()
  await createLog({ database })
  const clock = manualClock()
  let jumpMs = 0
  const hour = 3_600_000
  await using log = await openLog({
    database,
    clock: { ...clock, wallTime: () => clock.wallTime() + jumpMs },
    retentionMs: hour,
  })
  for (let index = 0; index < 10; index += 1) await log.append([{ payload: Buffer.alloc(10) }])
  jumpMs = 365 * 24 * hour
  for (let round = 0; round < 3; round += 1) {
    await clock.advance(5 * 60_000)
    while (clock.pendingTimers === 0) await new Promise(setImmediate)
  }
  t.equal((await log.read(0)).length, 10)
})
