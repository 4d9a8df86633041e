import { TransportError } from '@quorate/transport'

/** A connection that holds memory. */
export interface BufferingConnection {
  readonly bufferedBytes: number
  /** Closes it and releases its memory. */
  fail(reason: Error): void
}

/**
 * The memory that all connections of a listener buffer. Per-connection limits do not bound thousands of them, so above this
 * shared limit the connection that buffers the most is closed, and light clients keep working.
 */
export class BufferedBytes {
  readonly #maxBytes: number
  readonly #connections = new Set<BufferingConnection>()
  #bytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Whether each connection should keep its queue short, so that the limit is not reached. */
  get isScarce(): boolean {
    return this.#bytes > this.#maxBytes / 8
  }

  /** What one more response may take. By default, that is a whole frame up to half of the limit. */
  get spareBytes(): number {
    return (this.#maxBytes - this.#bytes) / 16
  }

  add(connection: BufferingConnection): void {
    this.#connections.add(connection)
  }

  /** `connection` has ended. It releases its bytes with a last {@link BufferedBytes.change}. */
  delete(connection: BufferingConnection): void {
    this.#connections.delete(connection)
  }

  /** Records a change in a connection's buffered bytes. */
  change(bytes: number): void {
    this.#bytes += bytes
    while (this.#bytes > this.#maxBytes && this.#connections.size > 0) this.#closeLargest()
  }

  #closeLargest(): void {
    let largest: BufferingConnection | undefined
    for (const connection of this.#connections)
      if (largest === undefined || connection.bufferedBytes > largest.bufferedBytes) largest = connection
    if (largest === undefined) return
    this.#connections.delete(largest)
    largest.fail(
      new TransportError(
        'TRANSPORT_OVERLOADED',
        `connections buffer more than ${this.#maxBytes} bytes in total, and this one buffers the most: ${largest.bufferedBytes}`,
      ),
    )
  }
}
