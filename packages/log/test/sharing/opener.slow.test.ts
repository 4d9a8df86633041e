import { deepStrictEqual } from 'node:assert'
import { setImmediate } from 'node:timers/promises'
import { manualClock } from '@quorate/base/testing'
import { MemoryLevel } from 'memory-level'
import t from 'tap'
import { createLog, createLogSet, openLog, openLogSet } from '../../src/index.ts'
import type { Log, LogDatabase, NewBatch } from '../../src/index.ts'
import { FaultyDatabase } from '../faulty-database.ts'

const outdated = { code: 'LOG_FAILED', details: { outdated: true } }
const batch = (text: string): NewBatch[] => [{ payload: Buffer.from(text.padEnd(2000)) }]

async function textsOf(log: Log): Promise<string[]> {
  return (await log.read(log.startOffset)).map(({ payload }) => Buffer.from(payload).toString().trim())
}

async function stored(database: LogDatabase): Promise<string[]> {
  await using log = await openLog({ database })
  return await textsOf(log)
}

/** An open log with the batch `kept`, in a segment that a compaction frees. */
async function withGarbage(database: LogDatabase): Promise<Log> {
  await createLog({ database })
  const log = await openLog({ database, clock: manualClock() })
  for (const text of ['old', 'old', 'old', 'kept']) await log.append(batch(text))
  await log.setStartOffset(3)
  return log
}

for (const kind of ['a database', 'two objects for one sublevel', 'a set in such a sublevel'])
  t.test(`of two openers in ${kind}, only the first to write continues`, async (t) => {
    const root = new MemoryLevel()
    const place = (): LogDatabase => (kind === 'a database' ? root : root.sublevel('logs'))
    if (kind.startsWith('a set')) await createLogSet({ database: place() })
    await createLog({ database: place() })
    const a = await openLog({ database: place() })
    const b = await openLog({ database: place() })
    await Promise.all([a.append(batch('first')), t.rejects(b.append(batch('second')), outdated)])
    await b.close()
    await a.append(batch('third'))
    await a.close()
    t.strictSame(await stored(place()), ['first', 'third'])
  })

t.test('logs of one name in different sublevels are independent', async (t) => {
  const root = new MemoryLevel()
  const logs = await Promise.all([root, root.sublevel('a'), root.sublevel('b')].map(withGarbage))
  for (const log of logs) t.strictSame(await log.append(batch('next')), [4])
})

t.test('an opener that has only read closes without writing', async (t) => {
  const database = new FaultyDatabase()
  await using writer = await withGarbage(database)
  const early = await openLog({ database })
  const late = await openLog({ database })
  database.writes.length = 0
  await early.close()
  await writer.append(batch('next'))
  t.strictSame(await textsOf(late), ['kept'])
  await late.close()
  t.equal(database.writes.length, 1)
  t.strictSame(await stored(database), ['kept', 'next'])
})

t.test('an outdated opener deletes nothing, and its housekeeping does not fail it', async (t) => {
  const database = new FaultyDatabase()
  await using writer = await withGarbage(database)
  const clock = manualClock()
  const errors: Error[] = []
  await using other = await openLog({ database, clock, onError: (error) => void errors.push(error) })
  void other.whenFailed?.().then((error) => errors.push(error))
  await writer.append(batch('next'))
  database.writes.length = 0
  await clock.advance(600_000)
  await t.rejects(other.compact({ everything: true }), outdated)
  t.strictSame(errors, [])
  await t.rejects(other.setStartOffset(4), outdated)
  t.equal(database.writes.length, 0)
  await writer.compact({ everything: true })
  await t.rejects(other.read(3), outdated, 'a moved chunk is not reported as damage')
})

t.test('an opener reads and writes after another one has compacted and closed', async (t) => {
  const database = new MemoryLevel()
  const first = await withGarbage(database)
  await using reader = await openLog({ database })
  await using readOnly = await openLog({ database, readOnly: true })
  await using writer = await openLog({ database })
  await first.compact({ everything: true })
  await first.close()
  for (const log of [reader, readOnly]) t.strictSame(await textsOf(log), ['kept'])
  await writer.append(batch('next'))
  t.strictSame(await stored(database), ['kept', 'next'])
})

t.test('the retention of an abandoned log does not outdate its successor', async (t) => {
  const database = new MemoryLevel()
  await createLog({ database })
  const clock = manualClock()
  const abandoned = await openLog({ database, clock, retentionMs: 1000, housekeepingIntervalMs: 1000 })
  await abandoned.append(batch('old'))
  await using successor = await openLog({ database })
  while (abandoned.startOffset === 0) await clock.advance(1000).then(() => setImmediate())
  t.strictSame(await successor.append(batch('next')), [1])
  await abandoned.close()
  t.strictSame(await stored(database), ['next'])
})

t.test('an opening and a write may fall between any two steps of two compactions', async (t) => {
  for (let ticks = 0; ticks < 600; ticks += 4) {
    const database = new MemoryLevel()
    const others = [await withGarbage(database), await openLog({ database })]
    const compactions = Promise.allSettled(others.map((log) => log.compact({ everything: true })))
    for (let tick = 0; tick < ticks; tick += 1) await Promise.resolve()
    await using log = await openLog({ database })
    await log.append(batch('next'))
    for (const result of await compactions)
      if (result.status === 'rejected') deepStrictEqual(result.reason.details, outdated.details)
    for (const other of others) await other.close()
    deepStrictEqual(await stored(database), ['kept', 'next'])
  }
  t.pass()
})

t.test('a set that deletes a standalone log outdates its opener', async (t) => {
  const database = new MemoryLevel()
  await using log = await withGarbage(database)
  await createLogSet({ database })
  await using set = await openLogSet({ database })
  await set.delete('log')
  await t.rejects(log.append(batch('next')), outdated)
})

t.test('an opener does not wait for the whole queue of a busy one', async (t) => {
  const database = new FaultyDatabase()
  await createLog({ database })
  await using busy = await openLog({ database, maxWriteBatches: 1 })
  await using other = await openLog({ database })
  database.hold()
  const appends = Array.from({ length: 50 }, () => busy.append(batch('busy')))
  await setImmediate()
  const refused = other.append(batch('other'))
  const endAtRefusal = refused.then(
    () => Infinity,
    () => busy.endOffset,
  )
  await setImmediate()
  database.release()
  await Promise.all([...appends, t.rejects(refused, outdated)])
  t.ok((await endAtRefusal) < 5, `it waited for ${await endAtRefusal} of 50 writes`)
})
