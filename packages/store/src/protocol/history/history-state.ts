import { StoreError } from '../../errors.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Ordering } from '../ordering.ts'
import { VarintReader, writeText, writeVarint } from '../../schema/bytes/varint.ts'
import type { BatchHistory, HistoryMark } from './batch-history.ts'

/** The place of a phase is its number in a snapshot. */
const phases = ['importing', 'copying', 'complete'] as const

/** One copy of all events: the imports after a batch with a `begin` or a `rewrite`, and the events that are written after it. */
export interface Generation {
  /** The id of that batch, and its position. */
  readonly id: number
  readonly position: number
}

/** A rewrite that has not switched yet. */
export interface Rewrite extends Generation {
  /** It copies the events up to this offset, and has got to `copied`. */
  readonly offset: number
  readonly copied: number
  /** A leader that would write the same plan can resume it. Empty if it changes no tags. */
  readonly plan: string
}

/** The generations of a history that stores tags, or is being converted to one. */
interface Generations {
  /** The newest that is complete. Absent while the history of an earlier release is converted. */
  readonly current: Generation | undefined
  readonly next: Rewrite | undefined
  /** The rewrites of tags that have begun in close succession, and the time of the last. */
  readonly recent: number
  readonly rewrittenAtMs: number
}

/** A rewrite that begins this many milliseconds after the previous one does not count as recent. */
export const recentRewriteMs = 3_600_000

/** What the erasures of a history have in common. */
export interface ErasureState {
  /** The offset of the record of the last one. */
  readonly offset: number
  /** The offset of the newest event that any of them has erased. */
  readonly newest: number
  /** No erasure that waits for a purge is older than this time; 0 if none waits. */
  readonly unpurgedSinceMs: number
}

/** The stored property of a store with permanent history. It is equal on all nodes. */
export interface HistoryState {
  /** The id of the batch that began it, and its position. The log is retained from there. */
  readonly id: number
  readonly position: number
  /** `importing`: the leader is switching it on. `copying`: a restore or a move is filling the store. */
  readonly phase: (typeof phases)[number]
  /** Once it is complete, it has every event after this offset. */
  readonly start: number
  /** The offsets that each restore or recovery skipped, without both ends. Clients may have seen lost writes there. */
  readonly gaps: readonly (readonly [from: number, to: number])[]
  /** Once it is present, every event is written with its tags. */
  readonly generations?: Generations | undefined
  /** Absent until the first erasure. */
  readonly erasure?: ErasureState | undefined
}

/** The mark of the erasure at `offset`, whose last event is at `newest`. */
export function erasureMark(offset: number, newest: number): HistoryMark {
  const out = new ByteWriter(16)
  writeVarint(out, newest)
  return { kind: 'erase', offset, bytes: out.written() }
}

/** The generation that is read. */
export function currentGeneration(history: HistoryState): Generation {
  return history.generations?.current ?? history
}

/** The offsets that a rewrite has yet to copy, without those that no record has. At least 1 until it has switched. */
export function remainingOffsets({ start, gaps, generations }: HistoryState): number {
  if (generations?.next === undefined) return 0
  const { offset, copied } = generations.next
  const after = Math.max(start, copied)
  const skipped = gaps.map(([from, to]) => Math.max(0, Math.min(to, offset) - Math.max(from, after)))
  return Math.max(
    1,
    skipped.reduce((left, count) => left - count, offset - after),
  )
}

/** The state after the batch `id` at `position`, which has the time `now`. */
export function withMark(
  history: HistoryState | undefined,
  { mark, tags }: BatchHistory,
  { id, position, now }: Generation & { readonly now: number },
): HistoryState | undefined {
  if (mark === undefined) return history
  const { kind, offset } = mark
  const first = { current: undefined, next: undefined, recent: 0, rewrittenAtMs: 0 }
  if (kind === 'begin' || kind === 'begin-copy') {
    const generations = tags && { ...first, current: { id, position } }
    return {
      id,
      position,
      phase: kind === 'begin' ? 'importing' : 'copying',
      start: offset,
      gaps: [],
      generations,
    }
  }
  if (history === undefined) return undefined
  if (kind === 'end') return { ...history, phase: 'complete', start: offset }
  if (kind === 'erase') {
    const newest = Math.max(history.erasure?.newest ?? 0, new VarintReader(mark.bytes).varint())
    const unpurgedSinceMs = history.erasure?.unpurgedSinceMs || Math.max(1, now)
    return { ...history, erasure: { offset, newest, unpurgedSinceMs } }
  }
  const before = history.generations ?? first
  const changed = (change: Partial<Generations>): HistoryState => ({
    ...history,
    generations: { ...before, ...change },
  })
  if (kind === 'rewrite') {
    const next = { id, position, offset, copied: 0, plan: Buffer.from(mark.bytes).toString() }
    const recent = now - before.rewrittenAtMs < recentRewriteMs ? before.recent + 1 : 1
    return changed(next.plan === '' ? { next } : { next, recent, rewrittenAtMs: now })
  }
  const { next } = before
  if (next === undefined) return history
  if (kind === 'import') return changed({ next: { ...next, copied: offset } })
  return kind === 'switch'
    ? changed({ current: { id: next.id, position: next.position }, next: undefined })
    : history
}

/** The state after another store's snapshot has replaced this one's. The events are in this store's log. */
export function withReplacement(
  own: HistoryState | undefined,
  replacement: HistoryState | undefined,
): HistoryState | undefined {
  if (own === undefined || replacement?.phase !== 'complete') return undefined
  return { ...replacement, id: own.id, position: own.position, generations: own.generations }
}

/**
 * Why the events after offset `after` are unknown; undefined if the history has them all.
 *
 * @param end - the offset of an image that is known to be current
 */
export function offsetFault(
  { start, gaps }: HistoryState,
  after: number,
  end: number,
): StoreError | undefined {
  if (after < start) {
    const message = `the history has no events up to offset ${start}, which were compacted before it became permanent; pass an \`after\` of at least ${start}`
    return new StoreError('STORE_HISTORY_GONE', message, { offset: start })
  }
  const [kept] = after > end ? [end] : (gaps.find(([from, to]) => from < after && after < to) ?? [])
  if (kept === undefined) return undefined
  const why = after > end ? 'the store ends' : 'a restore or recovery lost the writes'
  const message = `offset ${after} is not in the history: ${why} after offset ${kept}; discard what was derived from later events`
  return new StoreError('STORE_HISTORY_LOST', message, { offset: kept })
}

/** @throws STORE_HISTORY_UNSUPPORTED */
export function assertRetainsHistory({ retainsHistory }: Pick<Ordering, 'retainsHistory'>): void {
  if (retainsHistory === true) return
  const reason = retainsHistory ?? 'it does not declare `retainsHistory`'
  throw new StoreError(
    'STORE_HISTORY_UNSUPPORTED',
    `this log backend cannot keep a permanent history: ${reason}`,
  )
}

/** docs/formats/events.md describes the bytes. */
export function writeHistoryState(out: ByteWriter, history: HistoryState): void {
  const { id, position, phase, start, gaps, generations } = history
  const write = (...numbers: number[]): void => numbers.forEach((number) => writeVarint(out, number))
  write(id, position, phases.indexOf(phase), start, gaps.length, ...gaps.flat())
  if (generations === undefined) return
  const { current, next, recent, rewrittenAtMs } = generations
  write(recent, rewrittenAtMs, ...(current ? [current.id, current.position] : [0]))
  write(...(next ? [next.id, next.position, next.offset, next.copied] : [0]))
  if (next !== undefined) writeText(out, next.plan)
}

/** @throws RangeError */
export function readHistoryState(from: VarintReader, hasGenerations: boolean): HistoryState {
  const id = from.varint()
  const position = from.varint()
  const phase = phases[from.varint()]
  const start = from.varint()
  if (phase === undefined) throw new RangeError('unknown phase of the history')
  const gaps = from.list(() => [from.varint(), from.varint()] as const)
  return { id, position, phase, start, gaps, generations: hasGenerations ? readGenerations(from) : undefined }
}

/** docs/formats/erasure.md describes the bytes. */
export function writeErasureState(out: ByteWriter, { offset, newest, unpurgedSinceMs }: ErasureState): void {
  for (const number of [offset, newest, unpurgedSinceMs]) writeVarint(out, number)
}

/** @throws RangeError */
export function readErasureState(from: VarintReader): ErasureState {
  return { offset: from.varint(), newest: from.varint(), unpurgedSinceMs: from.varint() }
}

function readGenerations(from: VarintReader): Generations {
  const generation = (): Generation | undefined => {
    const id = from.varint()
    return id === 0 ? undefined : { id, position: from.varint() }
  }
  const recent = from.varint()
  const rewrittenAtMs = from.varint()
  const current = generation()
  const begun = generation()
  const next = begun && { ...begun, offset: from.varint(), copied: from.varint(), plan: from.text() }
  return { current, next, recent, rewrittenAtMs }
}
