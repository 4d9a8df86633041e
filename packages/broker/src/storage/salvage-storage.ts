import {
  checkedOptions,
  flag,
  list,
  type Logger,
  loggerOption,
  type Offset,
  onlyFields,
  optional,
  text,
  withDefault,
} from '@quorate/base'
import { LogError } from '@quorate/log'
import { onThisMachine } from './disk-storage.ts'
import { ifMissing } from './files/disk.ts'
import type { FileStorage, FileStorageOptions } from './files/file-storage.ts'
import { Entry } from './files/layout.ts'
import { salvageLog } from './files/salvage.ts'
import { markSalvaged, type OffsetRange } from './gaps.ts'
import { openDirectory } from './open-directory.ts'

/** Options of {@link salvagePartitionStorage}. */
export interface SalvageOptions {
  /** The directory of a storage that is not open. */
  readonly path: string
  /** The logs to verify. @default all */
  readonly names?: readonly string[]
  /** Reports the damage without repairing it. @default false */
  readonly dryRun?: boolean
  /** @default silentLogger */
  readonly logger?: Logger
}

/** What {@link salvagePartitionStorage} found in one log. */
export interface SalvagedLog {
  readonly name: string
  readonly startOffset: Offset
  readonly endOffset: Offset
  readonly isDamaged: boolean
  /** The offsets whose records could not be read. */
  readonly lost: readonly OffsetRange[]
  /** The journal or the catalog was damaged, so recent changes may be missing too. */
  readonly mayHaveLostMore: boolean
}

const optionsCheck = onlyFields({
  path: text(4_096),
  names: optional(list(text(255))),
  dryRun: withDefault(flag, false),
  logger: loggerOption,
})

/**
 * Verifies the logs of a stopped broker, and rewrites each damaged segment with the batches that are readable. Lost offsets become
 * gaps, which consumers skip. A broker replaces a salvaged replica if another has all records. The salvage needs free space for one segment, and can
 * be repeated after a crash.
 *
 * Partitions in the LevelDB of an earlier release are migrated first, all of them and without their unreadable parts.
 *
 * @throws LOG_NOT_FOUND, LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DISK_FULL, LOG_DAMAGED, LOG_IO, LOG_READ_ONLY (a dry run that would
 *   have to migrate); TypeError for invalid options
 */
export async function salvagePartitionStorage(options: SalvageOptions): Promise<SalvagedLog[]> {
  const { names, dryRun, ...place } = checkedOptions('salvagePartitionStorage', optionsCheck, options)
  return salvageDirectory(onThisMachine({ ...place, minFreeBytes: 0 }), names, dryRun)
}

export async function salvageDirectory(
  options: FileStorageOptions,
  names: readonly string[] | undefined,
  isDryRun: boolean,
): Promise<SalvagedLog[]> {
  const { path, disk } = options
  const entries = (await disk.list(path).catch(ifMissing)) ?? []
  if (entries.length === 0) throw new LogError('LOG_NOT_FOUND', `${path} holds no partitions`, { path })
  if (isDryRun && entries.some(({ name, isDirectory }) => name === Entry.level && isDirectory))
    throw new LogError(
      'LOG_READ_ONLY',
      `a dry run cannot verify ${path}, whose partitions must be migrated first`,
      { path },
    )
  const lostInMigration = new Map<string, OffsetRange[]>()
  const opened = await openDirectory(options, {
    onLoss: (name, range) => lostInMigration.set(name, [...(lostInMigration.get(name) ?? []), range]),
    onRefusal: (error) => {
      throw error
    },
  })
  await using _lock = opened.lock
  await using storage = opened.storage as FileStorage
  const logs = [...new Set([...(names ?? (await storage.names())), ...lostInMigration.keys()])].map((name) =>
    storage.stored(name),
  )
  const results: SalvagedLog[] = []
  for (const log of logs) {
    const { isDamaged, lost, mayHaveLostMore } = await storage.repair(() =>
      salvageLog(log, isDryRun ? undefined : () => markSalvaged(storage, log.state.name)),
    )
    const { name, startOffset, endOffset } = log.state
    const earlier = lostInMigration.get(name) ?? []
    results.push({
      name,
      startOffset,
      endOffset,
      isDamaged: isDamaged || earlier.length > 0,
      lost: [...earlier, ...lost],
      mayHaveLostMore,
    })
  }
  return results
}
