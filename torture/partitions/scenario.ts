import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { backgroundClock } from '@quorate/base/internal'
import { createLogSet } from '@quorate/log'
import { type Disk, systemDisk } from '../../packages/broker/src/records/storage/files/disk.ts'
import type { FileStorageOptions } from '../../packages/broker/src/records/storage/files/file-storage.ts'
import { defaultTuning, type Tuning } from '../../packages/broker/src/records/storage/files/tuning.ts'
import { openLogSetStorage } from '../../packages/broker/src/records/storage/level/log-set-storage.ts'
import { openDirectory } from '../../packages/broker/src/records/storage/open-directory.ts'
import type { PartitionStorage } from '../../packages/broker/src/records/storage/partition-log.ts'
import type { Random } from '../random.ts'
import { spotCheck } from './verify.ts'
import { Slot, stepsBeforeMigration } from './workload.ts'

/** What a campaign needs. */
interface CampaignOptions {
  readonly rounds: number
  readonly random: Random
  /** An empty directory. It is kept after a violation. */
  readonly directory: string
}

/** How often each outcome occurred. A violation is thrown. */
export class Outcomes {
  readonly counts: Record<string, number> = {}

  add(outcome: string, count = 1): void {
    this.counts[outcome] = (this.counts[outcome] ?? 0) + count
  }
}

/** Counts the closes that have abandoned their checkpoint. */
export function countingCloses(options: FileStorageOptions, outcomes: Outcomes): FileStorageOptions {
  const info = (_: object, message: string): void => {
    if (message.includes('closed before its checkpoint')) outcomes.add('abandoned checkpoints')
  }
  return { ...options, logger: { ...options.logger, info } }
}

export type Campaign = (options: CampaignOptions, outcomes: Outcomes) => Promise<void>

/** Sizes and times that are so small that a few dozen changes reach every boundary. */
export function smallTuning(random: Random): Tuning {
  return {
    ...defaultTuning,
    chunkBytes: random.pick([1, 600, 4_000]),
    minSegmentBytes: random.pick([3_000, 8_000]),
    maxSegmentBytes: 32_000,
    maxSideBytes: random.pick([200, 4_000]),
    flushBytes: 2_000,
    maxPendingBytes: random.pick([8_000, 200_000]),
    pendingBytesPerLog: random.pick([0, 4_000]),
    maxReplacementBytes: random.pick([1_000, 50_000]),
    journalStepBytes: 32_768,
    maxJournalFileBytes: random.pick([32_768, 131_072]),
    journalBytesPerLog: random.pick([0, 8_000, 100_000]),
    closeMs: random.pick([0, 0, 10_000]),
    minCatalogBytes: 2_000,
    maxOpenFiles: random.pick([3, 100]),
    maxCachedSideBytes: random.pick([2_000, 1e6]),
    tickMs: random.pick([2, 20]),
    journalWipeMs: random.pick([30, 60_000]),
    cheapTrimMs: 0,
    trimMs: random.pick([0, 60_000]),
  }
}

export function optionsFor(
  path: string,
  tuning: Tuning,
  disk: Disk = systemDisk,
  minFreeBytes = 0,
): FileStorageOptions {
  return {
    path,
    tuning,
    disk,
    minFreeBytes,
    clock: backgroundClock,
    random: Math.random,
    logger: silentLogger,
  }
}

/** Opens a storage as a broker does, but without the caches, which would hide what the files hold. */
export async function openStorage(
  options: FileStorageOptions,
): Promise<AsyncDisposable & { readonly storage: PartitionStorage }> {
  const { storage, lock } = await openDirectory(options, { onRefusal: () => undefined })
  return {
    storage,
    async [Symbol.asyncDispose]() {
      await using _lock = lock
      await storage.close()
    },
  }
}

export function newSlots(random: Random): Slot[] {
  return Array.from(
    { length: random.between(1, 6) },
    (_, index) => new Slot(random.between(1, 1e6) * 8 + index),
  )
}

/** Lets every slot make up to `steps` changes, and reads beside them. It waits for all, and then throws the first error. */
export async function runSlots(
  storage: PartitionStorage,
  slots: readonly Slot[],
  steps: number,
  random: Random,
): Promise<void> {
  const results = await Promise.allSettled(
    slots.map((slot) => {
      const last = slot.steps + steps
      return slot.run(
        storage,
        () => slot.steps >= last,
        (log, contents) => spotCheck(log, contents, random),
      )
    }),
  )
  for (const result of results) if (result.status === 'rejected') throw result.reason
}

export function totalSteps(slots: readonly Slot[]): number {
  return slots.reduce((sum, { steps }) => sum + steps, 0)
}

/** A closed storage of version 1. */
export interface OldStorage {
  readonly path: string
  /** Copies it, and returns slots that continue from it. */
  copyTo(path: string): Slot[]
  slots(): Slot[]
}

export async function oldStorage(directory: string, random: Random): Promise<OldStorage> {
  const path = join(directory, 'version-1')
  const written = Array.from({ length: 6 }, (_, index) => new Slot(random.between(1, 1e6) * 8 + index))
  await createLogSet({ path })
  await using storage = await openLogSetStorage({
    path,
    minFreeBytes: 0,
    measure: () => systemDisk.space(path),
    logger: silentLogger,
  })
  await Promise.all(written.map((slot) => slot.run(storage, () => slot.steps >= stepsBeforeMigration)))
  const slots = (): Slot[] => written.map((slot) => slot.copy())
  return { path, slots, copyTo: (to) => (cpSync(path, to, { recursive: true }), slots()) }
}
