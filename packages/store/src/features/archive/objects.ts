import { type Clock, errorCode, sleep } from '@quorate/base'
import { errorMessage, raceSignal } from '@quorate/base/internal'
import type { z } from 'zod'
import { StoreError } from '../../errors.ts'
import { type Bucket, scannedNames } from './bucket.ts'
import {
  type Chunk,
  decodeChunk,
  type Head,
  headSchema,
  type Manifest,
  manifestSchema,
} from './format/documents.ts'
import {
  type Compress,
  compressInBackground,
  damaged,
  digestOf,
  parsed,
  seal,
  unseal,
} from './format/envelope.ts'
import {
  type BaseName,
  folderOf,
  isObjectName,
  parseBaseName,
  parseSegmentName,
  singleName,
} from './format/names.ts'

/** Dependencies of {@link ArchiveObjects}. */
export interface ArchiveObjectsOptions {
  readonly bucket: Bucket
  readonly key?: Uint8Array | undefined
  readonly clock: Clock
  readonly signal: AbortSignal | undefined
  readonly compress?: Compress | undefined
  /** Returns the policy of one request, which resolves when that is to be sent again, or throws. @default no retries */
  readonly retries?: () => (failure: StoreError) => Promise<void>
}

/** Milliseconds after which a request fails, so that a bucket without timeouts of its own cannot stall the archive in silence. */
const requestTimeoutMs = 120_000
/** A listing takes this many names under one timeout, and then lets other work run. */
const pageNames = 250

/**
 * Reads and writes the objects of an archive. Every method throws STORE_ARCHIVE_UNAVAILABLE or the signal's reason. A read also
 * throws STORE_ARCHIVE_DAMAGED, for a missing object too, and STORE_ARCHIVE_UNREADABLE.
 */
export class ArchiveObjects {
  readonly #options: ArchiveObjectsOptions

  constructor(options: ArchiveObjectsOptions) {
    this.#options = options
  }

  async put(name: string, contents: Uint8Array): Promise<void> {
    const { bucket, key, compress = compressInBackground } = this.#options
    const bytes = seal(name, await compress(contents), key)
    await this.#request(`write ${name}`, (signal) => bucket.put(name, bytes, { signal }))
  }

  putJson(name: string, document: object): Promise<void> {
    return this.put(name, Buffer.from(JSON.stringify(document)))
  }

  delete(name: string): Promise<void> {
    return this.#request(`delete ${name}`, (signal) => this.#options.bucket.delete(name, { signal }))
  }

  /** Leaves out the names that no archive has. */
  async *list(folder: string, after: string = ''): AsyncGenerator<string, void, undefined> {
    const { bucket, clock, signal } = this.#options
    const ended = new AbortController()
    let idle: AsyncIterator<string> | undefined
    let last = after
    const nextPage = async (request: AbortSignal): Promise<{ names: string[]; isLast: boolean }> => {
      // A failed attempt keeps its iterator, so that a retry begins a new listing after the last page.
      const listing =
        idle ?? bucket.list(folder, { after: last, signal: ended.signal })[Symbol.asyncIterator]()
      idle = undefined
      const names: string[] = []
      for (let count = 0; count < pageNames; count++) {
        const { done, value } = await listing.next()
        request.throwIfAborted()
        if (done === true) return { names, isLast: true }
        if (!isObjectName(value)) continue
        if (!(value > (names.at(-1) ?? last))) throw new Error('the names are not in ascending order')
        names.push(value)
      }
      idle = listing
      return { names, isLast: false }
    }
    try {
      for (;;) {
        const { names, isLast } = await this.#request(`list ${folder}`, nextPage)
        last = names.at(-1) ?? last
        yield* names
        if (isLast) return
        await sleep(clock, 0, signal)
      }
    } finally {
      ended.abort()
    }
  }

  /** The names that any listing of `folder` passes over, however few it returns. */
  scannedNames(folder: string): number {
    return scannedNames.get(Reflect.get(this.#options.bucket, 'list'))?.get(folder) ?? 0
  }

  /** The bases of a lineage or of all, oldest first. */
  async bases(lineage?: string): Promise<BaseName[]> {
    const bases: BaseName[] = []
    for await (const name of this.list(lineage === undefined ? 'bases/' : folderOf('bases', lineage))) {
      const base = parseBaseName(name)
      if (base !== undefined) bases.push(base)
    }
    return bases.toSorted((one, other) => one.offset - other.offset || one.takenAtMs - other.takenAtMs)
  }

  /** @returns undefined if there is none */
  head(lineage: string): Promise<Head | undefined> {
    return this.findJson(singleName('heads', lineage), headSchema)
  }

  async manifest(name: string): Promise<Manifest> {
    return present(name, await this.findJson(name, manifestSchema))
  }

  /** @returns the chunk, and the size of its contents */
  async chunk(name: string): Promise<Chunk & { readonly bytes: number }> {
    const contents = present(name, await this.#find(name))
    return { ...parsed(name, () => decodeChunk(contents)), bytes: contents.length }
  }

  async segment(name: string): Promise<Uint8Array> {
    const contents = present(name, await this.#find(name))
    if (this.digestOf(contents) !== parseSegmentName(name)?.digest)
      throw damaged(name, 'has other contents than its name says')
    return contents
  }

  digestOf(contents: Uint8Array): string {
    return digestOf(contents, this.#options.key)
  }

  /** @returns undefined if there is no such object */
  async findJson<Document>(name: string, schema: z.ZodType<Document>): Promise<Document | undefined> {
    const contents = await this.#find(name)
    return contents && parsed(name, () => schema.parse(JSON.parse(Buffer.from(contents).toString())))
  }

  async #find(name: string): Promise<Uint8Array | undefined> {
    const { bucket, key } = this.#options
    const bytes = await this.#request(`read ${name}`, (signal) => bucket.get(name, { signal }))
    return bytes && unseal(name, bytes, key)
  }

  async #request<Result>(what: string, send: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    for (let retry; ;) {
      try {
        return await this.#attempt(what, send)
      } catch (error) {
        this.#options.signal?.throwIfAborted()
        retry ??= this.#options.retries?.()
        if (retry === undefined) throw error
        await retry(error as StoreError)
      }
    }
  }

  async #attempt<Result>(what: string, send: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const { clock, signal } = this.#options
    signal?.throwIfAborted()
    const ended = new AbortController()
    const abort = (): void => ended.abort(signal?.reason)
    const cancel = clock.setTimer(requestTimeoutMs, () =>
      ended.abort(new Error(`no response within ${requestTimeoutMs} ms`)),
    )
    signal?.addEventListener('abort', abort)
    try {
      return await raceSignal(send(ended.signal), ended.signal)
    } catch (cause) {
      signal?.throwIfAborted()
      const message = `cannot ${what} in the bucket: ${errorMessage(cause)}`
      throw new StoreError('STORE_ARCHIVE_UNAVAILABLE', message, {}, { cause })
    } finally {
      cancel()
      signal?.removeEventListener('abort', abort)
    }
  }
}

/** For `catch`: passes damage to `onDamage` and returns undefined, and throws any other error again. */
export function ifDamaged(onDamage: (error: StoreError) => void): (error: unknown) => undefined {
  return (error) => {
    if (errorCode(error) !== 'STORE_ARCHIVE_DAMAGED') throw error
    onDamage(error as StoreError)
    return undefined
  }
}

/** Like {@link ifDamaged}, but also for an object with another key or of a later release. */
export function ifUnusable(onError: (error: StoreError) => void): (error: unknown) => undefined {
  return (error) => {
    if (errorCode(error) !== 'STORE_ARCHIVE_UNREADABLE') return ifDamaged(onError)(error)
    onError(error as StoreError)
    return undefined
  }
}

function present<Value>(name: string, value: Value | undefined): Value {
  if (value === undefined) throw damaged(name, 'is missing')
  return value
}
