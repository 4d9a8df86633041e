import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { beyondAll } from '../format/keys.ts'
import type { Level } from './level.ts'

/** Attempts that may fail while nothing writes. Some file systems report the size of a file late. */
const maxFailures = 64

/** Concurrent requests in one attempt. */
const maxRequests = 128

/**
 * Has LevelDB flush its memtable to a table, and resolves when the current write-ahead logs are gone.
 *
 * LevelDB reports neither a flush that fails, nor one that it drops because the request has joined the group of a concurrent write.
 * Only that write tells them apart, since it extends the file. A dropped flush is repeated without a limit of its own: once the
 * writes have filled the memtable, LevelDB replaces the file or refuses them.
 *
 * @throws if LevelDB cannot flush
 */
export async function replaceWriteAheadLog(level: Level): Promise<void> {
  const files = await writeAheadLogs(level)
  const flush = (): Promise<void> => level.compactRange!(beyondAll, beyondAll, { keyEncoding: 'view' })
  let sizes = await Promise.all(files.map(sizeOf))
  let requests = 1
  for (let failures = 0; failures < maxFailures;) {
    await Promise.all(Array.from({ length: requests }, flush))
    const before = sizes
    sizes = await Promise.all(files.map(sizeOf))
    // LevelDB deletes a write-ahead log once its contents are durable in a table.
    if (sizes.every((size) => size === undefined)) return
    if (sizes.every((size, index) => size === before[index])) failures += 1
    // Steady writers always queue before a single request. One that waits for a thread starts before they can write again.
    else requests = Math.min(2 * requests, maxRequests)
  }
  throw new Error(`LevelDB did not replace its write-ahead log ${files.join(', ')}`)
}

async function writeAheadLogs({ location }: Level): Promise<string[]> {
  if (typeof location !== 'string') return []
  const names = await readdir(location)
  return names.filter((name) => /^\d+\.log$/.test(name)).map((name) => join(location, name))
}

/** Undefined if the file is gone. */
async function sizeOf(file: string): Promise<number | undefined> {
  try {
    return (await stat(file)).size
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined
    throw error
  }
}
