import { errorCode } from '@quorate/base'
import type { Level } from 'level'
import { IndexDamagedError, type IndexStorage } from '../storage.ts'

/** Bytes of LevelDB's write buffer. Its write-ahead logs hold at most two of them. */
export const writeBufferBytes = 8_388_608

/** Opens or creates a LevelDB database, and holds its lock. @throws IndexDamagedError */
export async function openLevelStorage(path: string): Promise<IndexStorage> {
  return storageOn(await openLevel(path))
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
        // classic-level 3.0.0 cuts a string key short if a character of several bytes crosses the end of its buffer.
        return database.getSync<Buffer, Uint8Array>(Buffer.from(key), { keyEncoding: 'buffer' })
      } catch (error) {
        return rethrow(error)
      }
    },
    getMany: (keys) => database.getMany(keys).catch(rethrow),
    async keys(prefix) {
      const gte = Buffer.from(prefix)
      // No UTF-8 has this byte, whereas a key may continue with the last character of Unicode.
      const lt = Buffer.concat([gte, Buffer.of(0xff)])
      return (await database.keys({ gte, lt, keyEncoding: 'buffer' }).all().catch(rethrow)).map(String)
    },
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
