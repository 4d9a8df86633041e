import { StoreError } from '../../errors.ts'
import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Ordering } from '../ordering.ts'
import { type VarintReader, writeVarint } from '../varint.ts'
import type { HistoryMark } from './batch-history.ts'

/** The place of a phase is its number in a snapshot. */
const phases = ['importing', 'copying', 'complete'] as const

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
}

/** The state after the batch `id` at `position`, which has `mark`. */
export function withMark(
  history: HistoryState | undefined,
  { kind, offset }: HistoryMark,
  { id, position }: Pick<HistoryState, 'id' | 'position'>,
): HistoryState | undefined {
  if (kind === 'end') return history && { ...history, phase: 'complete', start: offset }
  if (kind !== 'begin' && kind !== 'begin-copy') return history
  return { id, position, phase: kind === 'begin' ? 'importing' : 'copying', start: offset, gaps: [] }
}

/** The state after another store's snapshot has replaced this one's. The events are in this store's log. */
export function withReplacement(
  own: HistoryState | undefined,
  replacement: HistoryState | undefined,
): HistoryState | undefined {
  if (own === undefined || replacement?.phase !== 'complete') return undefined
  return { ...replacement, id: own.id, position: own.position }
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
export function writeHistoryState(out: ByteWriter, { id, position, phase, start, gaps }: HistoryState): void {
  for (const number of [id, position, phases.indexOf(phase), start, gaps.length, ...gaps.flat()])
    writeVarint(out, number)
}

/** @throws RangeError */
export function readHistoryState(from: VarintReader): HistoryState {
  const [id, position, phase, start] = [from.varint(), from.varint(), phases[from.varint()], from.varint()]
  if (phase === undefined) throw new RangeError('unknown phase of the history')
  return { id, position, phase, start, gaps: from.list(() => [from.varint(), from.varint()] as const) }
}
