// Own process: it limits the size of the process's files.
import { execFileSync } from 'node:child_process'
import { readdirSync, statSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Level } from 'level'
import t from 'tap'
import type { Test } from 'tap'
import { createLog, createLogSet, openLog } from '../../src/index.ts'
import type { Log, LogDatabase } from '../../src/index.ts'

/** Elsewhere there is no prlimit. */
const skip = process.platform === 'linux' ? false : 'runs on Linux only'
const value = 'x'.repeat(100)
const append = (log: Log) => log.append([{ payload: Buffer.alloc(2_000, 1) }])

// Node.js ignores this signal, but tap ends the process unless there is another listener.
if (skip === false) process.on('SIGXFSZ', () => undefined)

async function openRoot(t: Test): Promise<Level> {
  const root = new Level(t.testdir())
  t.teardown(() => root.close())
  await root.put('own', value)
  await root.sublevel('mine').put('own', value)
  return root
}

async function newLog(database: LogDatabase): Promise<Log> {
  await createLog({ database })
  return openLog({ database })
}

/** Runs `work` while no file can grow beyond `bytes`. */
async function limited<Result>(bytes: number, work: () => Promise<Result>): Promise<Result> {
  const limit = (to: number | string) => execFileSync('prlimit', [`--pid=${process.pid}`, `--fsize=${to}:`])
  limit(bytes)
  try {
    return await work()
  } finally {
    limit('unlimited')
  }
}

/** Lets `write` add only 3 bytes to the write-ahead log. */
function torn(root: Level, write: () => Promise<unknown>): Promise<unknown> {
  const file = readdirSync(root.location).find((name) => name.endsWith('.log'))
  return limited(statSync(`${root.location}/${file}`).size + 3, write)
}

const tear = (t: Test, root: Level, write: () => Promise<unknown>) =>
  t.rejects(torn(root, write), { code: 'LEVEL_IO_ERROR', message: /File too large/ })

async function endAfterRestart(root: Level, log: Log, place = (): LogDatabase => root): Promise<number> {
  await log.close()
  await root.close()
  await root.open()
  await using reopened = await openLog({ database: place() })
  return reopened.endOffset
}

const writes: Record<string, (database: Level) => Promise<unknown>> = {
  put: (database) => database.put('a', value),
  del: (database) => database.del('own'),
  batch: (database) => database.batch([{ type: 'put', key: 'a', value }]),
  'chained batch': (database) => database.batch().put('a', value).write(),
  clear: (database) => database.clear({ gte: 'own', lte: 'own' }),
}

for (const [kind, write] of Object.entries(writes))
  for (const where of ['the root', 'a sublevel'])
    t.test(
      `a log keeps its appends after the caller's ${kind} in ${where} has failed`,
      { skip },
      async (t) => {
        const root = await openRoot(t)
        const log = await newLog(root)
        await append(log)
        const database = where === 'the root' ? root : (root.sublevel('mine') as unknown as Level)
        await database.open()
        await tear(t, root, () => write(database))
        for (let count = 0; count < 3; count += 1) await append(log)
        t.equal(await endAfterRestart(root, log), 4)
      },
    )

const places: Record<string, (root: Level) => LogDatabase> = {
  'in a nested sublevel': (root) => root.sublevel('x').sublevel('y'),
  'in a set': (root) => root,
  'behind a proxy': (root) =>
    new Proxy(root, { get: (_, name) => Reflect.get(root, name)?.bind?.(root) ?? Reflect.get(root, name) }),
}

for (const [where, place] of Object.entries(places))
  t.test(`a log ${where} keeps its appends after each failure of the caller`, { skip }, async (t) => {
    const root = await openRoot(t)
    if (where === 'in a set') await createLogSet({ database: root })
    const log = await newLog(place(root))
    for (const write of Object.values(writes)) {
      await tear(t, root, () => write(root))
      await append(log)
    }
    t.equal(await endAfterRestart(root, log, () => place(root)), 5)
  })

for (const exists of [true, false])
  t.test(
    `a log that is ${exists ? 'opened' : 'created'} after the failure keeps its appends`,
    { skip },
    async (t) => {
      const earlier = await openRoot(t)
      if (exists) await createLog({ database: earlier })
      await earlier.close()
      await using root = new Level(earlier.location)
      await root.put('own', value)
      await tear(t, root, () => root.put('a', value))
      const log = await (exists ? openLog({ database: root }) : newLog(root))
      await append(log)
      t.equal(await endAfterRestart(root, log), 1)
    },
  )

t.test('the opening replaces the write-ahead log, so that the first append needs no flush', async (t) => {
  const earlier = await openRoot(t)
  await createLog({ database: earlier })
  await earlier.close()
  await using root = new Level(earlier.location)
  await using log = await openLog({ database: root })
  const files = readdirSync(root.location)
  await append(log)
  t.same(readdirSync(root.location), files)
})

t.test('a chained batch that is older than the first log is watched too', { skip }, async (t) => {
  const root = await openRoot(t)
  const batch = root.batch().put('a', value)
  const log = await newLog(root)
  await tear(t, root, () => batch.write())
  await append(log)
  t.equal(await endAfterRestart(root, log), 1)
})

t.test('the writes of a reopened database are still watched', { skip }, async (t) => {
  const root = await openRoot(t)
  await endAfterRestart(root, await newLog(root))
  const log = await openLog({ database: root })
  await append(log)
  await tear(t, root, () => root.put('a', value))
  await append(log)
  t.equal(await endAfterRestart(root, log), 2)
})

for (const delayMs of [50, Infinity])
  t.test(`an append that overtakes the report of a failure by ${delayMs} ms is kept`, { skip }, async (t) => {
    const root = await openRoot(t)
    const log = await newLog(root)
    const native = Level.prototype as unknown as { _put: (...given: unknown[]) => Promise<void> }
    const isTorn = Promise.withResolvers<void>()
    // LevelDB's threads report in any order.
    const late = t.capture(native, '_put', function (this: unknown, ...given: unknown[]) {
      late.restore()
      return torn(root, () => native['_put'].apply(this, given)).catch(async (error: unknown) => {
        isTorn.resolve()
        await (delayMs === Infinity ? new Promise(() => undefined) : sleep(delayMs))
        throw error
      })
    })
    const failed = root.put('a', value).catch(() => undefined)
    await isTorn.promise
    await append(log)
    t.equal(await endAfterRestart(root, log), 1)
    if (delayMs !== Infinity) await failed
  })

t.test(
  'while the disk stays full an append fails, and a reopening continues the log',
  { skip },
  async (t) => {
    const root = await openRoot(t)
    const log = await newLog(root)
    await append(log)
    await tear(t, root, () => root.put('a', value))
    await t.rejects(
      limited(10, () => append(log)),
      {
        code: 'LOG_FAILED',
        message: /Close and reopen its database/,
        cause: { code: 'LOG_IO', message: /check the disk/ },
      },
    )
    t.equal(await endAfterRestart(root, log), 1)
    const reopened = await openLog({ database: root })
    await append(reopened)
    t.same([await endAfterRestart(root, reopened), await root.get('own')], [2, value])
  },
)
