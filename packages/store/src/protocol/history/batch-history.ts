import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { type VarintReader, writeBytes, writeVarint } from '../../schema/bytes/varint.ts'
import { readReceipt, type Receipt, writeReceipt } from './history-entry.ts'

/** The place of a kind is its number in a batch, where 0 means that there is no mark. */
const markKinds = [
  'begin',
  'begin-copy',
  'import',
  'import-part',
  'end',
  'resume',
  'rewrite',
  'continue',
  'switch',
  'report',
  'erase',
  'purge',
  'shed',
  'purged',
] as const

/**
 * A step in starting or rewriting a permanent history. The log is retained from a `begin`. Imports then bring the earlier events,
 * because the log before it differs from node to node. A `rewrite` imports all events again, as the next generation.
 */
export interface HistoryMark {
  /**
   * - `begin`: the records after this batch belong to the history. `offset` is the offset of the image.
   * - `begin-copy`: the same for a store that a restore or a move is about to fill.
   * - `import`: `bytes` are entries, or complete those of the `import-part` marks just before. In a rewrite, the events up to
   *   `offset` have now been copied.
   * - `end`: the imports are complete, and the history has every event after `offset`.
   * - `resume`: the snapshot that ends in this batch has a history, and `offset` is the offset of its image.
   * - `rewrite`: the imports that follow copy the events up to `offset`, the offset of the image. `bytes` are the plan.
   * - `continue`: another attempt resumes the rewrite. Earlier parts that lack their `import` are void.
   * - `switch`: the imports of the rewrite are complete.
   * - `report`: `bytes` are a `TagReport`.
   * - `erase`: the record at `offset`, in this transaction, is an erasure. `bytes` are the offset of its last event, as a varint.
   * - `purge`: drops the results of all earlier commands, and keeps their outcomes. Once a later rewrite has switched, or at once in a store without a history,
   *   every node deletes the log up to this batch. `offset` is the offset of the image.
   * - `shed`: the same, but the results stay.
   * - `purged`: the member whose directory id is in `bytes` has done that for the mark at the position `offset`.
   */
  readonly kind: (typeof markKinds)[number]
  readonly offset: number
  readonly bytes: Uint8Array
}

/** The metadata of the events that one command wrote. */
export interface MetadataRange {
  /** The offsets before its first record and of its last. */
  readonly after: number
  readonly until: number
  readonly bytes: Uint8Array
}

/** What a batch of version 2 or 3 adds. */
export interface BatchHistory {
  readonly mark?: HistoryMark | undefined
  /** In the order of their offsets. */
  readonly metadata: readonly MetadataRange[]
  readonly receipts: readonly Receipt[]
  /**
   * What a `TagWriter` wrote for the transaction, or the next part of that. Only version 3 has it, and a history that begins in
   * such a batch stores tags.
   */
  readonly tags?: Uint8Array | undefined
}

/** A mark without bytes. */
export function markOf(kind: HistoryMark['kind'], offset = 0): HistoryMark {
  return { kind, offset, bytes: new Uint8Array() }
}

/** The marks that import `entries`, each of at most `maxBytes`. */
export function* importMarks(
  entries: Uint8Array,
  maxBytes: number,
  offset: number = 0,
): Generator<HistoryMark, void, undefined> {
  for (let from = 0; from < entries.length; from += maxBytes) {
    const kind = from + maxBytes < entries.length ? 'import-part' : 'import'
    yield { kind, offset, bytes: entries.subarray(from, from + maxBytes) }
  }
}

/** docs/formats/events.md describes the bytes. */
export function writeBatchHistory(out: ByteWriter, { mark, metadata, receipts, tags }: BatchHistory): void {
  writeVarint(out, mark === undefined ? 0 : 1 + markKinds.indexOf(mark.kind))
  if (mark !== undefined) {
    writeVarint(out, mark.offset)
    writeBytes(out, mark.bytes)
  }
  writeVarint(out, metadata.length)
  for (const { after, until, bytes } of metadata) {
    writeVarint(out, after)
    writeVarint(out, until - after)
    writeBytes(out, bytes)
  }
  writeVarint(out, receipts.length)
  for (const receipt of receipts) writeReceipt(out, receipt)
  if (tags !== undefined) writeBytes(out, tags)
}

/** @throws RangeError */
export function readBatchHistory(from: VarintReader, hasTags: boolean): BatchHistory {
  const number = from.varint()
  const kind = markKinds[number - 1]
  if (number > 0 && kind === undefined) throw new RangeError(`unknown history mark ${number}`)
  const mark = kind && { kind, offset: from.varint(), bytes: from.bytes() }
  const metadata = from.list(() => {
    const after = from.varint()
    return { after, until: after + from.varint(), bytes: from.bytes() }
  })
  return {
    mark,
    metadata,
    receipts: from.list(() => readReceipt(from)),
    ...(hasTags && { tags: from.bytes() }),
  }
}
