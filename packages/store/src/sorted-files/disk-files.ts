import { close, closeSync, constants, fdatasync, openSync, readSync, write } from 'node:fs'
import { readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { errorCode } from '@quorate/base'
import { replaceFile, syncDirectory } from '@quorate/base/durable-file'
import { DamagedError, type HoldingFiles } from './files.ts'

/** An open file. One that is written stays open until it is synced, because a new descriptor may not see a failed write-back. */
interface Descriptor {
  readonly fd: number
  isUnsynced: boolean
}

const maxDescriptors = 64

/** The files of the existing directory `path`. Calls that change one file must not overlap. */
export class DiskFiles implements HoldingFiles {
  readonly #path: string
  readonly #open = new Map<string, Descriptor>()
  readonly #running = new Set<Promise<unknown>>()
  #hasNewNames = false
  #isClosed = false

  constructor(path: string) {
    this.#path = path
  }

  list(): Promise<ReadonlyMap<string, number>> {
    // A file may be renamed or deleted meanwhile.
    const sized = (name: string): Promise<(readonly [string, number])[]> =>
      stat(join(this.#path, name)).then(
        ({ size }) => [[name, size] as const],
        (error: unknown) => (errorCode(error) === 'ENOENT' ? [] : Promise.reject(error)),
      )
    return this.#run(async () => new Map((await Promise.all((await readdir(this.#path)).map(sized))).flat()))
  }

  read(name: string, position: number, target: Uint8Array): void {
    this.#assertOpen()
    readFully(
      classifying(() => this.#descriptor(name, constants.O_RDWR).fd),
      name,
      position,
      target,
    )
  }

  hold(name: string): ReturnType<HoldingFiles['hold']> {
    this.#assertOpen()
    const fd = classifying(() => openSync(join(this.#path, name), constants.O_RDONLY))
    // A failed close of a file that was only read loses nothing.
    return { read: readFully.bind(undefined, fd, name), release: () => close(fd, () => undefined) }
  }

  write(name: string, position: number, bytes: Uint8Array): Promise<void> {
    return this.#run(async () => {
      this.#hasNewNames ||= position === 0
      const file = this.#descriptor(name, constants.O_RDWR | (position === 0 ? constants.O_CREAT : 0))
      file.isUnsynced = true
      const writeAt = promisify(write)
      let done = 0
      do done += (await writeAt(file.fd, bytes, done, bytes.length - done, position + done)).bytesWritten
      while (done < bytes.length)
    })
  }

  sync(name: string): Promise<void> {
    return this.#run(async () => {
      const file = this.#open.get(name)
      if (file?.isUnsynced !== true) return
      await promisify(fdatasync)(file.fd)
      file.isUnsynced = false
    })
  }

  replace(name: string, bytes: Uint8Array): Promise<void> {
    return this.#run(async () => {
      const names = this.#hasNewNames ? syncDirectory(this.#path) : undefined
      this.#hasNewNames = false
      this.#release(name)
      await replaceFile(join(this.#path, name), bytes, names)
    })
  }

  remove(name: string): Promise<void> {
    // The last close of a deleted file frees its blocks, which would block the event loop.
    this.#release(name)
    return this.#run(() => rm(join(this.#path, name), { force: true }))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    // Their callers get their errors.
    await Promise.allSettled(this.#running)
    for (const name of this.#open.keys()) this.#release(name)
  }

  #descriptor(name: string, flags: number): Descriptor {
    const known = this.#open.get(name)
    if (known !== undefined) return known
    for (const [oldest, { isUnsynced }] of this.#open)
      if (this.#open.size >= maxDescriptors && !isUnsynced) this.#release(oldest)
    const file = { fd: openSync(join(this.#path, name), flags, 0o600), isUnsynced: false }
    this.#open.set(name, file)
    return file
  }

  #release(name: string): void {
    const file = this.#open.get(name)
    this.#open.delete(name)
    if (file !== undefined) closeSync(file.fd)
  }

  async #run<Result>(action: () => Promise<Result>): Promise<Result> {
    this.#assertOpen()
    const running = action()
    this.#running.add(running)
    try {
      return await running
    } catch (error) {
      throw classified(error)
    } finally {
      this.#running.delete(running)
    }
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new Error(`the files in ${this.#path} are closed`)
  }
}

function readFully(fd: number, name: string, position: number, target: Uint8Array): void {
  try {
    for (let done = 0; done < target.length;) {
      const count = readSync(fd, target, done, target.length - done, position + done)
      if (count === 0) throw new DamagedError(`${name} is too short`)
      done += count
    }
  } catch (error) {
    throw unreadable(error)
  }
}

function classifying(open: () => number): number {
  try {
    return open()
  } catch (error) {
    throw unreadable(error)
  }
}

/** A new copy avoids a bad sector, as it does wrong bytes. */
function unreadable(error: unknown): unknown {
  return errorCode(error) === 'EIO' ? damaged(error) : classified(error)
}

function classified(error: unknown): unknown {
  return errorCode(error) === 'ENOENT' ? damaged(error) : error
}

function damaged(cause: unknown): DamagedError {
  return new DamagedError((cause as Error).message, { cause })
}
