import { crc32 } from 'node:zlib'
import type { Logger } from '@quorate/base'
import { StoreError } from '../../errors.ts'

/** A file without a name, which is gone once it is closed or its process ends. */
export interface ScratchFile {
  append(bytes: Uint8Array): Promise<void>
  read(position: number, length: number): Promise<Uint8Array>
  close(): Promise<void>
}

/** Where a copy of the events goes that is too large for the heap. */
export interface ScratchPlace {
  open(): Promise<ScratchFile>
  /** For simulations: the bytes that stay in memory, and the events of one read. @default 16 MiB, and a whole page */
  readonly tuning?: { readonly heapBytes: number; readonly pageEvents: number }
}

const defaultHeapBytes = 16_777_216

/** Reads a piece of a {@link Spool}. */
export type ReadPiece = () => Promise<Uint8Array>

/**
 * Keeps pieces of bytes for a while: the first in memory, and the rest in a file. If the file fails, it keeps only their checksums, and
 * reads them from their source again. So a host without room for the file fails only if an erasure has changed a piece meanwhile.
 */
export class Spool implements AsyncDisposable {
  readonly #place: ScratchPlace | undefined
  readonly #logger: Logger
  #file: ScratchFile | undefined
  #failure: StoreError | undefined
  #heapBytes = 0
  #fileBytes = 0

  /** @param place - without it, everything stays in memory */
  constructor(place: ScratchPlace | undefined, logger: Logger) {
    this.#place = place
    this.#logger = logger
  }

  /**
   * One call at a time.
   *
   * @param again - reads the piece from its source. Without it, a failure of the file throws STORE_SCRATCH_FAILED
   * @returns a function that reads the piece, and throws STORE_SCRATCH_FAILED or what `again` throws
   */
  async add(bytes: Uint8Array, again?: ReadPiece): Promise<ReadPiece> {
    const { length } = bytes
    const position = this.#fileBytes
    const place = this.#place
    if (place === undefined || this.#heapBytes + length <= (place.tuning?.heapBytes ?? defaultHeapBytes)) {
      this.#heapBytes += length
      return inMemory(Buffer.from(bytes))
    }
    try {
      if (this.#failure === undefined) await (this.#file ??= await place.open()).append(bytes)
    } catch (cause) {
      if (again === undefined) throw scratchFailed('', cause)
      await this.#giveUpFile(cause)
    }
    this.#fileBytes += length
    return this.#inFile(position, length, crc32(bytes), again)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const file = this.#file
    this.#file = undefined
    await file?.close().catch((err: unknown) => this.#logger.warn({ err }, 'cannot close a temporary file'))
  }

  #inFile(position: number, length: number, checksum: number, again: ReadPiece | undefined): ReadPiece {
    return async () => {
      try {
        const stored = await this.#file?.read(position, length)
        if (stored !== undefined && crc32(stored) === checksum) return stored
        throw new Error('it has changed')
      } catch (cause) {
        if (again === undefined) throw scratchFailed('', cause)
        await this.#giveUpFile(cause)
      }
      const bytes = await again()
      if (crc32(bytes) !== checksum) throw this.#failure!
      return bytes
    }
  }

  /** Closing it frees its space, which a backup on the same disk needs. */
  async #giveUpFile(cause: unknown): Promise<void> {
    if (this.#failure !== undefined) return
    const err = (this.#failure = scratchFailed(
      ' for a copy of the events, so an erasure during the copy fails it',
      cause,
    ))
    this.#logger.warn({ code: err.code, err }, err.message)
    await this[Symbol.asyncDispose]()
  }
}

/** Apart from `add`, whose closures would otherwise all retain their pieces. */
function inMemory(bytes: Uint8Array): ReadPiece {
  return () => Promise.resolve(bytes)
}

function scratchFailed(purpose: string, cause: unknown): StoreError {
  const message = `cannot use a temporary file${purpose}: ${(cause as Error).message}. Make room, or set TMPDIR to another disk`
  return new StoreError('STORE_SCRATCH_FAILED', message, {}, { cause })
}
