import type { Files, HoldingFiles, ReadAt } from '../sorted-files/files.ts'

/** Options of {@link HeldFiles}. */
export interface HeldFilesOptions {
  readonly freeBytes: (() => Promise<number>) | undefined
  /** Writes fail rather than leave less free space, so that they cannot take the room of the log. */
  readonly reservedBytes: number
  readonly onHeld: ((bytes: number) => void) | undefined
}

/** An open file. */
interface Held {
  readonly name: string
  readonly bytes: number
  readonly release: () => void
  isRemoved: boolean
}

/** A merge can wait, so it leaves this many times `reservedBytes`. The rest is for the commits, which a node needs to go on. */
const mergeReserve = 1.5

/** The files of a directory of tables. Each stays open, and so readable after its deletion, for as long as an image uses it. */
export class HeldFiles {
  /**
   * An image may be kept for any time, and has no `close`, so only the garbage collector knows when a file is no longer read. The
   * owner is weak because the user's metrics may lead from it back to an image, which would then never be collected.
   */
  static readonly #unreachable = new FinalizationRegistry<readonly [Held, WeakRef<HeldFiles>]>(
    ([held, weak]) => {
      const owner = weak.deref()
      held.release()
      if (owner !== undefined) owner.#released(held)
    },
  )
  readonly #files: HoldingFiles
  readonly #options: HeldFilesOptions
  readonly #named = new Map<string, Held>()
  /** The bytes of open files that have no name. */
  #removedBytes = 0
  /** The free space at the last measurement, and what was written since. */
  #freeBytes = 0
  #writtenBytes = 0
  #isClosed = false

  constructor(files: HoldingFiles, options: HeldFilesOptions) {
    this.#files = files
    this.#options = options
  }

  list(): Promise<ReadonlyMap<string, number>> {
    return this.#files.list()
  }

  /** The files whose names start with `prefix`. Those of a scratch stack are never durable, and it has no manifest. */
  under(prefix: string, isScratch: boolean, isForMerges = false): Files {
    const files = this.#files
    const reservedBytes = (isForMerges ? mergeReserve : 1) * this.#options.reservedBytes
    return {
      list: async () =>
        new Map(
          [...(await files.list())].flatMap(([name, bytes]) =>
            name.startsWith(prefix) ? [[name.slice(prefix.length), bytes] as const] : [],
          ),
        ),
      read: (name, position, target) => files.read(prefix + name, position, target),
      write: (name, position, bytes) => this.#write(prefix + name, position, bytes, reservedBytes),
      sync: async (name) => (isScratch ? undefined : files.sync(prefix + name)),
      replace: async (name, bytes) => {
        if (!isScratch) return files.replace(prefix + name, bytes)
        for (const other of this.#named.keys()) if (other.startsWith(prefix)) await this.remove(other)
      },
      remove: (name) => this.remove(prefix + name),
      close: () => Promise.resolve(),
    }
  }

  /** Opens a file until the result is unreachable. @throws DamagedError */
  hold(name: string, bytes: number): ReadAt {
    const { read, release } = this.#files.hold(name)
    const held = { name, bytes, release, isRemoved: false }
    this.#named.set(name, held)
    HeldFiles.#unreachable.register(read, [held, new WeakRef(this)])
    return read
  }

  async remove(name: string): Promise<void> {
    await this.#files.remove(name)
    const held = this.#named.get(name)
    if (held === undefined) return
    this.#named.delete(name)
    held.isRemoved = true
    this.#count(held.bytes)
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#files.close()
  }

  async #write(name: string, position: number, bytes: Uint8Array, reservedBytes: number): Promise<void> {
    const { freeBytes } = this.#options
    const roomBytes = Math.min(this.#freeBytes - reservedBytes, reservedBytes / 4) - this.#writtenBytes
    if (freeBytes !== undefined && (position === 0 || roomBytes < bytes.length)) {
      // Unknown is not full. `DiskGuard` reports a disk that cannot be measured.
      const free = (this.#freeBytes = await freeBytes().catch(() => Infinity))
      this.#writtenBytes = 0
      if (free - bytes.length < reservedBytes)
        throw Object.assign(new Error(`the disk has only ${free} bytes free`), { code: 'ENOSPC' })
    }
    this.#writtenBytes += bytes.length
    await this.#files.write(name, position, bytes)
  }

  #released(held: Held): void {
    if (held.isRemoved) this.#count(-held.bytes)
    else if (this.#named.get(held.name) === held) this.#named.delete(held.name)
  }

  #count(bytes: number): void {
    this.#removedBytes += bytes
    if (!this.#isClosed) this.#options.onHeld?.(this.#removedBytes)
  }
}
