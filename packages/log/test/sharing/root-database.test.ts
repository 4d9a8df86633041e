import { appendFileSync, readdirSync, statSync, truncateSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { Level } from 'level'
import t from 'tap'
import type { Test } from 'tap'
import { createLog, createLogSet, openLog } from '../../src/index.ts'
import type { LogDatabase } from '../../src/index.ts'

const batches = [{ payload: Buffer.alloc(100, 1) }]

async function setUp(t: Test): Promise<{ root: Level; database: LogDatabase }> {
  const root = new Level(t.testdir())
  t.teardown(() => root.close())
  for (const name of ['a', 'b']) await createLog({ database: root, name })
  return { root, database: root }
}

/**
 * The next write leaves a torn record in the write-ahead log, as on a full disk. It reports its failure after `reported`.
 *
 * @returns when the record is torn
 */
function tearNextWrite(root: Level, reported?: Promise<void>): Promise<void> {
  const torn = Promise.withResolvers<void>()
  const database: LogDatabase = root
  database.batch = async () => {
    Reflect.deleteProperty(database, 'batch')
    await root.put('torn', 'x'.repeat(100))
    const file = `${root.location}/${readdirSync(root.location).find((name) => name.endsWith('.log'))}`
    truncateSync(file, statSync(file).size - 1)
    appendFileSync(file, 'y')
    torn.resolve()
    await reported
    throw new Error('no space left on device')
  }
  return torn.promise
}

async function endAfterRestart(root: Level, name: string, place = (): LogDatabase => root): Promise<number> {
  await root.close()
  await root.open()
  await using log = await openLog({ database: place(), name })
  return log.endOffset
}

async function failOnce(t: Test, root: Level): Promise<void> {
  await using log = await openLog({ database: root, name: 'a' })
  void tearNextWrite(root)
  await t.rejects(log.append(batches), { code: 'LOG_FAILED' })
}

t.test('a log that is reopened after a failed write keeps what it acknowledges', async (t) => {
  const { root, database } = await setUp(t)
  for (let round = 0; round < 2; round += 1) {
    await failOnce(t, root)
    await using log = await openLog({ database, name: 'a' })
    await log.append(batches)
  }
  t.equal(await endAfterRestart(root, 'a'), 2)
})

for (const kind of ['the root', 'a nested sublevel', 'a set'])
  t.test(`a log in ${kind} keeps what it acknowledges after another log's failure`, async (t) => {
    const { root } = await setUp(t)
    const place = (): LogDatabase => (kind === 'a nested sublevel' ? root.sublevel('x').sublevel('y') : root)
    if (kind === 'a set') await createLogSet({ database: root })
    await createLog({ database: place(), name: 'c' })
    const log = await openLog({ database: place(), name: 'c' })
    await failOnce(t, root)
    await log.append(batches)
    await log.close()
    t.equal(await endAfterRestart(root, 'c', place), 1)
  })

t.test('a log that is created after a failed write stays', async (t) => {
  const { root, database } = await setUp(t)
  await failOnce(t, root)
  await createLog({ database, name: 'c' })
  t.equal(await endAfterRestart(root, 'c'), 0)
})

for (const canFlush of [true, false])
  t.test(
    `a write that overtakes the report of a failure ${canFlush ? 'is flushed' : 'fails without a flush'}`,
    async (t) => {
      const { root, database } = await setUp(t)
      const a = await openLog({ database, name: 'a' })
      const b = await openLog({ database, name: 'b' })
      if (!canFlush) database.compactRange = () => Promise.resolve()
      const reported = Promise.withResolvers<void>()
      const torn = tearNextWrite(root, reported.promise)
      const failing = a.append(batches)
      await torn
      const outcomes = Promise.allSettled([failing, b.append(batches)])
      await new Promise((resolve) => void root.once('write', resolve))
      await setImmediate()
      t.equal(b.endOffset, 0)
      reported.resolve()
      t.match(await outcomes, [{ status: 'rejected' }, { status: canFlush ? 'fulfilled' : 'rejected' }])
      await Promise.all([a.close(), b.close()])
      if (!canFlush) await t.rejects(openLog({ database, name: 'b' }), { code: 'LOG_IO' })
      t.equal(await endAfterRestart(root, 'b'), canFlush ? 1 : 0)
    },
  )

t.test('while LevelDB keeps its torn file, writes fail until the database is reopened', async (t) => {
  const { root, database } = await setUp(t)
  database.compactRange = () => Promise.resolve()
  await failOnce(t, root)
  const log = await openLog({ database, name: 'b' })
  await t.rejects(log.append(batches), { code: 'LOG_FAILED', message: /reopen its database/ })
  await log.close()
  t.equal(await endAfterRestart(root, 'b'), 0)
  await using reopened = await openLog({ database, name: 'b' })
  t.strictSame(await reopened.append(batches), [0])
})

t.test(
  'a log behind a proxy keeps what it acknowledges after a failure in the database itself',
  async (t) => {
    const { root } = await setUp(t)
    const database = new Proxy(root, {
      get: (_, name) => Reflect.get(root, name)?.bind?.(root) ?? Reflect.get(root, name),
    })
    const log = await openLog({ database, name: 'b' })
    await failOnce(t, root)
    await log.append(batches)
    await log.close()
    t.equal(await endAfterRestart(root, 'b'), 1)
  },
)

t.test('a write that never settles blocks no other log, and its own only until a reopening', async (t) => {
  const { root, database } = await setUp(t)
  const [a, b] = [await openLog({ database, name: 'a' }), await openLog({ database, name: 'b' })]
  const torn = tearNextWrite(root, new Promise(() => undefined))
  void a.append(batches)
  await torn
  await b.append(batches)
  await b.close()
  t.equal(await endAfterRestart(root, 'b'), 1)
  await using successor = await openLog({ database, name: 'a' })
  t.same(await successor.append(batches), [0])
})

/** Starts an append of `b` that LevelDB writes after a torn record of `a`. @returns once it is written */
async function appendAfterTear(t: Test, root: Level) {
  const [a, b] = [await openLog({ database: root, name: 'a' }), await openLog({ database: root, name: 'b' })]
  const reported = Promise.withResolvers<void>()
  const torn = tearNextWrite(root, reported.promise)
  const failing = t.rejects(a.append(batches), { code: 'LOG_FAILED' })
  await torn
  const acknowledged = b.append(batches).then(
    () => 1,
    () => 0,
  )
  await new Promise((resolve) => void root.once('write', resolve))
  await setImmediate()
  return {
    async report(): Promise<void> {
      reported.resolve()
      await failing
    },
    async assertNoLoss(): Promise<void> {
      const count = await acknowledged
      await Promise.all([a.close(), b.close()])
      t.ok((await endAfterRestart(root, 'b')) >= count, 'an acknowledged write is stored')
    },
  }
}

t.test('closing the database does not acknowledge a write that waits after a torn one', async (t) => {
  const { root } = await setUp(t)
  const database: LogDatabase = root.sublevel('held')
  await createLog({ database, name: 'c' })
  const held = await openLog({ database, name: 'c' })
  database.batch = () => new Promise(() => undefined)
  void held.append(batches)
  const write = await appendAfterTear(t, root)
  await write.report()
  await root.close()
  await write.assertNoLoss()
})

t.test('a flush after a reopening does not acknowledge an earlier write', async (t) => {
  const { root } = await setUp(t)
  const write = await appendAfterTear(t, root)
  await root.close()
  await root.open()
  await write.report()
  await write.assertNoLoss()
})

t.test('a reopening that deletes the torn file does not count as a flush', async (t) => {
  const { root, database } = await setUp(t)
  database.compactRange = async () => {
    await root.close()
    await root.open()
  }
  const write = await appendAfterTear(t, root)
  await write.report()
  await write.assertNoLoss()
})
