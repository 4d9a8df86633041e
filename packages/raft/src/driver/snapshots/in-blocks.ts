import { raceSignal } from '@quorate/base/internal'
import type { PieceReader } from './piece-reader.ts'

/**
 * Joins `pieces` into blocks of at least `minBytes()`, except the last, for fewer and larger writes.
 *
 * @throws what the reader throws; the signal's reason, without waiting for a piece that may never come
 */
export async function* inBlocks(
  pieces: PieceReader,
  minBytes: () => number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  for (;;) {
    signal.throwIfAborted()
    const block = await raceSignal(nextBlock(pieces, minBytes), signal)
    if (block.byteLength === 0) return
    yield block
  }
}

async function nextBlock(pieces: PieceReader, minBytes: () => number): Promise<Uint8Array> {
  const block: Uint8Array[] = []
  for (let bytes = 0; bytes < minBytes();) {
    const piece = await pieces.next()
    if (piece === undefined) break
    block.push(piece)
    bytes += piece.byteLength
  }
  return Buffer.concat(block)
}
