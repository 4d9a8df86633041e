import fs from 'node:fs'
import { lchown, rename, rm, stat as statPath } from 'node:fs/promises'
import { promisify } from 'node:util'
import { errorCode } from '@quorate/base'
import { makeDirectory } from '@quorate/base/durable-file'
import { type DiskRoom, diskRoom, tryLockFile } from '@quorate/log/internal'
import { ifLost, ifMissing, ioError, isExhaustion, notDurable } from './disk-errors.ts'

/** An open file. Positions and sizes are in bytes. */
export interface DiskFile extends AsyncDisposable {
  size(): Promise<number>
  /** Returns fewer bytes only at the end of the file. */
  read(position: number, length: number): Promise<Buffer>
  /** Writes all of `pieces`, or rejects after writing any part of them. */
  write(position: number, pieces: readonly Uint8Array[]): Promise<void>
  truncate(size: number): Promise<void>
  sync(): Promise<void>
  /** Whether the path by which it was opened still leads to it. */
  hasName(): Promise<boolean>
  /** Locks the file until it is closed; `false` if another open file holds the lock. Files that are open to `read` share theirs. */
  tryLock(): boolean
}

/** `empty` creates or truncates the file. `synced` creates it if it is missing, and makes each write durable. */
export type OpenMode = 'empty' | 'existing' | 'read' | 'synced'

/** The file system, as the partition storage uses it. Errors have the codes of `node:fs`. */
export interface Disk {
  open(path: string, mode: OpenMode): Promise<DiskFile>
  list(path: string): Promise<{ readonly name: string; readonly isDirectory: boolean }[]>
  /** The length of a file. It fails where opening the file to read would. */
  size(path: string): Promise<number>
  /** Creates a directory durably, unless it exists. With `syncs: false`, the caller syncs its parent. */
  makeDirectory(path: string, options?: { readonly syncs: boolean }): Promise<unknown>
  syncDirectory(path: string): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** Removes a file or a tree, if it exists. */
  remove(path: string): Promise<void>
  space(path: string): Promise<DiskRoom>
}

const sectorBytes = 4096

/** The whole file, with zeros for its bad sectors; `undefined` if it is missing. */
export async function readFile(disk: Disk, path: string): Promise<Buffer | undefined> {
  await using file = await disk.open(path, 'read').catch(ifLost)
  return file && (await readAround(file, 0, await file.size()))
}

async function readAround(file: DiskFile, position: number, length: number): Promise<Buffer> {
  const bytes = await file.read(position, length).catch(ifLost)
  if (bytes !== undefined || length <= sectorBytes) return bytes ?? Buffer.alloc(length)
  const half = Math.ceil(length / 2 / sectorBytes) * sectorBytes
  return Buffer.concat([
    await readAround(file, position, half),
    await readAround(file, position + half, length - half),
  ])
}

/** Syncs a directory, if it exists. Only a failure to open it may be retried. */
export async function syncNames(disk: Disk, path: string): Promise<void> {
  await disk
    .syncDirectory(path)
    .catch(ifMissing)
    .catch((error: unknown) =>
      Promise.reject(isExhaustion(error) ? (error as Error) : notDurable(path, error)),
    )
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

const { O_CREAT, O_DSYNC, O_RDONLY, O_RDWR, O_TRUNC } = fs.constants
/** On macOS, only a separate sync flushes the cache of the drive. */
const hasSyncedWrites = process.platform === 'linux'
const flags: Readonly<Record<OpenMode, number>> = {
  empty: O_RDWR | O_CREAT | O_TRUNC,
  existing: O_RDWR,
  read: O_RDONLY,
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
const syncAll = promisify(fs.fsync)
const statName = promisify(fs.stat)
const readdir = promisify(fs.readdir)
const mkdir = promisify(fs.mkdir)

async function reading<Result>(path: string, task: (fd: number) => Promise<Result>): Promise<Result> {
  const fd = await open(path, O_RDONLY)
  try {
    return await task(fd)
  } finally {
    await close(fd)
  }
}

function fileOf(fd: number, path: string, mode: OpenMode): DiskFile {
  const syncsWrites = mode === 'synced' && !hasSyncedWrites
  let inode: bigint | undefined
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
    async hasName() {
      const named = await statPath(path, { bigint: true }).catch(ifLost)
      inode ??= (await stat(fd, { bigint: true })).ino
      return named?.ino === inode
    },
    tryLock: () => tryLockFile(fd, { shared: mode === 'read' }),
    [Symbol.asyncDispose]: () => close(fd),
  }
}

/** The file system of this machine. */
export const systemDisk: Disk = {
  open: async (path, mode) => fileOf(await open(path, flags[mode], 0o600), path, mode),
  async list(path) {
    const entries = await readdir(path, { withFileTypes: true })
    return entries.map((entry) => ({ name: entry.name, isDirectory: !entry.isFile() }))
  },
  async size(path) {
    const { size, uid, mode } = await statName(path)
    const isOwn = uid === process.geteuid?.() && (mode & fs.constants.S_IRUSR) !== 0
    return isOwn ? size : reading(path, async () => size)
  },
  makeDirectory: (path, { syncs } = { syncs: true }) =>
    syncs
      ? makeDirectory(path)
      : // It exists, or its parent is missing too.
        mkdir(path, 0o700).catch((error: unknown) =>
          ['EEXIST', 'ENOENT'].includes(errorCode(error)!)
            ? makeDirectory(path)
            : Promise.reject(error as Error),
        ),
  // Windows cannot open a directory.
  syncDirectory: async (path) => (process.platform === 'win32' ? undefined : reading(path, syncAll)),
  rename,
  remove: (path) => rm(path, { recursive: true, force: true }),
  space: diskRoom,
}

/** For root, a disk that gives whatever it creates to the owner of the first of `models` that exists, who could not open it otherwise. */
export async function keepingOwner(disk: Disk, models: readonly string[]): Promise<Disk> {
  if (process.getuid?.() !== 0) return disk
  const statOf = (path: string) =>
    statPath(path)
      .catch(ifMissing)
      .catch((cause: unknown) => Promise.reject(ioError('find the owner of', path, cause)))
  const owner = (await Promise.all(models.map(statOf))).find(Boolean)
  if (owner === undefined || owner.uid === 0) return disk
  const give = (path: string): Promise<void> => lchown(path, owner.uid, owner.gid)
  return {
    ...disk,
    makeDirectory: (path, options) => disk.makeDirectory(path, options).then(() => give(path)),
    async open(path, mode) {
      const file = await disk.open(path, mode)
      try {
        if (mode === 'empty' || mode === 'synced') await give(path)
        return file
      } catch (error) {
        await file[Symbol.asyncDispose]()
        throw error
      }
    },
  }
}
