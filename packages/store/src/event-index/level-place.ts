import { rename, rm, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import type { Level } from 'level'
import { IndexDamagedError, type IndexPlace, type IndexSlot, type IndexStorage } from './storage.ts'

/** Bytes of LevelDB's write buffer. Its write-ahead logs hold at most two of them. */
export const writeBufferBytes = 8_388_608

/** Keeps an index in LevelDB, in the subdirectory `event-index` or `event-index-2` of `parent`. */
export function levelPlace(parent: string): Required<Omit<IndexPlace, 'release'>> {
  const pathOf = (slot: IndexSlot = 0): string => join(parent, slot === 0 ? 'event-index' : 'event-index-2')
  return {
    async open(isFresh, slot) {
      if (isFresh) await remove(pathOf(slot))
      return storageOn(await openLevel(pathOf(slot)))
    },
    has: (slot) =>
      stat(pathOf(slot)).then(
        () => true,
        (error: unknown) => errorCode(error) !== 'ENOENT',
      ),
    remove: (slot) => remove(pathOf(slot)),
    freeBytes: () => statfs(parent).then(({ bavail, bsize }) => bavail * bsize),
  }
}

async function openLevel(path: string): Promise<Level<string, Uint8Array>> {
  // Most stores have no permanent history, and need not load it.
  const { Level } = await import('level')
  const options = { writeBufferSize: writeBufferBytes, maxFileSize: 8_388_608, compression: false }
  const database = new Level<string, Uint8Array>(path, { valueEncoding: 'buffer', ...options })
  try {
    await database.open()
    return database
  } catch (error) {
    const cause = (error as Error).cause ?? error
    // A manifest that names a missing file gives an I/O error.
    throw String(cause).endsWith('No such file or directory')
      ? new IndexDamagedError(String(cause))
      : classified(cause)
  }
}

function storageOn(database: Level<string, Uint8Array>): IndexStorage {
  const rethrow = (error: unknown): never => {
    throw classified(error)
  }
  return {
    get(key) {
      try {
        return database.getSync(key)
      } catch (error) {
        return rethrow(error)
      }
    },
    getMany: (keys) => database.getMany(keys).catch(rethrow),
    keys: (prefix) =>
      database
        .keys({ gte: prefix, lt: `${prefix}\u{10ffff}` })
        .all()
        .catch(rethrow),
    write(entries) {
      const batch = database.batch()
      for (const [key, value] of entries) batch.put(key, value)
      // After a power cut, LevelDB can have a later write without an earlier one that was not synced.
      return batch.write({ sync: true }).catch(rethrow)
    },
    close: () => database.close(),
  }
}

function classified(error: unknown): unknown {
  const isDamage =
    errorCode(error) === 'LEVEL_CORRUPTION' || /Corruption|Invalid argument/.test(String(error))
  return isDamage ? new IndexDamagedError(String(error), { cause: error }) : error
}

/** Renames first, so that a crash cannot leave half of a database. */
async function remove(path: string): Promise<void> {
  const removed = `${path}.removed`
  await rm(removed, { recursive: true, force: true })
  await rename(path, removed).catch(
    (error: unknown) => errorCode(error) === 'ENOENT' || Promise.reject(error),
  )
  await rm(removed, { recursive: true, force: true })
}
