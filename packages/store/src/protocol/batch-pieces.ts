import type { Batch } from './batch-codec.ts'

/** A batch without its place in the log. */
export type Piece = Omit<Batch, 'id' | 'previous' | 'now'>

/** The most bytes that a batch needs for its header, its counts and the fields of a mark. */
export const batchOverheadBytes = 128

const noHistory = { metadata: [], receipts: [] } as const

/**
 * Splits a transaction into batches with at most `maxBytes` of records and tags. The last one has everything else.
 *
 * @param tags - undefined if the log stores none
 * @param maxLastBytes - the room for records and tags that everything else leaves in the last batch
 */
export function* piecesOf(
  { answered, announced, history }: Pick<Batch, 'answered' | 'announced' | 'history'>,
  records: Uint8Array,
  tags: Uint8Array | undefined,
  maxBytes: number,
  maxLastBytes: number = Infinity,
): Generator<Piece, void, undefined> {
  const total = records.length + (tags?.length ?? 0)
  const lastBytes = Math.max(1, Math.min(maxBytes, maxLastBytes))
  let from = 0
  do {
    const isContinued = total - from > lastBytes
    const end = total - from > maxBytes ? from + maxBytes : isContinued ? total - lastBytes : total
    const part = tags?.subarray(Math.max(0, from - records.length), Math.max(0, end - records.length))
    const rest = isContinued
      ? { answered: [], announced: [], history: undefined }
      : { answered, announced, history }
    const hasTags = part !== undefined && (part.length > 0 || rest.history?.mark !== undefined)
    const piece = { continues: from > 0, isContinued, records: records.subarray(from, end), ...rest }
    yield hasTags ? { ...piece, history: { ...(rest.history ?? noHistory), tags: part } } : piece
    from = end
  } while (from < total)
}
