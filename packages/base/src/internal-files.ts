/**
 * Opens files whose owner may be dropped unclosed. Only Quorate's own packages need this: it is outside the compatibility promise, like
 * `./internal`, which must load without `node:fs`.
 *
 * Node.js ends a process in which an open `FileHandle` is garbage-collected. A `finally` block does not prevent that: it never runs in an
 * abandoned generator, or after an `await` of a promise that never settles. So every handle stays reachable from here until it is closed.
 *
 * @packageDocumentation
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { type FileHandle, open } from 'node:fs/promises'

/** An open file. */
export interface OpenFile extends AsyncDisposable {
  readonly fd: number
  size(): Promise<number>
  /** @returns the number of bytes read, which is 0 at the end of the file */
  read(buffer: Uint8Array, offset: number, length: number, position: number): Promise<number>
  /** Writes all of `bytes`, after those of the previous call. */
  write(bytes: Uint8Array): Promise<void>
  truncate(length: number): Promise<void>
  sync(): Promise<void>
  /** Waits for the running calls. Idempotent. */
  close(): Promise<void>
}

/** Opens a file, which is closed if it is garbage-collected. @throws what the file system throws */
export async function openFile(path: string, flags: string, mode?: number): Promise<OpenFile> {
  const handle = await open(path, flags, mode)
  const close = holdUntilClosed(handle)
  const file = new File(handle, close)
  dropped.register(file, close, file)
  return file
}

/**
 * Opens a file that only `close` or the end of the thread closes. A lock on it thus outlives a dropped owner, whose database or images
 * may still use what the lock protects.
 *
 * @throws what the file system throws
 */
export async function openLockFile(path: string, flags: string): Promise<OpenFile> {
  const handle = await open(path, flags)
  return new File(handle, holdUntilClosed(handle))
}

const dropped = new FinalizationRegistry<() => Promise<void>>((close) => {
  close().catch((error: Error) => process.emitWarning(error))
})

/** Nothing is published on it. Node.js holds its subscribers, whereas a test framework can drop this module and its variables. */
const root = 'quorate.open-files'

/** @returns the function that closes `handle` */
function holdUntilClosed(handle: FileHandle): () => Promise<void> {
  const holder = (): FileHandle => handle
  subscribe(root, holder)
  let closed: Promise<void> | undefined
  return () => (closed ??= handle.close().finally(() => unsubscribe(root, holder)))
}

/** Stands between the owner and the handle, so that it can be collected while the handle is held. */
class File implements OpenFile {
  readonly #handle: FileHandle
  readonly #close: () => Promise<void>

  constructor(handle: FileHandle, close: () => Promise<void>) {
    this.#handle = handle
    this.#close = close
  }

  get fd(): number {
    return this.#handle.fd
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size
  }

  async read(buffer: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    return (await this.#handle.read(buffer, offset, length, position)).bytesRead
  }

  write(bytes: Uint8Array): Promise<void> {
    return this.#handle.writeFile(bytes)
  }

  truncate(length: number): Promise<void> {
    return this.#handle.truncate(length)
  }

  sync(): Promise<void> {
    return this.#handle.sync()
  }

  close(): Promise<void> {
    dropped.unregister(this)
    return this.#close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
