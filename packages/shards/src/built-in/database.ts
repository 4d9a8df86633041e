import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import type { Finding, LogError } from '@quorate/log'
import { diskSpaceOf, openAuditedLevel } from '@quorate/log/internal'
import type { ClassicLevel } from 'classic-level'
import { ShardError } from '../errors.ts'
import type { Host } from '../server/extension.ts'
import type { Bounds, Effect, Row } from './format.ts'

/** Keys are in the order of their UTF-8 bytes. It verifies nothing. */
export interface Database {
  get(key: string): Uint8Array | undefined
  /** It sees the database as it is now. An empty page is its end, and only that shows that no row was skipped. */
  iterator(range: Bounds & { readonly reverse: boolean; readonly limit: number }): {
    nextv(maxRows: number): Promise<Row[]>
    close(): Promise<void>
  }
  /** Atomic and durable. The caller must not overlap two writes, or begin one after a failed one. */
  write(effects: readonly (readonly Effect[])[]): Promise<void>
  /** Frees the space of deleted rows. */
  compact(range: Bounds): Promise<void>
  freeBytes(): Promise<number>
  close(): Promise<void>
}

/** A compaction needs room for a few dozen files, which must fit the reserve. */
const tuning = { writeBufferSize: 8 * 1_048_576, maxFileSize: 4 * 1_048_576, cacheSize: 32 * 1_048_576 }
/** A page ends with the row that exceeds it. */
const pageBytes = 262_144
/** `getSync` of classic-level 3.0.0 cuts a string key short if a character of several bytes crosses the end of its buffer. */
const keyAsBytes = { keyEncoding: 'buffer' } as const

/** @throws SHARD_STORAGE_MISMATCH, SHARD_STORAGE_FAILED */
export async function openDatabase(root: string, { hasLabel, clock, report, fail }: Host): Promise<Database> {
  const path = join(root, 'tables')
  // The database is created before the label. Without this check, every replica would count as lost.
  if (hasLabel && !existsSync(join(path, 'high-water')) && !existsSync(join(path, 'leveldb')))
    throw new ShardError(
      'SHARD_STORAGE_MISMATCH',
      `${root} has a label but no tables, so it belongs to another storage or has lost them; use an empty directory`,
    )
  const onFailure = (cause: LogError, isFinal: boolean): void =>
    (isFinal ? fail : report)(new ShardError('SHARD_STORAGE_FAILED', cause.message, { cause }))
  const { level, write, release } = await openAuditedLevel(path, { tuning, clock, onFailure }).catch(
    (error: unknown) => Promise.reject(openError(root, error)),
  )
  // On Node.js, `level` is `classic-level`.
  const classic = level as unknown as ClassicLevel<string, Buffer>
  const space = diskSpaceOf(path)
  return {
    get: (key) => level.getSync<Buffer, Buffer>(Buffer.from(key), keyAsBytes),
    iterator: (range) =>
      classic.iterator({ ...range, limit: nativeLimit(range.limit), highWaterMarkBytes: pageBytes }),
    write(lists) {
      const batch = level.batch()
      for (const effects of lists)
        for (const [key, value] of effects) {
          if (value === undefined) batch.del(key)
          else batch.put(key, value as Buffer)
        }
      return write(batch)
    },
    compact: ({ gte, lt }) => classic.compactRange(gte, lt),
    freeBytes: () => space.freeBytes(),
    close: release,
  }
}

/**
 * LevelDB skips a file that it cannot read, and classic-level asks for that error only when its native iterator ends. abstract-level
 * would stop at the limit just before that. The native iterator reads only the low 32 bits, so it alone reaches this one. The manifest
 * pins the version of classic-level for that.
 */
function nativeLimit(limit: number): number {
  return limit < 2 ** 31 ? 2 ** 32 + limit : Infinity
}

export function damaged(what: string, options?: ErrorOptions): ShardError {
  const remedy = "if the shards have other replicas, empty this server's path, and start it again"
  return new ShardError('SHARD_STORAGE_FAILED', `${what}; ${remedy}`, options)
}

/** The log's messages name its own options. */
function openError(root: string, cause: unknown): ShardError {
  if (errorCode(cause) === 'LOG_EXISTS')
    return new ShardError('SHARD_STORAGE_MISMATCH', `${root} holds another storage`, { cause })
  if (errorCode(cause) !== 'LOG_DAMAGED')
    return new ShardError('SHARD_STORAGE_FAILED', errorMessage(cause), { cause })
  const [{ file, detail }] = (cause as LogError).details['findings'] as [Finding]
  return damaged(`the tables in ${root} are damaged: ${file === undefined ? '' : `${file}: `}${detail}`, {
    cause,
  })
}
