import type { Files, HoldingFiles, ReadAt } from '../sorted-files/files.ts'

/** Options of {@link HeldFiles}. */
export interface HeldFilesOptions {
  readonly freeBytes: (() => Promise<number>) | undefined
  /** Writes fail rather than leave less free space, so that a merge cannot take the room of the log. */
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

/** An image may be kept for any time, and has no `close`, so only the garbage collector knows when a file is no longer read. */
const unreachable = new FinalizationRegistry<() => void>((release) => release())

/** The files of a directory of tables. Each stays open, and so readable after its deletion, for as long as an image uses it. */
export class HeldFiles {
  readonly #files: HoldingFiles
  readonly #options: HeldFilesOptions
  readonly #named = new Map<string, Held>()
  /** The bytes of open files that have no name. */
  #removedBytes = 0
  /** What may be written before the disk is measured again. */
  #roomBytes = 0
  #isClosed = false

  constructor(files: HoldingFiles, options: HeldFilesOptions) {
    this.#files = files
    this.#options = options
  }

  list(): Promise<ReadonlyMap<string, number>> {
    return this.#files.list()
  }

  /** The files whose names start with `prefix`. Those of a scratch stack are never durable, and it has no manifest. */
  under(prefix: string, isScratch: boolean): Files {
    const files = this.#files
    return {
      list: async () =>
        new Map(
          [...(await files.list())].flatMap(([name, bytes]) =>
            name.startsWith(prefix) ? [[name.slice(prefix.length), bytes] as const] : [],
          ),
        ),
      read: (name, position, target) => files.read(prefix + name, position, target),
      write: (name, position, bytes) => this.#write(prefix + name, position, bytes),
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
    unreachable.register(read, this.#release.bind(this, held))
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

  async #write(name: string, position: number, bytes: Uint8Array): Promise<void> {
    const { freeBytes, reservedBytes } = this.#options
    if (freeBytes !== undefined && (position === 0 || this.#roomBytes < bytes.length)) {
      // Unknown is not full. `DiskGuard` reports a disk that cannot be measured.
      const free = await freeBytes().catch(() => Infinity)
      this.#roomBytes = Math.min(free - reservedBytes, reservedBytes / 4)
      if (free - bytes.length < reservedBytes)
        throw Object.assign(new Error(`the disk has only ${free} bytes free`), { code: 'ENOSPC' })
    }
    this.#roomBytes -= bytes.length
    await this.#files.write(name, position, bytes)
  }

  #release(held: Held): void {
    held.release()
    if (held.isRemoved) this.#count(-held.bytes)
    else if (this.#named.get(held.name) === held) this.#named.delete(held.name)
  }

  #count(bytes: number): void {
    this.#removedBytes += bytes
    if (!this.#isClosed) this.#options.onHeld?.(this.#removedBytes)
  }
}
