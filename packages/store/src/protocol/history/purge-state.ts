import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { type VarintReader, writeVarint } from '../../schema/bytes/varint.ts'
import type { HistoryMark } from './batch-history.ts'
import type { HistoryState } from './history-state.ts'
import { readTexts, writeTexts } from './tag-list.ts'

/** A batch with the mark `purge` or `shed`. */
export interface PurgeStart {
  readonly position: number
  /** The offset of the image at that batch, and its time. */
  readonly offset: number
  readonly timeMs: number
}

/** A purge that the log is ready for: nothing needs the batches up to its mark. */
export interface ReadyPurge {
  /** See {@link PurgeState.count}. It covers all those. */
  readonly count: number
  readonly position: number
  /** The position of the rewrite that has copied the history; 0 in a store without one. */
  readonly keptFrom: number
  /** The directory ids of the members that have deleted those batches. On a shared log, the leader reports the empty text. */
  readonly done: readonly string[]
}

/** The purges of a store. It is equal on all nodes, and belongs to one log: a backup or a move leaves it behind. */
export interface PurgeState {
  /** The number of `purge` marks. */
  readonly count: number
  /** The last of them. It has dropped the results of all earlier commands. */
  readonly last: PurgeStart | undefined
  /** The `purge` or `shed` that waits for a rewrite of the history. */
  readonly next: PurgeStart | undefined
  readonly ready: ReadyPurge | undefined
}

/** What the marks of a log have led to. */
export interface Marked {
  readonly history: HistoryState | undefined
  readonly purge: PurgeState | undefined
}

const none: PurgeState = { count: 0, last: undefined, next: undefined, ready: undefined }

/** The state after a mark at `position` with the time `now`. `history` has taken the mark already. */
export function withPurgeMark(before: Marked, mark: HistoryMark, position: number, now: number): Marked {
  const { history, purge = none } = before
  if (mark.kind === 'purge' || mark.kind === 'shed') {
    const next = { position, offset: mark.offset, timeMs: now }
    const begun = mark.kind === 'purge' ? { ...purge, count: purge.count + 1, last: next } : purge
    return { history, purge: history === undefined ? readied(begun, next, 0) : { ...begun, next } }
  }
  const { next, ready, last } = purge
  if (mark.kind === 'purged' && ready?.position === mark.offset) {
    const done = [...new Set([...ready.done, Buffer.from(mark.bytes).toString()])]
    return { history, purge: { ...purge, ready: { ...ready, done } } }
  }
  const keptFrom = history?.generations?.current?.position ?? 0
  if (mark.kind !== 'switch' || next === undefined || keptFrom < next.position) return before
  return { history: history && covered(history, last), purge: readied(purge, next, keptFrom) }
}

/** No file may keep what the erasures up to this offset have taken. */
export function purgedUntil({ history, purge }: Partial<Marked>): number {
  return Math.min(history?.erasure?.offset ?? 0, purge?.last?.offset ?? 0)
}

/** Whether a purge has dropped the result in a receipt. */
export function isBeforePurge(
  receipt: Omit<PurgeStart, 'position'>,
  { offset, timeMs }: PurgeStart,
): boolean {
  return receipt.offset < offset || (receipt.offset === offset && receipt.timeMs <= timeMs)
}

/** docs/formats/erasure.md describes the bytes. */
export function writePurgeState(out: ByteWriter, { count, last, next, ready }: PurgeState): void {
  const write = (...numbers: number[]): void => numbers.forEach((number) => writeVarint(out, number))
  write(count)
  for (const start of [last, next]) write(...(start ? [1, start.position, start.offset, start.timeMs] : [0]))
  write(...(ready ? [1, ready.count, ready.position, ready.keptFrom] : [0]))
  if (ready !== undefined) writeTexts(out, ready.done)
}

/** @throws RangeError */
export function readPurgeState(from: VarintReader): PurgeState {
  const start = (): PurgeStart | undefined =>
    from.varint() === 0
      ? undefined
      : { position: from.varint(), offset: from.varint(), timeMs: from.varint() }
  const ready = (): ReadyPurge | undefined =>
    from.varint() === 0
      ? undefined
      : { count: from.varint(), position: from.varint(), keptFrom: from.varint(), done: readTexts(from) }
  return { count: from.varint(), last: start(), next: start(), ready: ready() }
}

function readied(purge: PurgeState, { position }: PurgeStart, keptFrom: number): PurgeState {
  return { ...purge, next: undefined, ready: { count: purge.count, position, keptFrom, done: [] } }
}

/** The erasures after the mark of a purge belong to the next one. */
function covered(history: HistoryState, purge: PurgeStart | undefined): HistoryState {
  const { erasure } = history
  if (erasure === undefined || purge === undefined) return history
  const unpurgedSinceMs = erasure.offset <= purge.offset ? 0 : Math.max(erasure.unpurgedSinceMs, purge.timeMs)
  return { ...history, erasure: { ...erasure, unpurgedSinceMs } }
}
