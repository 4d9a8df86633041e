// Virtual time.
import { statfsSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { openStore } from '../../../src/index.ts'
import { DiskGuard } from '../../../src/node/disk-guard.ts'
import { forgetting, linesOf, people } from '../../support/people.ts'
import { captureWarnings } from '../../support/warnings.ts'

const full = { code: 'STORE_DISK_FULL' }

t.test('a store on a full disk opens, refuses writes, and still reads, erases and purges', async (t) => {
  const [path, warnings] = [t.testdir(), captureWarnings(t)]
  {
    await using store = await openStore(people, { path, history: 'permanent' })
    for (const user of ['ann', 'bob']) await store.execute.note({ user, text: 'a' })
  }
  const { bavail, bsize } = statfsSync(path)
  await using store = await openStore(people, { path, minFreeBytes: Math.ceil(1.4 * bavail * bsize) })
  await t.rejects(store.execute.note({ user: 'cy', text: 'b' }), { ...full, message: /Enlarge the disk/ })
  await t.rejects(store.execute.expire({}, { idempotencyKey: 'k' }), full)
  await store.execute.expire({})
  await store.execute.forget(...forgetting('ann'))
  await store.purge()
  t.same(await linesOf(store.events()), ['2 bob a', '3'])
  t.match(warnings, { length: 1, 0: full })
})

t.test(
  'the guard counts writes between measurements, and admits them again once there is room',
  async (t) => {
    const clock = manualClock()
    let free = 2_000
    const guard = new DiskGuard({
      freeBytes: async () => free,
      minFreeBytes: 1_000,
      meter: undefined,
      clock,
      logger: silentLogger,
    })
    await guard.measure()
    guard.admit(320)
    t.throws(() => guard.admit(1), full)
    free = 999
    await clock.advance(1_000)
    t.throws(() => guard.admit(1), full)
    free = 5_000
    await clock.advance(1_000)
    t.doesNotThrow(() => guard.admit(1))
    guard.close()
  },
)

t.test('the guard admits writes while it cannot measure the disk, and reports that', async (t) => {
  const clock = manualClock()
  const guard = new DiskGuard({
    freeBytes: () => Promise.reject(new Error('ENOSYS')),
    minFreeBytes: 1_000,
    meter: undefined,
    clock,
    logger: silentLogger,
  })
  await guard.measure()
  await clock.advance(3_000)
  t.doesNotThrow(() => guard.admit(1_000_000))
  t.match(guard.trouble, { code: 'STORE_MAINTENANCE_FAILED', message: /cannot measure the free space/ })
  guard.close()
})
