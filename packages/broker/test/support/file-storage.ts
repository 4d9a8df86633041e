import { setTimeout } from 'node:timers/promises'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Batch, nextOffset, silentLogger } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { encodeBatch } from '@quorate/kafka-protocol'
import type { PartitionLog } from '../../src/index.ts'
import { systemDisk } from '../../src/records/storage/files/disk.ts'
import type { FileStorageOptions } from '../../src/records/storage/files/file-storage.ts'
import { defaultTuning, type Tuning } from '../../src/records/storage/files/tuning.ts'

/** Options for the file storage with a clock that the test advances. */
export function storageOptions(
  path: string,
  tuning: Partial<Tuning> = {},
  more: Partial<FileStorageOptions> = {},
) {
  const base = { path, disk: systemDisk, minFreeBytes: 0, logger: silentLogger, random: seededRandom(1) }
  return { ...base, tuning: { ...defaultTuning, ...tuning }, ...more, clock: manualClock() }
}

/** A Kafka batch with one record whose value starts with `<offset>`, padded to `bytes`. */
export function batchAt(
  baseOffset: number,
  { bytes = 20, count = 1, epoch = 0, timestampMs = baseOffset } = {},
): Batch {
  const value = Buffer.alloc(bytes, '.')
  value.write(`<${baseOffset}>`)
  const payload = encodeBatch([{ value, timestamp: timestampMs }], {
    baseOffset,
    leaderEpoch: epoch,
    lastOffsetDelta: count - 1,
  })
  return { baseOffset, count, epoch, timestampMs, attributes: 0, payload }
}

export async function append(log: PartitionLog, count: number, bytes = 20): Promise<Batch[]> {
  const batches = Array.from({ length: count }, (_, index) => batchAt(log.endOffset + index, { bytes }))
  await log.write({ batches })
  return batches
}

export async function readAll(log: PartitionLog): Promise<Batch[]> {
  const batches: Batch[] = []
  for (let offset = log.startOffset; offset < log.endOffset; offset = nextOffset(batches.at(-1)!))
    batches.push(...(await log.read(offset, 1e6)))
  return batches
}

export function filesOf(path: string): string[] {
  const entries = readdirSync(path, { recursive: true, withFileTypes: true })
  return entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .toSorted()
}

export function bytesIn(path: string): number {
  return filesOf(path).reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0)
}

/** Inverts one bit of the first `text` in a file. */
export function flipBit(file: string, text: Buffer | string): void {
  const bytes = readFileSync(file)
  const at = bytes.indexOf(text)
  if (at < 0) throw new Error(`${file} does not hold ${text.toString()}`)
  bytes[at]! ^= 4
  writeFileSync(file, bytes)
}

/** Waits until the witness has caught up with the journal: first for its pause, and then for its write. */
export async function witnessed(): Promise<void> {
  for (let waits = 0; waits < 3; waits++) await setTimeout(2 * defaultTuning.witnessMs)
}
