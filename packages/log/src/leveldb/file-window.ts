import type { OpenFile } from '@quorate/base/internal-files'

export const windowBytes = 1024 * 1024

/** The bytes of a file. */
export interface ByteSource {
  readonly length: number
  /** The result is valid until the next call. The range must be within `length`. */
  read(offset: number, length: number): Promise<Buffer>
}

/** Reads a file through one reused buffer. Allocating a buffer for a whole table costs more than verifying it. */
export class FileWindow implements ByteSource {
  readonly length: number
  readonly #file: OpenFile
  #buffer = Buffer.alloc(0)
  #start = 0
  #end = 0

  constructor(file: OpenFile, length: number) {
    this.#file = file
    this.length = length
  }

  /** @throws RangeError if the file has become shorter, or what the file system throws */
  async read(offset: number, length: number): Promise<Buffer> {
    if (offset < this.#start || offset + length > this.#end) {
      const wanted = Math.min(Math.max(length, windowBytes), this.length - offset)
      if (wanted > this.#buffer.length) this.#buffer = Buffer.allocUnsafe(wanted)
      this.#start = this.#end = offset
      while (this.#end < offset + wanted) {
        const filled = this.#end - offset
        const bytesRead = await this.#file.read(this.#buffer, filled, wanted - filled, this.#end)
        if (bytesRead === 0) throw new RangeError('the file ends early')
        this.#end += bytesRead
      }
    }
    return this.#buffer.subarray(offset - this.#start, offset - this.#start + length)
  }
}
