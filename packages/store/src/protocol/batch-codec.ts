import type { Offset } from '@quorate/base'
import type { ByteWriter } from '../schema/bytes/byte-writer.ts'
import { type BatchHistory, readBatchHistory, writeBatchHistory } from './history/batch-history.ts'
import { VarintReader, writeBytes, writeVarint } from '../schema/bytes/varint.ts'

/** Chosen by the writer of a batch, so that it recognizes its own. It is random, or counted from a random start: see ancestry.ts. */
export type BatchId = number

/** The id before the first batch. */
export const noBatch: BatchId = 0

/** The id of the last batch of a store that has moved. Nothing follows it. */
export const finalBatch: BatchId = Number.MAX_SAFE_INTEGER

/**
 * Each open store has a session, so that a command that is sent twice is executed once.
 *
 * Its owner chooses the id at random; `bornAt` is the offset of its store at that time.
 */
export interface SessionName {
  readonly id: number
  readonly bornAt: Offset
}

/** A session's command that wrote, and its result. */
export class Answered {
  readonly session: SessionName
  readonly sequence: number
  /** The caller has received the results before it. */
  readonly acknowledged: number
  readonly answer: Uint8Array

  constructor(session: SessionName, sequence: number, acknowledged: number, answer: Uint8Array) {
    this.session = session
    this.sequence = sequence
    this.acknowledged = acknowledged
    this.answer = answer
  }
}

/** The definition that a member runs, so that nothing is written that it cannot fold. */
export interface Announcement {
  readonly nodeId: number
  /** The outline of its definition, as JSON. Empty if the member has left. */
  readonly outline: string
}

/** The header of a batch. */
export interface BatchHeader {
  readonly id: BatchId
  /** The id of the previous batch. A node that has another id there has a different history. */
  readonly previous: BatchId
  /** The leader's time at execution, in milliseconds since 1970. */
  readonly now: number
  /** It continues the transaction of the previous batch. */
  readonly continues: boolean
  /** The transaction continues in the next batch. It is folded only at its end, and never if another batch follows instead. */
  readonly isContinued: boolean
  /** Its records are a snapshot of another store, which takes the place of everything before. @default false */
  readonly replaces?: boolean
}

/** One batch of the log. */
export interface Batch extends BatchHeader {
  readonly records: Uint8Array
  /** Commands whose records these are. The leader's own are not among them. */
  readonly answered: readonly Answered[]
  readonly announced: readonly Announcement[]
  /** Only a store with permanent history writes it. */
  readonly history?: BatchHistory | undefined
}

/** A committed batch that was decoded once, for the replica and for the index. */
export interface DecodedBatch {
  readonly position: number
  readonly bytes: Uint8Array
  readonly decoded: Batch
}

const versions = { plain: 1, withHistory: 2, withTags: 3 } as const
const flag = { continues: 1, isContinued: 2, replaces: 4, beginsPurge: 8 } as const

/** Writes a batch to the end of `out`. docs/formats/store.md describes its bytes. */
export function writeBatch(
  out: ByteWriter,
  {
    id,
    previous,
    now,
    continues,
    isContinued,
    replaces = false,
    records,
    answered,
    announced,
    history,
  }: Batch,
): void {
  const kind = history?.mark?.kind
  out.reserve(2)
  out.bytes[out.length++] = versionOf(history)
  out.bytes[out.length++] =
    (continues ? flag.continues : 0) |
    (isContinued ? flag.isContinued : 0) |
    (replaces ? flag.replaces : 0) |
    (kind === 'purge' || kind === 'shed' ? flag.beginsPurge : 0)
  writeVarint(out, id)
  writeVarint(out, previous)
  writeVarint(out, now)
  writeBytes(out, records)
  writeVarint(out, answered.length)
  for (const { session, sequence, acknowledged, answer } of answered) {
    writeVarint(out, session.id)
    writeVarint(out, session.bornAt)
    writeVarint(out, sequence)
    writeVarint(out, acknowledged)
    writeBytes(out, answer)
  }
  if (history !== undefined) writeBatchHistory(out, history)
  for (const { nodeId, outline } of announced) {
    writeVarint(out, nodeId)
    writeBytes(out, Buffer.from(outline))
  }
}

/** Whether an encoded batch has the mark `purge` or `shed`. It decodes nothing, because Raft asks before each batch is applied. */
export function beginsPurge(bytes: Uint8Array): boolean {
  return ((bytes[1] ?? 0) & flag.beginsPurge) !== 0
}

/** Whether an encoded batch continues the transaction of the one before it. */
export function continuesTransaction(bytes: Uint8Array): boolean {
  return ((bytes[1] ?? 0) & flag.continues) !== 0
}

function versionOf(history: BatchHistory | undefined): number {
  if (history === undefined) return versions.plain
  return history.tags === undefined ? versions.withHistory : versions.withTags
}

/** Decodes a batch; its parts are views of `bytes`. @throws RangeError */
export function readBatch(bytes: Uint8Array): Batch {
  const [version = 0] = bytes
  if (version < versions.plain || version > versions.withTags)
    throw new RangeError(`a batch of version ${bytes[0]}; this release reads up to ${versions.withTags}`)
  const reader = new VarintReader(bytes, 2)
  const id = reader.varint()
  const previous = reader.varint()
  const now = reader.varint()
  const records = reader.take(reader.varint())
  const answered: Answered[] = []
  for (let count = reader.varint(); count > 0; count--) {
    const session = { id: reader.varint(), bornAt: reader.varint() }
    const sequence = reader.varint()
    const acknowledged = reader.varint()
    // Most commands return nothing.
    answered.push(new Answered(session, sequence, acknowledged, reader.bytes(answered.at(-1)?.answer)))
  }
  const history =
    version === versions.plain ? undefined : readBatchHistory(reader, version === versions.withTags)
  const announced: Announcement[] = []
  while (reader.left > 0) {
    const nodeId = reader.varint()
    announced.push({ nodeId, outline: Buffer.from(reader.take(reader.varint())).toString() })
  }
  const has = (bit: number): boolean => ((bytes[1] ?? 0) & bit) !== 0
  const continues = has(flag.continues)
  const isContinued = has(flag.isContinued)
  const header = {
    id,
    previous,
    now,
    continues,
    isContinued,
    ...(has(flag.replaces) ? { replaces: true } : {}),
  }
  return { ...header, records, answered, announced, ...(history && { history }) }
}
