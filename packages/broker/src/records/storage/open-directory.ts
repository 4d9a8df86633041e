import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { LogError } from '@quorate/log'
import type { DiskFile } from './files/disk.ts'
import { ioError } from './files/disk-errors.ts'
import { FileStorage, type FileStorageOptions } from './files/file-storage.ts'
import { Entry } from './files/layout.ts'
import type { OffsetRange } from './gaps.ts'
import { openLogSetStorage } from './level/log-set-storage.ts'
import { copyLogs, finishMigration, markVersion, switchOver } from './level/migrate.ts'
import type { PartitionStorage } from './partition-log.ts'

/** What to do with a storage of version 1. */
export interface MigrationPolicy {
  /** Receives the reason why it cannot be migrated. If this returns, the storage is opened as it is. */
  readonly onRefusal: (error: unknown) => void
  /** If given, unreadable offsets are reported to it, and do not prevent the migration. */
  readonly onLoss?: (name: string, range: OffsetRange) => void
}

/** An open storage. Release the lock after closing it. */
export interface OpenDirectory {
  readonly storage: FileStorage | PartitionStorage
  readonly lock: AsyncDisposable
}

/**
 * Locks the directory, creating it if necessary, and opens the storage of whichever version it holds.
 *
 * @throws LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DISK_FULL, LOG_DAMAGED, LOG_IO
 */
export async function openDirectory(
  options: FileStorageOptions,
  policy: MigrationPolicy,
): Promise<OpenDirectory> {
  const { path, disk } = options
  let lock: DiskFile | undefined
  try {
    await disk.makeDirectory(path)
    lock = await disk.open(join(path, Entry.lock), 'synced')
    if (!lock.tryLock())
      throw new LogError('LOG_LOCKED', `the partition storage in ${path} is already open`, { path })
    return { storage: await openLocked(options, policy), lock }
  } catch (error) {
    await lock?.[Symbol.asyncDispose]()
    throw ioError('open the partition storage in', path, error)
  }
}

async function openLocked(
  options: FileStorageOptions,
  policy: MigrationPolicy,
): Promise<OpenDirectory['storage']> {
  const { path, disk } = options
  const entries = new Map((await disk.list(path)).map(({ name, isDirectory }) => [name, isDirectory]))
  const hasFiles = Entry.catalogs.some((name) => entries.has(name))
  // The high-water record without its LevelDB is a damaged log set, which must not be mistaken for a new storage.
  const isOld =
    entries.get(Entry.level) ?? (entries.has('high-water') && !hasFiles && !entries.has(Entry.migrated))
  if (isOld && hasFiles)
    throw new LogError(
      'LOG_DAMAGED',
      `${path} holds partitions of two releases; remove the directory ${Entry.level} to keep the newer ones`,
      { path },
    )
  if (isOld) {
    const old = await migrate(options, policy)
    if (old !== undefined) return old
  }
  if (isOld || entries.has(Entry.migrated)) await finishMigration(options)
  if (entries.get(Entry.level) !== false) await markVersion(options)
  return FileStorage.open(options)
}

/** @returns the old storage if it stays in use */
async function migrate(
  options: FileStorageOptions,
  { onRefusal, onLoss }: MigrationPolicy,
): Promise<PartitionStorage | undefined> {
  const { path, disk } = options
  const old = await openLogSetStorage({
    ...options,
    measure: () => disk.space(path),
    skipsAudit: onLoss !== undefined,
  }).catch((error: unknown): undefined => {
    // A crash interrupted its creation.
    if (errorCode(error) !== 'LOG_NOT_FOUND') throw error
  })
  try {
    await disk.remove(join(path, Entry.migrating))
    if (old !== undefined) await copyLogs(old, options, onLoss)
  } catch (error) {
    try {
      onRefusal(error)
      return old
    } catch (refusal) {
      await old?.close()
      throw refusal
    }
  }
  await old?.close()
  await switchOver(options)
  return undefined
}
