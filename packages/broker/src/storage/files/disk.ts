import fs from 'node:fs'
import { readdir, rename, rm, statfs } from 'node:fs/promises'
import { promisify } from 'node:util'
import { errorCode } from '@quorate/base'
import { makeDirectory, syncDirectory } from '@quorate/base/durable-file'
import { tryLock } from 'fs-native-extensions'

/** An open file. Positions and sizes are in bytes. */
export interface DiskFile extends AsyncDisposable {
  size(): Promise<number>
  /** Returns fewer bytes only at the end of the file. */
  read(position: number, length: number): Promise<Buffer>
  /** Writes all of `pieces`, or rejects after writing any part of them. */
  write(position: number, pieces: readonly Uint8Array[]): Promise<void>
  truncate(size: number): Promise<void>
  sync(): Promise<void>
  /** Locks the file until it is closed; `false` if another open file holds the lock. */
  tryLock(): boolean
}

/** `empty` creates or truncates the file. `synced` creates it if it is missing, and makes each write durable. */
export type OpenMode = 'empty' | 'existing' | 'synced'

/** The file system, as the partition storage uses it. Errors have the codes of `node:fs`. */
export interface Disk {
  open(path: string, mode: OpenMode): Promise<DiskFile>
  list(path: string): Promise<{ readonly name: string; readonly isDirectory: boolean }[]>
  /** Creates a directory durably, unless it exists. */
  makeDirectory(path: string): Promise<unknown>
  syncDirectory(path: string): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** Removes a file or a tree, if it exists. */
  remove(path: string): Promise<void>
  space(path: string): Promise<{ readonly freeBytes: number; readonly totalBytes?: number }>
}

/** Whether an operation failed for lack of space or of file descriptors, and may succeed later. */
export function isShortage(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT', 'EFBIG', 'EMFILE', 'ENFILE'].includes(errorCode(error) ?? '')
}

/** For `catch`: a missing file gives `undefined`. */
export function ifMissing(error: unknown): undefined {
  if (errorCode(error) !== 'ENOENT') throw error
}

/** The whole file; `undefined` if it is missing. */
export async function readFile(disk: Disk, path: string): Promise<Buffer | undefined> {
  await using file = await disk.open(path, 'existing').catch(ifMissing)
  return await file?.read(0, await file.size())
}

/** Creates or overwrites a file and syncs it, but not its directory. */
export async function writeFile(disk: Disk, path: string, pieces: readonly Uint8Array[]): Promise<void> {
  await using file = await disk.open(path, 'empty')
  await file.write(0, pieces)
  await file.sync()
}

export function byteLengthOf(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((bytes, { length }) => bytes + length, 0)
}

const { O_CREAT, O_DSYNC, O_RDWR, O_TRUNC } = fs.constants
/** On macOS, only a separate sync flushes the cache of the drive. */
const hasSyncedWrites = process.platform === 'linux'
const flags: Readonly<Record<OpenMode, number>> = {
  empty: O_RDWR | O_CREAT | O_TRUNC,
  existing: O_RDWR,
  synced: O_RDWR | O_CREAT | (hasSyncedWrites ? O_DSYNC : 0),
}

// A call on a descriptor costs less than one on a `FileHandle`.
const open = promisify(fs.open)
const close = promisify(fs.close)
const stat = promisify(fs.fstat)
const read = promisify(fs.read)
const write = promisify(fs.writev)
const truncate = promisify(fs.ftruncate)
const sync = promisify(fs.fdatasync)

function fileOf(fd: number, syncsWrites: boolean): DiskFile {
  return {
    size: async () => (await stat(fd)).size,
    async read(position, length) {
      const buffer = Buffer.allocUnsafeSlow(length)
      for (let at = 0; at < length;) {
        const { bytesRead } = await read(fd, buffer, at, length - at, position + at)
        if (bytesRead === 0) return buffer.subarray(0, at)
        at += bytesRead
      }
      return buffer
    },
    async write(position, pieces) {
      const { bytesWritten } = await write(fd, pieces as Uint8Array[], position)
      // Only the next attempt reports why a write was short.
      if (bytesWritten < byteLengthOf(pieces))
        await this.write(position + bytesWritten, [Buffer.concat(pieces).subarray(bytesWritten)])
      else if (syncsWrites) await sync(fd)
    },
    truncate: (size) => truncate(fd, size),
    sync: () => sync(fd),
    tryLock: () => tryLock(fd),
    [Symbol.asyncDispose]: () => close(fd),
  }
}

/** The file system of this machine. */
export const systemDisk: Disk = {
  open: async (path, mode) =>
    fileOf(await open(path, flags[mode], 0o600), mode === 'synced' && !hasSyncedWrites),
  async list(path) {
    const entries = await readdir(path, { withFileTypes: true })
    return entries.map((entry) => ({ name: entry.name, isDirectory: !entry.isFile() }))
  },
  makeDirectory,
  syncDirectory,
  rename,
  remove: (path) => rm(path, { recursive: true, force: true }),
  async space(path) {
    const { bavail, blocks, bsize } = await statfs(path)
    return { freeBytes: bavail * bsize, totalBytes: blocks * bsize }
  },
}
