/*
 * Which batches a log has, also after it is compacted. It resembles Kafka's leader-epoch cache: once a store has a lineage, each leader
 * counts its batch ids up from a start of its own, so one span holds a whole term. An archive uses the spans to tell its log from a copy.
 */
import { createHash } from 'node:crypto'
import type { Random } from '@quorate/base'
import { type VarintReader, writeVarint } from '../schema/bytes/varint.ts'
import type { ByteWriter } from '../schema/bytes/byte-writer.ts'
import { type BatchHeader, type BatchId, finalBatch } from './batch-codec.ts'

/** Consecutive batches with consecutive ids. */
export interface BatchSpan {
  readonly first: BatchId
  last: BatchId
  /** The offset before the first batch. */
  readonly offset: number
  /** The time of the first batch. */
  readonly timeMs: number
}

/** The spans of one log, oldest first. They have every batch since the first of them. */
export type Spans = readonly Readonly<BatchSpan>[]

/** A batch, and the offset after it. */
export interface BatchPoint {
  readonly id: BatchId
  readonly offset: number
}

export const spansVersion = 1
export const maxSpans = 1_024
/** Random ids go up to this one, and counted ids are above it. */
const maxRandomId = 2 ** 52
const countedStarts = 2 ** 51

export function randomBatchId(random: Random): BatchId {
  return 1 + Math.floor(random() * maxRandomId)
}

/**
 * The id of a leader's first counted batch, or of a batch of `within`. It also depends on that batch, because two copies of a store, or two
 * runs of one, may have the same seeded `random`. Equal starts would give the same id to all their batches.
 */
export function firstCountedId(
  random: Random,
  { previous, now }: Pick<BatchHeader, 'previous' | 'now'>,
  records: Uint8Array,
): BatchId {
  const digest = createHash('sha256').update(`${random()} ${previous} ${now} `).update(records).digest()
  return maxRandomId + 1 + Number(digest.readBigUInt64BE() % BigInt(countedStarts))
}

/**
 * Spans begin only at such a batch. A move by release 0.8 gives the source's batches random ids, so spans that began among those would
 * deny batches that the log has.
 */
export function isCounted(id: BatchId): boolean {
  return id > maxRandomId && id !== finalBatch
}

/**
 * The id that the target of a move gives a batch of its source. It differs, so that the target does not continue the source's chunks,
 * and it can be computed, so that the target's spans still hold the batch.
 */
export function movedId(id: BatchId): BatchId {
  return maxRandomId + countedStarts + (id % (countedStarts - 1))
}

/** Adds the next batch of the log. At the limit, it forgets the oldest span. @param offset - the offset before the batch */
export function extend(
  spans: BatchSpan[],
  { id, now }: Pick<BatchHeader, 'id' | 'now'>,
  offset: number,
): void {
  const newest = spans.at(-1)
  if (newest?.last === id - 1) newest.last = id
  else if (spans.push({ first: id, last: id, offset, timeMs: Math.floor(now) }) > maxSpans) spans.shift()
}

/** Whether the log has that batch. @returns undefined if the batch may be older than the spans */
export function holds(spans: Spans | undefined, { id, offset }: BatchPoint): boolean | undefined {
  if (spans?.[0] === undefined) return undefined
  const ids = [id, movedId(id)]
  if (spans.some(({ first, last }) => ids.some((each) => first <= each && each <= last))) return true
  return offset > spans[0].offset ? false : undefined
}

/**
 * The offset after the last batch that two logs share.
 *
 * @returns Infinity if one log continues the other, and undefined if their spans have no batch in common
 */
export function lastSharedOffset(one: Spans = [], other: Spans = []): number | undefined {
  for (let index = one.length - 1; index >= 0; index--) {
    const span = one[index]!
    const at = other.findIndex(({ first, last }) => first <= span.last && span.first <= last)
    if (at < 0) continue
    // The logs part where the shorter of the two spans ends.
    const { last } = other[at]!
    const next = [span.last <= last && one[index + 1], last <= span.last && other[at + 1]]
    return next.includes(undefined)
      ? Infinity
      : Math.min(...next.map((each) => (each ? each.offset : Infinity)))
  }
  return undefined
}

/** A lower bound on the time of the log's first write after `offset`. */
export function nextWriteMs(spans: Spans, offset: number): number {
  return spans.findLast((span) => span.offset <= offset)?.timeMs ?? 0
}

/** docs/formats/store.md describes these bytes. */
export function writeSpans(out: ByteWriter, spans: Spans): void {
  for (const number of [spansVersion, spans.length]) writeVarint(out, number)
  for (const { first, last, offset, timeMs } of spans)
    for (const number of [first, last - first, offset, timeMs]) writeVarint(out, number)
}

/** @returns none for the version of a later release, which a log can do without @throws RangeError */
export function readSpans(from: VarintReader): BatchSpan[] {
  if (from.varint() !== spansVersion) return []
  return from.list(() => {
    const first = from.varint()
    return { first, last: first + from.varint(), offset: from.varint(), timeMs: from.varint() }
  }, maxSpans)
}
