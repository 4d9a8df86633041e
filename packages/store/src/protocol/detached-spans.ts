/*
 * Nodes that save a snapshot of the same entry write the same bytes, except for the spans and the length of the head that they end. A
 * shared log may mix the pieces of such nodes, as etcd does, so it stores the spans apart, within a single piece.
 */

const lengthBytes = 4

/** The `Follower` port passes only bytes, and a backend cannot parse those of an unknown follower. */
const starts = new WeakMap<Uint8Array, number>()

/** Records that the spans of `head` begin at `start`. */
export function markSpans(head: Uint8Array, start: number): Uint8Array {
  starts.set(head, start)
  return head
}

/** Splits the first piece of a snapshot into what a node without spans writes, and the spans if it has any. */
export function detachSpans(head: Uint8Array): { readonly head: Uint8Array; readonly spans?: Uint8Array } {
  const start = starts.get(head)
  if (start === undefined) return { head }
  return { head: withLength(head.subarray(0, start), start), spans: head.subarray(start) }
}

/** Reverses {@link detachSpans}. The head may have several pieces, and must end with one. */
export async function* attachSpans(
  pieces: AsyncIterable<Uint8Array>,
  spans: Uint8Array,
): AsyncGenerator<Uint8Array, void, undefined> {
  let left: number | undefined
  for await (const piece of pieces) {
    if (left === undefined) {
      left = lengthBytes + Buffer.from(piece.subarray(0, lengthBytes)).readUInt32BE()
      yield withLength(piece, left + spans.length)
    } else yield piece
    left -= piece.length
    if (left === 0) yield spans
  }
}

/** A copy of the beginning of a head, for one that ends at `end`. */
function withLength(beginning: Uint8Array, end: number): Uint8Array {
  const copy = Buffer.from(beginning)
  copy.writeUInt32BE(end - lengthBytes)
  return copy
}
