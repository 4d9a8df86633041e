import { StoreError } from '../../errors.ts'

const lengthBytes = 4
/** Pieces are of 64 KiB, and a record more. */
const maxPieceBytes = 256 * 2 ** 20

/**
 * The records in a snapshot, in pieces, as `Engine.recordsOf` reads them. The headers of the replica and the state are skipped.
 *
 * @throws STORE_SNAPSHOT_INVALID: its end is missing
 */
export async function* recordsInSnapshot(
  contents: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  let heads = 2
  for await (const piece of piecesOf(contents)) {
    // An empty one ends it.
    if (piece.length === 0) return
    if (heads > 0) heads -= 1
    else yield piece
  }
  throw new StoreError('STORE_SNAPSHOT_INVALID', 'not a snapshot of a store: its end is missing')
}

/** Splits the contents into length-prefixed pieces, regardless of chunk boundaries. */
async function* piecesOf(contents: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  let left = Buffer.alloc(0)
  for await (const bytes of contents) {
    left = Buffer.concat([left, bytes])
    while (left.length >= lengthBytes) {
      const end = lengthBytes + left.readUInt32BE()
      if (end > maxPieceBytes)
        throw new StoreError('STORE_SNAPSHOT_INVALID', 'not a snapshot of a store: a piece is too large')
      if (end > left.length) break
      yield left.subarray(lengthBytes, end)
      left = left.subarray(end)
    }
  }
}
