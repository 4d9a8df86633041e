/* Joins the small pieces of a log while they are copied. Each piece costs a read of the database. */
import { encodedBytes } from '@quorate/base'
import type { Batch } from '@quorate/base'
import { chunkHeaderBytes } from '../format/chunk-codec.ts'
import type { Chunk } from '../format/chunk-codec.ts'
import type { Extent } from '../storage/extent.ts'

type Batches = Pick<Chunk, 'batches' | 'sequence'>

/** `first`, and the extents of `all` that continue it in `segments` and in the same entry of `Log.segments`. */
export function joinableExtents(
  all: readonly Extent[],
  first: Extent,
  segments: ReadonlySet<number>,
): Extent[] {
  const rest = all.slice(all.indexOf(first))
  const end = rest.findIndex(({ segment, group }) => !segments.has(segment) || group !== first.group)
  return end < 0 ? rest : rest.slice(0, end)
}

/** Joins neighbours up to `maxBytes`. A chunk stores only its first sequence number, so it ends at a gap in them. */
export function joinChunks(chunks: readonly Batches[], maxBytes: number): Batches[] {
  const joined: { readonly batches: Batch[]; readonly sequence: number; bytes: number }[] = []
  for (const { batches, sequence } of chunks) {
    const last = joined.at(-1)
    const bytes = encodedBytes(batches)
    if (
      last !== undefined &&
      last.sequence + last.batches.length === sequence &&
      last.bytes + bytes <= maxBytes
    ) {
      last.batches.push(...batches)
      last.bytes += bytes
    } else joined.push({ batches: [...batches], sequence, bytes: chunkHeaderBytes + bytes })
  }
  return joined
}
