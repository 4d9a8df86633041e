// Virtual time.
import { sleep, systemClock } from '@quorate/base'
import { Level } from 'level'
import t from 'tap'
import type { Test } from 'tap'
import { createLog, openLog } from '../../src/index.ts'
import type { Log, LogDatabase } from '../../src/index.ts'
import { isUnobserved } from '../../src/sharing/level.ts'

type Native = Record<'_put' | '_batch' | '_clear' | 'compactRange', (...given: unknown[]) => Promise<void>>

const native = Level.prototype as unknown as Native
const isPlain = (root: LogDatabase) => isUnobserved(root, root)
const append = (log: Log) => log.append([{ payload: Buffer.from('x') }])

/** A log in a sublevel of `root`, and the number of requests to flush since its creation. */
async function setUp(t: Test, root = new Level(t.testdir())) {
  const database = root.sublevel('log')
  await createLog({ database })
  const log = await openLog({ database })
  t.teardown(async () => {
    await log.close()
    await root.close()
  })
  const flushes = t.capture(root as unknown as Native, 'compactRange', native.compactRange)
  return { root, database, log, flushes: () => flushes().length }
}

t.test("the caller's writes keep their effects and events, and cost no flush", async (t) => {
  const { root, log, flushes } = await setUp(t)
  const mine = root.sublevel('mine')
  const events: string[] = []
  mine.on('write', (operations: { type: string }[]) => events.push(operations.map(({ type }) => type).join()))
  root.on('clear', () => events.push('clear'))
  for (const write of [
    () => mine.put('a', '1'),
    () => mine.batch(['b', 'c'].map((key) => ({ type: 'put', key, value: '2' }))),
    () => mine.batch().put('d', '3').write(),
    () => root.batch().put('e', '4', { sublevel: mine }).write(),
    () => mine.del('a'),
    () => mine.clear({ lte: 'b' }),
  ])
    t.strictSame((await Promise.all([write(), append(log)]))[0], undefined)
  t.strictSame(await mine.values().all(), ['2', '3', '4'])
  t.strictSame(events, ['put', 'put,put', 'put', 'del', 'clear'])
  t.equal(flushes(), 0)
})

t.test('the caller gets its own error, and only one of LevelDB costs a flush', async (t) => {
  const { root, log, flushes } = await setUp(t)
  await t.rejects(root.put(undefined as never, ''), { code: 'LEVEL_INVALID_KEY' })
  await append(log)
  t.equal(flushes(), 0)
  const full = new Error('no space left on device')
  t.capture(native, '_put', () => Promise.reject(full))
  t.equal(await root.put('a', '').catch((error: unknown) => error), full)
  for (const _ of [1, 2]) await append(log)
  t.equal(flushes(), 1)
})

t.test("the wrappers are hidden, and do not count as the caller's code", async (t) => {
  const root = new Level(t.testdir())
  await root.open()
  const keys = Object.keys(root)
  await createLog({ database: root })
  t.strictSame([Object.keys(root), isPlain(root)], [keys, true])
  t.capture(root as unknown as Native, '_batch', native['_batch'])
  t.equal(isPlain(root), false)
  await root.close()
})

t.test("the caller's earlier wrapper stays, and gets each batch", async (t) => {
  const root = new Level(t.testdir())
  const batches = t.capture(root as unknown as Native, '_batch', native['_batch'])
  const { log } = await setUp(t, root)
  batches()
  await append(log)
  t.strictSame([batches().length, isPlain(root)], [1, false])
})

t.test("a failed write that a hook starts inside a log's write is noticed", async (t) => {
  const { root, database, log, flushes } = await setUp(t)
  t.capture(native, '_put', () => Promise.reject(new Error('no space left on device')))
  database.hooks.prewrite.add(() => void root.put('a', '').catch(() => undefined))
  await append(log)
  t.equal(flushes(), 1)
})

t.test('a long clear delays an append by a flush and 250 ms, also beside steady puts', async (t) => {
  const { root, log, flushes } = await setUp(t)
  t.capture(native, '_clear', () => sleep(systemClock, 5_000))
  const clearing = root.clear()
  const startMs = performance.now()
  const waited = append(log).then(() => performance.now() - startMs)
  while (log.endOffset === 0) await root.put('a', '').then(() => sleep(systemClock, 10))
  t.ok((await waited) < 1_000, `${await waited} ms`)
  t.ok(flushes() > 0)
  await clearing
})

t.test("the caller's write can wait for an append", async (t) => {
  const { root, log } = await setUp(t)
  t.capture(native, '_put', () => sleep(systemClock, 1).then(() => append(log)))
  await root.put('a', '')
  t.equal(log.endOffset, 1)
})

t.test('a caller whose writes keep failing starves no log', async (t) => {
  const { root, log } = await setUp(t)
  t.capture(native, '_put', () => Promise.reject(new Error('too large')))
  const fail = () => root.put('a', '').catch(() => undefined)
  let flushes = 0
  t.capture(root as unknown as Native, 'compactRange', async (...range: unknown[]) => {
    if ((flushes += 1) < 20) await fail()
    return native.compactRange.apply(root, range)
  })
  await fail()
  await append(log)
  t.equal(flushes, 2)
})
