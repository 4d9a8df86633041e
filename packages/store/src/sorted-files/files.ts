import type { Random } from '@quorate/base'
import { crcOf } from '../schema/bytes/crc.ts'

/** The files of one directory. Nothing is durable before `sync` or `replace`, and nothing detects wrong bytes. */
export interface Files {
  /** The names of the files, with their sizes. */
  list(): Promise<ReadonlyMap<string, number>>
  /** Fills `target`. It blocks the event loop. @throws DamagedError if the file is missing, too short or unreadable */
  read(name: string, position: number, target: Uint8Array): void
  /** Creates the file if it is missing. `bytes` must not change until it resolves. */
  write(name: string, position: number, bytes: Uint8Array): Promise<void>
  /** Makes the bytes of a file durable. Its name becomes durable with the next `replace`. */
  sync(name: string): Promise<void>
  /** Atomically creates or replaces a file. @returns when it is durable */
  replace(name: string, bytes: Uint8Array): Promise<void>
  /** The file may be missing. */
  remove(name: string): Promise<void>
  /** Waits for the calls in progress. Every later call fails. */
  close(): Promise<void>
}

/** Fills `target` from one file, like {@link Files.read}. */
export type ReadAt = (position: number, target: Uint8Array) => void

/** Files that can be read after they were removed. */
export interface HoldingFiles extends Files {
  /** Opens a complete file. It stays readable until `release`, also after `remove` and `close`. @throws DamagedError */
  hold(name: string): { readonly read: ReadAt; readonly release: () => void }
}

/** Derived data cannot be trusted, and must be built again from its source. */
export class DamagedError extends Error {
  override readonly name = 'DamagedError'
}

/** Returns ids for new files. They ascend from the last one in use, by random steps, so that they differ even if `random` is constant. */
export function fileIds(random: Random, used: readonly { readonly id: number }[]): () => number {
  let last = Math.max(0, ...used.map(({ id }) => id))
  return () => (last += 1 + Math.floor(random() * 2 ** 24))
}

export const checksumBytes = 4

/**
 * Stores a checksum in the first bytes of a block. `seed` is the sum of the file's random id and the block's position, so that a
 * block from another place, or from an earlier file of the same name, fails it too.
 */
export function seal(bytes: Buffer, start: number, end: number, seed: number): void {
  bytes.writeUInt32LE(crcOf(bytes, start + checksumBytes, end, seed >>> 0), start)
}

/** @throws DamagedError unless {@link seal} wrote these bytes with this seed */
export function verify(bytes: Buffer, start: number, end: number, seed: number, name: string): void {
  if (bytes.readUInt32LE(start) !== crcOf(bytes, start + checksumBytes, end, seed >>> 0))
    throw new DamagedError(`a block of ${name} fails its checksum`)
}
