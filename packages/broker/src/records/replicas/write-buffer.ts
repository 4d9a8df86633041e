/** Counts the bytes that wait for the disk, over all partitions. */
export class WriteBuffer {
  readonly #maxBytes: number
  #bytes = 0
  #drained: PromiseWithResolvers<void> | undefined

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** A drained buffer takes a batch of any size. */
  hasRoomFor(bytes: number): boolean {
    return this.#bytes <= this.#maxBytes / 2 || this.#bytes + bytes <= this.#maxBytes
  }

  /** A promise while the buffer is more than half full. */
  drained(): Promise<void> | undefined {
    return this.#bytes > this.#maxBytes / 2 ? (this.#drained ??= Promise.withResolvers()).promise : undefined
  }

  add(bytes: number): void {
    this.#bytes += bytes
    if (this.#bytes > this.#maxBytes / 2) return
    this.#drained?.resolve()
    this.#drained = undefined
  }
}
