import { join } from 'node:path'
import {
  checkedOptions,
  flag,
  list,
  type Logger,
  onlyFields,
  optional,
  text,
  withDefault,
} from '@quorate/base'
import { loggerOption } from '@quorate/base/internal'
import { decodeCheckpoint, encodeCheckpoint, neverCleaned, usedOffset } from '../partition/checkpoint.ts'
import { parseLogName } from '../partition/log-name.ts'
import { onThisMachine } from '../storage/disk-storage.ts'
import { keepingOwner } from '../storage/files/disk.ts'
import { Entry } from '../storage/files/layout.ts'
import type { CheckpointFacts } from '../storage/files/salvage.ts'
import { salvageDirectory, type SalvagedLog } from '../storage/salvage-storage.ts'
import { reviewTransactions } from './lost-markers.ts'

/** Options of {@link salvagePartitionStorage}. */
export interface SalvageOptions {
  /** The directory of a storage that is not open. */
  readonly path: string
  /** The logs to verify. @default all */
  readonly names?: readonly string[]
  /** Reports the damage and writes nothing, so the directory may be read-only. @default false */
  readonly dryRun?: boolean
  /** @default silentLogger */
  readonly logger?: Logger
}

const optionsCheck = onlyFields({
  path: text(4_096),
  names: optional(list(text(255))),
  dryRun: withDefault(flag, false),
  logger: loggerOption,
})

/**
 * Verifies the logs of a stopped broker, and rewrites each damaged segment with the batches that are readable in the segments or
 * the journal. Lost offsets become gaps, which consumers skip. A broker replaces a salvaged replica if another has all records. The
 * salvage needs free space for one segment, and can be repeated after a crash. Run by root, it keeps the owner of the files.
 *
 * A transaction that may have lost its marker gets the outcome that the replica's checkpoint shows, or else is reported as undecided.
 *
 * Partitions in the LevelDB of an earlier release are migrated first, all of them and without their unreadable parts.
 *
 * @throws LOG_NOT_FOUND, LOG_LOCKED, LOG_NOT_WRITABLE, LOG_DISK_FULL, LOG_DAMAGED, LOG_IO, LOG_READ_ONLY (a dry run that would
 *   have to migrate); TypeError for invalid options
 */
export async function salvagePartitionStorage(options: SalvageOptions): Promise<SalvagedLog[]> {
  const { names, dryRun, ...place } = checkedOptions('salvagePartitionStorage', optionsCheck, options)
  const local = onThisMachine({ ...place, minFreeBytes: 0 })
  const disk = await keepingOwner(local.disk, [join(local.path, Entry.lock), local.path])
  return salvageDirectory({ ...local, disk }, names, dryRun, {
    factsOf: replicaFacts,
    review: reviewTransactions,
  })
}

/** @returns `undefined` unless the log is a replica's, with a checkpoint that this release reads */
function replicaFacts(name: string, bytes: Uint8Array): CheckpointFacts | undefined {
  if (parseLogName(name) === undefined) return undefined
  let checkpoint
  try {
    checkpoint = decodeCheckpoint(bytes)
  } catch {
    return undefined
  }
  // A tombstone would otherwise expire, although the values that it deletes are back.
  const cleaner = { ...neverCleaned, markerOffset: checkpoint.cleaner.markerOffset }
  return { usedOffset: usedOffset(checkpoint), uncompacted: encodeCheckpoint({ ...checkpoint, cleaner }) }
}
