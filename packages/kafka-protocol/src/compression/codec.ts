/** One compression type. The asynchronous methods run on the thread pool. */
export interface Codec {
  /**
   * Checks the framing of a records section, and yields the parts that are decompressed separately.
   *
   * @throws MESSAGE_TOO_LARGE; any other error if the framing is invalid
   */
  split(section: Buffer, maxBytes: number): Iterable<Buffer>
  decompressSync(part: Buffer, maxBytes: number): Buffer
  decompress(part: Buffer, maxBytes: number): Promise<Buffer>
  compressSync(input: Buffer): Buffer
  compress(input: Buffer): Promise<Buffer>
}
