import { join } from 'node:path'
import type { Batch, Offset } from '@quorate/base'
import { LogError } from '@quorate/log'
import { isDamage } from '../../../errors.ts'
import { payloadBytes } from '../batch-list.ts'
import { writeFile } from '../files/disk.ts'
import { ifMissing } from '../files/disk-errors.ts'
import type { FileLog } from '../files/file-log.ts'
import { FileStorage, type FileStorageOptions } from '../files/file-storage.ts'
import { Entry } from '../files/layout.ts'
import { forEach } from '../../../serial.ts'
import { fillGap, markSalvaged, type OffsetRange } from '../gaps.ts'
import type { PartitionLog, PartitionStorage } from '../partition-log.ts'

const readBytes = 1024 * 1024
/** They share syncs. */
const logsAtOnce = 8
const progressMs = 5_000
/** The directory and the partly filled blocks of a log. */
const bytesPerLog = 3 * 4096

const notice = `The partitions in this directory have storage version 2.
This file takes the place of the LevelDB of version 1, so that an earlier release refuses to start instead of finding no records.
`

/**
 * Copies the logs of version 1 into the directory `migrating`. The original stays unchanged and in charge until {@link switchOver}.
 *
 * @param onLoss - if given, unreadable offsets are reported to it and become gaps
 * @throws LOG_DISK_FULL with the bytes that it needs, LOG_CORRUPT, LOG_DAMAGED; the copy is removed then
 */
export async function copyLogs(
  old: PartitionStorage,
  options: FileStorageOptions,
  onLoss?: (name: string, range: OffsetRange) => void,
): Promise<void> {
  const { disk, clock, logger } = options
  const path = join(options.path, Entry.migrating)
  const names = await old.names()
  let totalBytes = 0
  await eachLog(old, names, async (log) => void (totalBytes += log.sizeBytes))
  await requireRoom(options, totalBytes + names.length * bytesPerLog, names.length)
  logger.info({ logs: names.length, totalBytes }, 'migrating the partitions to files of their own')
  let [copiedBytes, reportedMs] = [0, clock.now()]
  const onCopied = (bytes: number): void => {
    copiedBytes += bytes
    if (clock.now() - reportedMs < progressMs) return
    reportedMs = clock.now()
    logger.info(
      { copiedBytes, totalBytes },
      `migrated ${Math.floor((100 * copiedBytes) / totalBytes)} % of the partitions`,
    )
  }
  try {
    await disk.makeDirectory(path)
    await using storage = await FileStorage.open({ ...options, path })
    await eachLog(old, names, async (from, name) => {
      const lose =
        onLoss && ((range: OffsetRange) => markSalvaged(storage, name).then(() => onLoss(name, range)))
      await copyLog(from, await storage.open(name), onCopied, lose)
    })
  } catch (error) {
    await disk.remove(path)
    throw error
  }
}

/** Puts the copy in charge, with one rename. The original must be closed. */
export async function switchOver({ path, disk, logger }: FileStorageOptions): Promise<void> {
  await disk.rename(join(path, Entry.level), join(path, Entry.migrated))
  await disk.syncDirectory(path)
  logger.info({ path }, 'the partitions are migrated')
}

/** Moves the copy into place and removes the original. It can be repeated after a crash. */
export async function finishMigration({ path, disk }: FileStorageOptions): Promise<void> {
  const copy = join(path, Entry.migrating)
  const entries = await disk.list(copy).catch(ifMissing)
  for (const { name } of entries ?? []) await disk.rename(join(copy, name), join(path, name))
  if (entries !== undefined) await disk.syncDirectory(copy)
  await disk.syncDirectory(path)
  for (const name of [Entry.migrating, Entry.migrated]) await disk.remove(join(path, name))
}

/** Keeps earlier releases out. Until then the files beside the LevelDB do that: without it they look like a damaged log. */
export async function markVersion({ path, disk }: FileStorageOptions): Promise<void> {
  await writeFile(disk, join(path, Entry.level), [Buffer.from(notice)])
  await disk.syncDirectory(path)
  for (const name of Entry.levelFiles) await disk.remove(join(path, name))
}

function eachLog(
  storage: PartitionStorage,
  names: readonly string[],
  task: (log: PartitionLog, name: string) => Promise<void>,
): Promise<void> {
  let hasFailed = false
  return forEach(names, logsAtOnce, async (name) => {
    if (hasFailed) return
    try {
      const log = await storage.open(name)
      await using _open = { [Symbol.asyncDispose]: () => log.close() }
      await task(log, name)
    } catch (error) {
      hasFailed = true
      throw error
    }
  })
}

async function requireRoom(
  { path, disk, tuning, minFreeBytes }: FileStorageOptions,
  logBytes: number,
  logCount: number,
): Promise<void> {
  const { freeBytes } = await disk.space(path)
  const { maxJournalFileBytes, journalBytesPerLog } = tuning
  const fileBytes = maxJournalFileBytes + Math.min(maxJournalFileBytes, logCount * journalBytesPerLog)
  const journalBytes = 2 * tuning.journalStepBytes + Math.min(logBytes, 2 * fileBytes)
  const bytes = Math.ceil(logBytes + journalBytes + minFreeBytes)
  if (bytes <= freeBytes) return
  const mebibytes = (count: number): string => `${Math.ceil(count / 2 ** 20)} MiB`
  const message = `the migration needs ${mebibytes(bytes)} of free space in ${path}, which is ${mebibytes(bytes - freeBytes)} more than there is`
  throw new LogError('LOG_DISK_FULL', message, { bytes, freeBytes })
}

async function copyLog(
  from: PartitionLog,
  to: FileLog,
  onCopied: (bytes: number) => void,
  onLoss: ((range: OffsetRange) => Promise<void>) | undefined,
): Promise<void> {
  const { startOffset, endOffset, checkpoint } = from
  for (let offset = startOffset; offset < endOffset; offset = to.endOffset) {
    const batches = await (onLoss ? readOrSkip(from, offset, onLoss) : from.read(offset, readBytes))
    // The first batch can begin before the start offset.
    if (offset === startOffset) await to.reset(batches[0]!.baseOffset)
    await to.write({ batches })
    onCopied(payloadBytes(batches))
  }
  await (startOffset === endOffset ? to.reset(startOffset) : to.setStartOffset(startOffset))
  if (checkpoint !== undefined) await to.write({ checkpoint })
  await to.close()
}

/** The next batches, or empty ones for the offsets that cannot be read. */
async function readOrSkip(
  log: PartitionLog,
  from: Offset,
  onLoss: (range: OffsetRange) => Promise<void>,
): Promise<readonly Batch[]> {
  const attempt = (offset: Offset, bytes: number): Promise<readonly Batch[] | undefined> =>
    log
      .read(offset, bytes)
      .catch((error: unknown) => (isDamage(error) ? undefined : Promise.reject(error as Error)))
  const batches = (await attempt(from, readBytes)) ?? (await attempt(from, 1))
  if (batches !== undefined) return batches
  let [bad, good] = [from, from + 1]
  while (good < log.endOffset && (await attempt(good, 1)) === undefined)
    [bad, good] = [good, Math.min(good + 2 * (good - bad), log.endOffset)]
  while (good - bad > 1) {
    const middle = Math.floor((bad + good) / 2)
    if ((await attempt(middle, 1)) === undefined) bad = middle
    else good = middle
  }
  await onLoss({ from, to: good })
  return fillGap({ from, to: good }, log.epochs)
}
