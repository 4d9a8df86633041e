import { crc32 } from 'node:zlib'
import { readEntry } from '../../../protocol/history/history-entry.ts'
import { VarintReader } from '../../../schema/bytes/varint.ts'
import { ByteReader } from '../../../schema/bytes/byte-reader.ts'

/** Yields the end of each record or entry in `piece`. */
type EndsIn = (piece: Uint8Array) => Iterable<number>

export function* endsOfRecords(piece: Uint8Array): Generator<number, void, undefined> {
  for (const from = new ByteReader().reset(piece); from.at < piece.length; yield from.at) from.skip()
}

export function* endsOfEntries(piece: Uint8Array): Generator<number, void, undefined> {
  for (const from = new VarintReader(piece); from.left > 0; yield piece.length - from.left) readEntry(from)
}

/**
 * Cuts whole records or entries into segments of about `targetBytes`. Whether a segment ends after one depends on its bytes alone,
 * so a change elsewhere does not move that end, and two bases have the same segments wherever they have the same data.
 */
export async function* cutIntoSegments(
  pieces: AsyncIterable<Uint8Array>,
  endsIn: EndsIn,
  targetBytes: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  let parts: Uint8Array[] = []
  let bytes = 0
  for await (const piece of pieces) {
    let from = 0
    let start = 0
    for (const end of endsIn(piece)) {
      bytes += end - start
      const isEnd = bytes >= targetBytes / 8 && crc32(piece.subarray(start, end)) % targetBytes < end - start
      start = end
      if (!isEnd && bytes < 4 * targetBytes) continue
      yield Buffer.concat([...parts, piece.subarray(from, end)])
      parts = []
      bytes = 0
      from = end
    }
    parts.push(Buffer.from(piece.subarray(from)))
  }
  if (bytes > 0) yield Buffer.concat(parts)
}
