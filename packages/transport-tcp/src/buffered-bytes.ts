import { TransportError } from '@quorate/transport'

/** A connection that holds memory. */
export interface BufferingConnection {
  readonly bufferedBytes: number
  /** Closes it, and gives its memory back. */
  fail(reason: Error): void
}

/**
 * What the connections of one listener hold together. Limits of each connection are no limit for thousands of them: beyond the common
 * one, the connection that holds most is closed, so that whoever sends little is served on.
 */
export class BufferedBytes {
  readonly #maxBytes: number
  readonly #connections = new Set<BufferingConnection>()
  #bytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  add(connection: BufferingConnection): void {
    this.#connections.add(connection)
  }

  /** `connection` has ended: it gives back what it holds with a last {@link BufferedBytes.change}. */
  delete(connection: BufferingConnection): void {
    this.#connections.delete(connection)
  }

  /** Some connection holds so many bytes more, or fewer. */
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
