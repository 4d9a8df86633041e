import { basename, dirname, sep } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import type { Disk, DiskFile, OpenMode } from '../../packages/broker/src/records/storage/files/disk.ts'
import type { Random } from '../random.ts'

const sectorBytes = 512

/** A write of `bytes`, or without them a truncation. */
interface Edit {
  readonly position: number
  readonly bytes?: Buffer
}

class File {
  current: Buffer
  durable: Buffer
  readonly unsynced: Edit[] = []

  constructor(bytes: Buffer = Buffer.alloc(0)) {
    this.current = this.durable = bytes
  }

  edit(edit: Edit): void {
    this.current = edited(this.current, edit)
    this.unsynced.push(edit)
  }

  /** Makes `edits` durable, unless another sync has. */
  sync(edits: readonly Edit[]): void {
    for (const edit of edits) {
      if (this.unsynced[0] !== edit) continue
      this.durable = edited(this.durable, this.unsynced.shift()!)
    }
  }

  /** As Linux does after a failed write-back: reads still find the bytes, and no later sync writes them. The length becomes durable. */
  dropUnsynced(): void {
    for (const { position, bytes } of this.unsynced.splice(0))
      this.durable = edited(this.durable, {
        position: bytes ? Math.max(this.durable.length, position + bytes.length) : position,
      })
  }

  /** Each unsynced sector is there or not, and the file may have grown without its data. */
  afterPowerCut(random: Random): File {
    const percent = random.pick([0, 50, 90, 100])
    let bytes = this.durable
    for (const { position, bytes: written } of this.unsynced) {
      if (written === undefined) {
        if (random.chance(percent)) bytes = edited(bytes, { position })
        continue
      }
      const end = position + written.length
      if (end > bytes.length && random.chance(50))
        bytes = Buffer.concat([bytes, Buffer.alloc(end - bytes.length, random.pick([0, 0xa5]))])
      for (let at = position, next; at < end; at = next) {
        next = Math.min(end, (Math.floor(at / sectorBytes) + 1) * sectorBytes)
        if (random.chance(percent))
          bytes = edited(bytes, { position: at, bytes: written.subarray(at - position, next - position) })
      }
    }
    return new File(bytes)
  }
}

function edited(before: Buffer, { position, bytes }: Edit): Buffer {
  const after = Buffer.alloc(
    bytes === undefined ? position : Math.max(before.length, position + bytes.length),
  )
  before.copy(after)
  bytes?.copy(after, position)
  return after
}

class Directory {
  readonly entries = new Map<string, Directory | File>()
  /** The entries before the first recorded change. */
  initial = new Map<string, Directory | File>()
}

/** An atomic change of one or two directories. */
interface Link {
  readonly edits: readonly (readonly [Directory, name: string, Directory | File | undefined])[]
  isSynced: boolean
}

/**
 * A file system in memory that promises only what POSIX does: data is durable after a sync of its file, and a name after a sync
 * of its directory. Calls take a seeded number of turns, so they overtake each other.
 */
export class SimulatedDisk implements Disk {
  /** Called in the middle of every call that changes something. */
  onChange: () => void = () => undefined
  /** The error code with which the sync of a file fails, if it does. */
  syncFault: (path: string) => string | undefined = () => undefined
  openFiles = 0
  readonly #random: Random
  readonly #root: Directory
  readonly #links: Link[] = []

  constructor(random: Random, root = new Directory()) {
    this.#random = random
    this.#root = root
  }

  /** What a power cut at this moment may leave. */
  afterPowerCut(random: Random): SimulatedDisk {
    const trees = new Map<Directory, Map<string, Directory | File>>()
    const treeOf = (directory: Directory) =>
      trees.getOrInsertComputed(directory, () => new Map(directory.initial))
    const percent = random.pick([0, 80, 100])
    // The unsynced changes of one directory survive in order, but those of different directories independently.
    const stopped = new Set<Directory>()
    for (const { edits, isSynced } of this.#links) {
      const survives =
        isSynced || (edits.every(([directory]) => !stopped.has(directory)) && random.chance(percent))
      for (const [directory, name, node] of edits) {
        if (!survives) stopped.add(directory)
        else if (node === undefined) treeOf(directory).delete(name)
        else treeOf(directory).set(name, node)
      }
    }
    const copy = (directory: Directory): Directory => {
      const result = new Directory()
      for (const [name, node] of treeOf(directory))
        result.entries.set(name, node instanceof File ? node.afterPowerCut(random) : copy(node))
      result.initial = new Map(result.entries)
      return result
    }
    return new SimulatedDisk(random, copy(this.#root))
  }

  /** What the end of the process at this moment leaves, once the kernel has written it all. */
  afterKill(): SimulatedDisk {
    const copy = ({ entries }: Directory): Directory => {
      const result = new Directory()
      for (const [name, node] of entries)
        result.entries.set(name, node instanceof File ? new File(node.current) : copy(node))
      result.initial = new Map(result.entries)
      return result
    }
    return new SimulatedDisk(this.#random, copy(this.#root))
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    await this.#pause()
    const existing = this.#directory(dirname(path)).entries.get(basename(path))
    if (existing instanceof Directory) throw failure('EISDIR', path)
    if (existing === undefined && (mode === 'existing' || mode === 'read')) throw failure('ENOENT', path)
    const file = existing ?? new File()
    if (existing === undefined) this.#link([[this.#directory(dirname(path)), basename(path), file]])
    else if (mode === 'empty') file.edit({ position: 0 })
    this.openFiles++
    const sync = async (): Promise<void> => {
      const edits = [...file.unsynced]
      await this.#pause()
      const code = edits.length > 0 ? this.syncFault(path) : undefined
      if (code === undefined) return file.sync(edits)
      file.dropUnsynced()
      throw failure(code, path)
    }
    const edit = async (change: Edit): Promise<void> => {
      if (mode === 'read') throw failure('EBADF', path)
      await this.#pause()
      file.edit(change)
      this.onChange()
    }
    return {
      size: async () => file.current.length,
      read: (position, length) =>
        this.#pause().then(() => Buffer.from(file.current.subarray(position, position + length))),
      async write(position, pieces) {
        await edit({ position, bytes: Buffer.concat(pieces) })
        if (mode === 'synced') await sync()
      },
      truncate: (position) => edit({ position }),
      sync,
      hasName: async () => this.#find(dirname(path))?.entries.get(basename(path)) === file,
      tryLock: () => true,
      [Symbol.asyncDispose]: async () => void this.openFiles--,
    }
  }

  async size(path: string): Promise<number> {
    await using file = await this.open(path, 'read')
    return await file.size()
  }

  async list(path: string): ReturnType<Disk['list']> {
    return Array.from(this.#directory(path).entries, ([name, node]) => ({
      name,
      isDirectory: node instanceof Directory,
    }))
  }

  async makeDirectory(path: string, { syncs } = { syncs: true }): Promise<void> {
    if (path === sep) return
    await this.makeDirectory(dirname(path))
    const parent = this.#directory(dirname(path))
    if (parent.entries.has(basename(path))) return
    this.#link([[parent, basename(path), new Directory()]])
    await (syncs ? this.syncDirectory(dirname(path)) : this.#pause())
  }

  async syncDirectory(path: string): Promise<void> {
    const directory = this.#directory(path)
    const links = this.#links.filter(({ edits }) => edits.some(([changed]) => changed === directory))
    await this.#pause()
    for (const link of links) link.isSynced = true
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#pause()
    const [source, target] = [this.#directory(dirname(from)), this.#directory(dirname(to))]
    const node = source.entries.get(basename(from))
    if (node === undefined) throw failure('ENOENT', from)
    if (target.entries.get(basename(to)) instanceof Directory) throw failure('ENOTEMPTY', to)
    this.#link([
      [source, basename(from), undefined],
      [target, basename(to), node],
    ])
  }

  async remove(path: string): Promise<void> {
    await this.#pause()
    const parent = this.#find(dirname(path))
    const node = parent?.entries.get(basename(path))
    if (node instanceof Directory)
      for (const name of node.entries.keys()) await this.remove(`${path}${sep}${name}`)
    if (node !== undefined) this.#link([[parent!, basename(path), undefined]])
  }

  async space(): ReturnType<Disk['space']> {
    return { freeBytes: 2 ** 40 }
  }

  #link(edits: Link['edits']): void {
    for (const [{ entries }, name, node] of edits) {
      if (node === undefined) entries.delete(name)
      else entries.set(name, node)
    }
    this.#links.push({ edits, isSynced: false })
    this.onChange()
  }

  #find(path: string): Directory | undefined {
    const node = path === sep ? this.#root : this.#find(dirname(path))?.entries.get(basename(path))
    return node instanceof Directory ? node : undefined
  }

  #directory(path: string): Directory {
    const directory = this.#find(path)
    if (directory === undefined) throw failure('ENOENT', path)
    return directory
  }

  async #pause(): Promise<void> {
    for (let turns = this.#random.pick([1, 1, 1, 2, 9]); turns > 0; turns--) await setImmediate()
  }
}

function failure(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code })
}
