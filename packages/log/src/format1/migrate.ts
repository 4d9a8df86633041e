import { readKeys, readValue } from '../database.ts'
import type { LogDatabase, Operation } from '../database.ts'
import type { Admission } from '../disk/disk-space.ts'
import { LogError } from '../errors.ts'
import { formatOperation } from '../format/format.ts'
import type { KeyBounds, Scope } from '../format/keys.ts'
import type { MigrationProgress } from '../options.ts'
import { rootOf } from '../sharing/root-database.ts'
import type { Extent } from '../storage/extent.ts'
import { stateOf } from '../storage/log-state.ts'
import { Volume } from '../volume/volume.ts'
import { chunkOf, putChunk } from '../writing/encode-chunks.ts'
import { VolumeDisk } from '../writing/volume-disk.ts'
import type { OldLog } from './old-log.ts'
import { deletionKey, deletions, keyOf, kind, markKey } from './records.ts'

const maxWriteBytes = 1024 * 1024
/** While a memtable is flushed, its data is in a write-ahead log and in a table. */
const maxWriteAheadBytes = 64 * 1024 * 1024
const maxDeletedKeys = 8192

/** What to migrate, and where. */
export interface Migration {
  readonly database: LogDatabase
  readonly scope: Scope
  /** Verified, and without findings. */
  readonly logs: readonly OldLog[]
  /** The high-water mark that the database holds. */
  readonly mark: number
  /** The database is the log's own LevelDB. */
  readonly isOwn: boolean
  readonly admission: Admission | undefined
  readonly onProgress: (progress: MigrationProgress) => void
}

/**
 * Copies format 1 logs into a new volume in the same database. One atomic write then changes the format record. Until that
 * write the old logs are unchanged, so an interrupted migration starts again and the previous release can still open them.
 * {@link eraseOldLogs} deletes the old keys afterwards.
 *
 * @throws LOG_DISK_FULL, LOG_IO
 */
export async function migrate(migration: Migration): Promise<Volume> {
  const { database, scope, logs, mark, isOwn, admission, onProgress } = migration
  const volume = new Volume(database, scope)
  const disk = new VolumeDisk(volume, { ownsMemtable: isOwn })
  const sizes = logs.flatMap((log) => log.segments().map(({ bytes }) => bytes))
  const totalBytes = sizes.reduce((sum, bytes) => sum + bytes, 0)
  try {
    await erase(database, [volume.keys.all])
    await admission?.require(
      Math.ceil(1.1 * totalBytes) + Math.min(totalBytes, maxWriteAheadBytes),
      'migrating to log format 2',
    )
    onProgress({ copiedBytes: 0, totalBytes })
    await copy(volume, disk, logs, (copiedBytes) => onProgress({ copiedBytes, totalBytes }))
    volume.mark = mark
    // The commit's keys sort before the volume's. In one memtable with a segment, they would overlap every table.
    await disk.seal()
    const commit: Operation[] = logs.flatMap(({ name }) => [
      { type: 'del', key: keyOf(name, kind.format) },
      { type: 'put', key: deletionKey(name), value: new Uint8Array() },
    ])
    if (isOwn) commit.push({ type: 'del', key: markKey })
    await disk.write([...commit, formatOperation(scope)])
    return volume
  } catch (cause) {
    if (cause instanceof LogError) throw cause
    const message = `migration to log format 2 failed, and restarts when the log is next opened: ${(cause as Error).message}`
    throw new LogError('LOG_IO', message, {}, { cause })
  } finally {
    await disk.flushed()
  }
}

async function copy(
  volume: Volume,
  disk: VolumeDisk,
  logs: readonly OldLog[],
  report: (copiedBytes: number) => void,
): Promise<void> {
  let operations: Operation[] = []
  let [copied, written] = [0, 0]
  const flush = async (): Promise<void> => {
    if (operations.length > 0) await disk.write(operations)
    operations = []
    report((written = copied))
  }
  for (const old of logs) {
    const log = volume.add(volume.newLog(old.name))
    const extents: Extent[] = []
    for await (const { batches, bytes, group } of old.all()) {
      const { segment, sequence } = volume
      const last = extents.at(-1)
      const previous = last?.segment === segment && last.group === group ? extents.pop() : undefined
      const place = { segment, run: 1, origin: segment, group }
      const at = { log: log.id, place, previous, beginsSegment: last?.group !== group, sequence }
      extents.push(putChunk(volume, operations, at, chunkOf(batches)))
      volume.sequence += batches.length
      volume.changed.add(log)
      if ((copied += bytes) - written < maxWriteBytes) continue
      await flush()
      if (!volume.isFull) continue
      log.planned = stateOf(old.tail, 1, extents)
      await disk.seal()
    }
    log.state = log.planned = stateOf(old.tail, 1, extents)
  }
  await flush()
}

/** Deletes the keys of format 1 logs that were migrated or deleted. It continues where a crash interrupted it. */
export async function eraseOldLogs(database: LogDatabase, scope: Scope): Promise<void> {
  const own = scope === undefined ? undefined : deletionKey(scope)
  const markers =
    own === undefined
      ? await readKeys(database, deletions)
      : (await readValue(database, own)) === undefined
        ? []
        : [own]
  const ranges = markers.map((key) => {
    const name = Buffer.from(key.subarray(deletions.gte.length)).toString()
    return { gte: keyOf(name, kind.hardState), lt: keyOf(name, kind.end) }
  })
  await erase(database, ranges, markers)
}

/** Deletes the keys in `ranges` and then `markers`, and frees their space. */
async function erase(
  database: LogDatabase,
  ranges: readonly KeyBounds[],
  markers: readonly Uint8Array[] = [],
): Promise<void> {
  let keys: Uint8Array[] = []
  let isChanged = false
  const flush = async (): Promise<void> => {
    if (keys.length === 0) return
    await rootOf(database).write(
      database,
      keys.map((key) => ({ type: 'del', key })),
    )
    keys = []
    isChanged = true
  }
  for (const range of ranges)
    for (let { gte } = range; ;) {
      const found = await readKeys(database, { gte, lt: range.lt, limit: maxDeletedKeys })
      keys.push(...found)
      if (keys.length >= maxDeletedKeys) await flush()
      if (found.length < maxDeletedKeys) break
      gte = found.at(-1)!
    }
  keys = keys.concat(markers)
  await flush()
  if (!isChanged) return
  const bounds = ranges.flatMap(({ gte, lt }) => [gte, lt]).toSorted((a, b) => Buffer.compare(a, b))
  await database.compactRange?.(bounds[0]!, bounds.at(-1)!, { keyEncoding: 'view' })
}
