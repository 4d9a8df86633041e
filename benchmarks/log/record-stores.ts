import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { createLog, openLog } from '@quorate/log'
import { Level } from 'level'

/** A record of the log, which does not compress. LevelDB does by default, so each of its records is random. */
export const payload: Uint8Array = randomBytes(200)

/** Numbered records, in a log or under one key each. A read throws if it gets another number of records than it should. */
export interface RecordStore extends AsyncDisposable {
  /** One synced write. */
  append(count: number): Promise<unknown>
  read(from: number, count: number): Promise<void>
  replay(): Promise<void>
}

/** A new log. */
export async function onLog(
  path: string,
  limits: { readonly maxChunkBytes?: number } = {},
): Promise<RecordStore> {
  await createLog({ path })
  const log = await openLog({ path, ...limits })
  return {
    append: (length) => log.append(Array.from({ length }, () => ({ payload }))),
    async read(from, count) {
      assert.equal((await log.read(from, { maxBytes: count * payload.length })).length, count)
    },
    async replay() {
      for (let offset = 0; offset < log.endOffset;) offset += (await log.read(offset)).length
    },
    [Symbol.asyncDispose]: () => log.close(),
  }
}

/** A new LevelDB with its default settings. */
export async function onLevel(path: string): Promise<RecordStore> {
  const level = new Level<string, Uint8Array>(path, { valueEncoding: 'view' })
  await level.open()
  let end = 0
  const put = () => ({ type: 'put', key: keyOf(end++), value: randomBytes(payload.length) }) as const
  return {
    append: (length) => level.batch<string, Uint8Array>(Array.from({ length }, put), { sync: true }),
    async read(from, limit) {
      if (limit === 1) assert.ok(await level.get(keyOf(from)))
      else assert.equal((await level.values({ gte: keyOf(from), limit }).all()).length, limit)
    },
    async replay() {
      const values = level.values()
      for (let offset = 0; offset < end;) offset += (await values.nextv(1000)).length
      await values.close()
    },
    [Symbol.asyncDispose]: () => level.close(),
  }
}

function keyOf(offset: number): string {
  return String(offset).padStart(12, '0')
}
