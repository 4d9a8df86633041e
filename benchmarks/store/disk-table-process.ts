/** Does one task on the catalogue. Its result is what it cost. Started with the task, the number of rows, a directory, and the side. */
import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { openStore } from '@quorate/store'
import { finish, inSlices, nextTurn } from '../report/turns.ts'
import { fillStore, rowsPerTurn, sqliteFiller } from './fill-table.ts'
import { cpuUntilIdle } from './processor.ts'
import { catalogueOnDisk, coveredCatalogue, mixed, workloads } from './tables.ts'

/** What loading cost. */
export interface Loaded {
  readonly processorMs: number
  /** Of the whole directory, after a clean stop. */
  readonly bytes: number
}

/** What opening and reading cost. */
export interface Read {
  /** Wall-clock milliseconds until the first row is read. */
  readonly openMs: number
  /** Microseconds of CPU for one row by key, and for 100 by an index. */
  readonly byKeyUs: number
  readonly byIndexUs: number
}

/** The default of `tableCacheBytes`. */
const sqliteCache = 'PRAGMA cache_size = -65536'
const [keyReads, indexReads, readTurns] = [200_000, 4_000, 5]

const [task, count, path = '', side] = process.argv.slice(2)
const definition = side === 'covering' ? coveredCatalogue : catalogueOnDisk
const { sql, rowOf } = workloads.catalogue
const rows = Number(count)
const options = { path, commandTimeoutMs: 300_000 }
const file = join(path, 'rows.db')

async function loaded(load: () => Promise<void>): Promise<Loaded> {
  const processorMs = (await cpuUntilIdle(load)) / 1000
  const entries = readdirSync(path, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  )
  return {
    processorMs,
    bytes: entries.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0),
  }
}

async function reads(
  byKey: (bucket: string, key: string) => unknown,
  bySize: (from: number) => unknown[],
): Promise<Omit<Read, 'openMs'>> {
  const each = async (times: number, read: (row: Record<string, unknown>) => void): Promise<number> => {
    const wanted = Array.from({ length: 1.1 * times }, (_, i) => rowOf(mixed(i, times) % rows))
    // The first tenth warms the caches and the compiler.
    for (const row of wanted.splice(times)) read(row)
    const cpu = await cpuUntilIdle(() =>
      inSlices(times, times / readTurns, (from, to) => wanted.slice(from, to).forEach(read)),
    )
    await nextTurn()
    return cpu / times
  }
  return {
    byKeyUs: await each(keyReads, ({ bucket, key }) => assert.ok(byKey(bucket as string, key as string))),
    byIndexUs: await each(indexReads, ({ size }) =>
      assert.equal(bySize(Math.floor(0.9 * (size as number))).length, 100),
    ),
  }
}

const tasks = {
  'load-sqlite': () =>
    loaded(async () => {
      mkdirSync(path, { recursive: true })
      using database = new DatabaseSync(file)
      await inSlices(rows, rowsPerTurn, sqliteFiller(database, `${sqliteCache}; ${sql}`, rowOf))
    }),
  'load-store': () =>
    loaded(async () => {
      await using store = await openStore(definition, options)
      await inSlices(rows, rowsPerTurn, (from, to) => fillStore(store, rowOf, to, from))
    }),
  async 'read-sqlite'(): Promise<Read> {
    const startMs = performance.now()
    using database = new DatabaseSync(file)
    database.exec(sqliteCache)
    const byKey = database.prepare('SELECT * FROM rows WHERE bucket = ? AND key = ?')
    const bySize = database.prepare('SELECT * FROM rows WHERE size >= ? ORDER BY size LIMIT 100')
    assert.ok(bySize.get(0))
    const openMs = performance.now() - startMs
    return {
      openMs,
      ...(await reads(
        (bucket, key) => byKey.get(bucket, key),
        (from) => bySize.all(from),
      )),
    }
  },
  async 'read-store'(): Promise<Read> {
    const startMs = performance.now()
    await using store = await openStore(definition, options)
    const table = store.image.rows
    const bySize = table.by('size' as never)
    assert.ok(bySize.first())
    const openMs = performance.now() - startMs
    assert.equal(table.size, rows)
    return {
      openMs,
      ...(await reads(
        (bucket, key) => table.get([bucket, key] as never),
        (from) => [...bySize.range({ from, limit: 100 } as never)],
      )),
    }
  },
}

await nextTurn()
finish(await tasks[task as keyof typeof tasks]())
