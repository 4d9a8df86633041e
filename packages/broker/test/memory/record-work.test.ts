import { systemClock } from '@quorate/base'
import { encodeBatch, readRecords } from '@quorate/kafka-protocol'
import t from 'tap'
import { OrderedPool } from '../../src/records/memory/memory-pool.ts'
import { RecordWork } from '../../src/records/memory/record-work.ts'

/** A clock that advances only by the work that a test reports, and a count of the event loop's iterations. */
function setUp() {
  const state = { nowMs: 0, iterations: 0 }
  let immediate: NodeJS.Immediate
  const count = () => void (immediate = setImmediate(() => (state.iterations++, count())))
  count()
  const pool = new OrderedPool(2 ** 20)
  const work = new RecordWork({ ...systemClock, now: () => state.nowMs }, pool, 2 ** 24)
  const busyMs = new Map<number, number>()
  const spend = (ms: number) => () => {
    state.nowMs += ms
    busyMs.set(state.iterations, (busyMs.get(state.iterations) ?? 0) + ms)
    return true
  }
  return {
    work,
    pool,
    spend,
    longestMs: () => Math.max(...busyMs.values()),
    [Symbol.dispose]: () => clearImmediate(immediate),
  }
}

t.test('many small batches share the slices of the event loop', async (t) => {
  using context = setUp()
  const batch = encodeBatch([{ value: null }], { compression: 'zstd' })
  await Promise.all(Array.from({ length: 100 }, () => context.work.scan(batch, context.spend(2))))
  t.equal(context.longestMs(), 10)
})

t.test('a batch of many records is read in slices', async (t) => {
  using context = setUp()
  await context.work.scan(
    encodeBatch(Array.from({ length: 20_000 }, () => ({ value: null }))),
    context.spend(1 / 128),
  )
  t.ok(context.longestMs() < 20, `${context.longestMs()} ms`)
})

t.test('large batches are decompressed one at a time, and small ones pass them', async (t) => {
  using context = setUp()
  const { work, pool } = context
  const large = encodeBatch([{ value: Buffer.alloc(2 ** 21) }], { compression: 'zstd' })
  const rewrites = [1, 2, 3].map(() => work.rewrite(large, () => true, 'gzip'))
  await work.scan(encodeBatch([{ value: null }]), () => true)
  t.equal(pool.waiting, 2)
  for (const batch of await Promise.all(rewrites)) t.equal(readRecords(batch)[0]?.value?.length, 2 ** 21)
  await t.rejects(
    work.scan(large.fill(0, 70), () => true),
    { code: 'INVALID_RECORD' },
  )
  t.equal(pool.usedBytes, 0)
})
