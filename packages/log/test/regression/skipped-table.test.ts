// LevelDB's iterator skips a table that it cannot open, as when the process has no file descriptor left. Only an iterator that
// reaches its end reports that.
import { cpSync, readdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { Level } from 'level'
import t from 'tap'
import { type LogDatabase, readKeys } from '../../src/database.ts'
import { createLog, openLog } from '../../src/index.ts'

type Use<Result> = (database: LogDatabase, hideTable: () => void) => Promise<Result>

/** An opening turns the write-ahead log into a table. */
async function reopen(database: Level) {
  await database.close()
  await database.open()
}

/** Each call of `fill` writes one table. Runs `use` once for each table, and returns its results or the codes of its errors. */
async function withoutEachTable<Result>(
  home: string,
  fill: (database: Level) => Promise<void>,
  use: Use<Result>,
) {
  const original = join(home, 'original')
  for (let table = 0; table < 3; table++) {
    await using database = new Level(original)
    await fill(database)
    await reopen(database)
  }
  const outcomes = []
  for (const table of readdirSync(original).filter((name) => name.endsWith('.ldb'))) {
    const path = join(home, table)
    cpSync(original, path, { recursive: true })
    await using database = new Level(path)
    await database.open()
    outcomes.push(
      await use(database, () => renameSync(join(path, table), join(path, 'hidden'))).catch(errorCode),
    )
  }
  return outcomes
}

for (const reverse of [false, true])
  t.test(
    `a listing with a limit fails instead of skipping keys${reverse ? ', in reverse' : ''}`,
    async (t) => {
      let next = 0
      const outcomes = await withoutEachTable(
        t.testdir(),
        (database) => database.put(`k${next++}`, ''),
        async (database, hideTable) => {
          hideTable()
          return (await readKeys(database, { gte: Buffer.from('k'), reverse, limit: 2 })).join()
        },
      )
      t.strictSame(outcomes, ['LOG_IO', 'LOG_IO', 'LOG_IO'])
    },
  )

/** Appends 10 batches of 10 records. */
async function append(database: Level) {
  await createLog({ database }).catch((error: unknown) => t.equal(errorCode(error), 'LOG_EXISTS'))
  await using log = await openLog({ database })
  for (let batch = 0; batch < 10; batch++) await log.append([{ payload: new Uint8Array(100), count: 10 }])
}

t.test('a log does not open without its newest records', async (t) => {
  const outcomes = await withoutEachTable(t.testdir(), append, async (database, hideTable) => {
    hideTable()
    await using log = await openLog({ database })
    return log.endOffset
  })
  t.strictSame(outcomes, ['LOG_IO', 'LOG_IO', 'LOG_IO'])
})

t.test('a read does not take a skipped table for damage, and succeeds once the table opens', async (t) => {
  const home = t.testdir()
  await using database = new Level(home)
  const tables = () => readdirSync(home).filter((name) => name.endsWith('.ldb'))
  await createLog({ database })
  await using log = await openLog({ database })
  // The chunks of one segment lie in three tables.
  for (let batch = 0; batch < 30; batch++) {
    await log.append([{ payload: new Uint8Array(100), count: 10 }])
    if (batch % 10 === 9) await reopen(database)
  }
  const middle = join(home, tables().toSorted()[1]!)
  renameSync(middle, `${middle}.hidden`)
  await t.rejects(log.read(150, { maxBytes: 1 }), { code: 'LOG_IO' })
  renameSync(`${middle}.hidden`, middle)
  t.match((await log.read(150, { maxBytes: 1 }))[0], { baseOffset: 150 })
})
