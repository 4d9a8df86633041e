import { z } from 'zod'
import type { Bucket } from '../../features/archive/bucket.ts'
import { port } from './parse-options.ts'

/** The option `archive` of `openStore`. Give every voter the same. */
export interface ArchiveOptions {
  /** From `directoryBucket`, or from `s3Bucket` of `@quorate/archive-s3`. Give each store a folder of its own. */
  readonly bucket: Bucket
  /** The store can be restored to any point of this many days. @default 14 */
  readonly retainDays?: number
  /** 32 random bytes, with which every object is encrypted. A bucket's objects must all have the same key. @default no encryption */
  readonly key?: Uint8Array
  /**
   * Milliseconds between two chunks, from a second to an hour. Each chunk costs two writes to the bucket, and a store that loses every
   * disk loses the writes of up to that time.
   * @default 1_000
   */
  readonly intervalMs?: number
  /** The most milliseconds between two bases of a store that changes. A restore replays up to that much of the log. @default 86_400_000, a day */
  readonly baseIntervalMs?: number
  /** The memory for writes that wait for the bucket. When they exceed it, the archive gets a gap and then a base. @default 32 MiB */
  readonly maxBacklogBytes?: number
}

export const archiveAccess = {
  bucket: port<Bucket>('put', 'get', 'list', 'delete'),
  key: z
    .custom<Uint8Array>((key) => key instanceof Uint8Array && key.length === 32, {
      error: 'must be 32 bytes',
    })
    .transform((key): Uint8Array => Uint8Array.from(key))
    .exactOptional(),
}

export const archiveOptions = z.strictObject({
  ...archiveAccess,
  retainDays: z.number().positive().max(36_500).default(14),
  intervalMs: z.number().min(1_000).max(3_600_000).default(1_000),
  baseIntervalMs: z.number().positive().default(86_400_000),
  maxBacklogBytes: z.int().positive().default(33_554_432),
})
