import { randomInt } from 'node:crypto'
import { resolve } from 'node:path'
import {
  checkedOptions,
  integer,
  type Logger,
  onlyFields,
  optional,
  text,
  withDefault,
  withMethods,
} from '@quorate/base'
import { backgroundClock, errorMessage, loggerOption } from '@quorate/base/internal'
import type { DiskSpace } from '@quorate/log'
import { cachedStorage } from './cached-storage.ts'
import { systemDisk } from './files/disk.ts'
import type { FileStorageOptions } from './files/file-storage.ts'
import { defaultTuning } from './files/tuning.ts'
import { openDirectory } from './open-directory.ts'
import type { PartitionStorage } from './partition-log.ts'

/** Options of {@link openPartitionStorage}. */
export interface PartitionStorageOptions {
  /** A directory for the partitions alone. It is created if it does not exist, and locked while it is open. */
  readonly path: string
  /** Bytes of recent batches that are kept in memory for followers and consumers. Half as much again is read ahead. @default 32 MiB */
  readonly cacheBytes?: number
  /** Appends fail with KAFKA_STORAGE_ERROR while the disk has fewer free bytes. @default 64 MiB */
  readonly minFreeBytes?: number
  /** Reports the free space. @default the file system of `path` */
  readonly diskSpace?: DiskSpace
  /** Receives the progress of a migration and the errors of background work. @default silentLogger */
  readonly logger?: Logger
}

const mebibyte = 1024 * 1024

const optionsCheck = onlyFields({
  path: text(4_096),
  cacheBytes: withDefault(integer(0), 32 * mebibyte),
  minFreeBytes: withDefault(integer(0), 64 * mebibyte),
  diskSpace: optional(withMethods<DiskSpace>('freeBytes')),
  logger: loggerOption,
})

/**
 * Opens storage that keeps each partition in a directory of segment files. Every write is synced before it is acknowledged, and
 * every batch is verified when it is read.
 *
 * Partitions in the LevelDB of an earlier release are migrated first. If the disk has no room for their copy, or one of them is
 * damaged, it logs a warning and uses them as they are.
 *
 * @throws LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DISK_FULL, LOG_DAMAGED, LOG_IO; TypeError for invalid options
 */
export async function openPartitionStorage(options: PartitionStorageOptions): Promise<PartitionStorage> {
  const { cacheBytes, ...place } = checkedOptions('openPartitionStorage', optionsCheck, options)
  const onRefusal = (err: unknown): void =>
    place.logger.warn({ err }, `the partitions stay in LevelDB until a later start: ${errorMessage(err)}`)
  const { storage, lock } = await openDirectory(onThisMachine(place), { onRefusal })
  return cachedStorage(storage, cacheBytes, lock)
}

/** Completes the options with the machine's disk, clock and randomness. */
export function onThisMachine(
  options: Pick<FileStorageOptions, 'logger' | 'minFreeBytes' | 'path'> & {
    readonly diskSpace?: DiskSpace | undefined
  },
): FileStorageOptions {
  const { path, minFreeBytes, logger, diskSpace } = options
  const disk = diskSpace
    ? { ...systemDisk, space: async () => ({ freeBytes: await diskSpace.freeBytes() }) }
    : systemDisk
  const random = (): number => randomInt(2 ** 32) / 2 ** 32
  return {
    path: resolve(path),
    minFreeBytes,
    logger,
    disk,
    clock: backgroundClock,
    random,
    tuning: defaultTuning,
  }
}
