import { silentLogger, systemClock } from '@quorate/base'
import { openSnapshots } from '@quorate/log'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { LogScrubber } from '../../src/backends/raft/log-scrubber.ts'
import type { Any } from '../../src/schema/definition/any.ts'

/** Runs one pass over a snapshot of several pieces, and calls `meanwhile` after its first. */
async function scrub(t: Test, meanwhile: (snapshots: Any, id: Any) => Promise<void>) {
  await using snapshots = await openSnapshots({ directory: t.testdir() })
  const writer = await snapshots.create({ endOffset: 5, epoch: 1, timestampMs: 0 })
  await writer.write(new Uint8Array(3 * 2 ** 20))
  const info = await writer.finish()
  let isOver = false
  async function* contents(id: Any) {
    try {
      for await (const piece of snapshots.contents(id)) {
        yield piece
        if (snapshots.all.length > 0) await meanwhile(snapshots, info)
      }
    } finally {
      isOver = true
    }
  }
  const scrubber = new LogScrubber({
    log: { async *scrub() {} },
    snapshots: { all: snapshots.all, contents },
    scrubBytesPerSecond: 2 ** 30,
    clock: {
      ...systemClock,
      setTimer: (ms, callback) => systemClock.setTimer(ms === 1_000 ? 1 : ms, callback),
    },
    logger: silentLogger,
  })
  scrubber.start(() => true)
  await until(() => isOver)
  await scrubber.close()
  return scrubber
}

t.test('a snapshot that a purge deletes during the scrub is no damage', async (t) => {
  const { isDamaged, trouble } = await scrub(t, (snapshots, id) => snapshots.delete(id))
  t.same([isDamaged, trouble], [false, undefined])
})

t.test('a lack of file descriptors is a problem, but no damage', async (t) => {
  const cause = Object.assign(new Error('too many open files'), { code: 'EMFILE' })
  const { isDamaged, trouble } = await scrub(t, () => Promise.reject(new Error('cannot read', { cause })))
  t.match([isDamaged, trouble], [false, { code: 'STORE_MAINTENANCE_FAILED', details: { task: 'scrub' } }])
})

t.test('an error of the disk is damage', async (t) => {
  const { isDamaged, trouble } = await scrub(t, () =>
    Promise.reject(Object.assign(new Error('I/O error'), { code: 'EIO' })),
  )
  t.match([isDamaged, trouble], [true, { code: 'STORE_LOG_DAMAGED' }])
})
