import type { ChangePage } from '../change-messages.ts'
import { ByteWriter } from '../../../schema/bytes/byte-writer.ts'
import type { State } from '../../../state-machine/image/state.ts'
import { prefixIds, type RowSelection } from '../row-selection.ts'
import { type ChangedKey, writeChanged, writePrefix } from './stored-rows.ts'

/** The work for one page, in rows on the heap: a few milliseconds. */
const workPerPage = 2_048
const maxPageBytes = 262_144

/** One change on its way to a client. It pins the state from which all of its pages are read. */
export class ChangePages {
  readonly offset: number
  readonly #isReset: boolean
  readonly #out = new ByteWriter(256)
  /** Appends to `#out`, and yields the work that it has done. */
  readonly #steps: Iterator<number>
  /** The bytes of the last page. `#out` may have one row after them. */
  #pageBytes = 0

  /** @param changed - contains the selected keys that have changed, oldest first; undefined for a reset */
  constructor(state: State, selection: RowSelection, changed: readonly Iterable<ChangedKey>[] | undefined) {
    this.offset = state.offset
    this.#isReset = changed === undefined
    this.#steps = changed ? delta(this.#out, state, selection, changed) : reset(this.#out, state, selection)
  }

  /** The next page, which ends with the row that passes `maxBytes`. Its records are valid until the next call. */
  next(maxBytes: number): Omit<ChangePage, 'session' | 'origin'> & { readonly work: number } {
    const out = this.#out
    let work = 0
    let hasMore = true
    out.bytes.copyWithin(0, this.#pageBytes, out.length)
    let end = (out.length -= this.#pageBytes)
    // It looks one row ahead. A single large row would otherwise need a pin for an empty last page, and few clients get one.
    while (hasMore && work < workPerPage && end === out.length) {
      const step = this.#steps.next()
      if (step.done === true) hasMore = false
      else work += step.value
      if (end < Math.min(maxBytes, maxPageBytes)) end = out.length
    }
    this.#pageBytes = end
    return { offset: this.offset, isReset: this.#isReset, hasMore, records: out.bytes.subarray(0, end), work }
  }
}

function* reset(out: ByteWriter, state: State, { disjoint }: RowSelection): Generator<number> {
  for (const selected of disjoint.values()) {
    const { isOnDisk } = selected.table
    for (const _ of writePrefix(out, state, selected)) yield isOnDisk ? 2 : 1
    yield isOnDisk ? 16 : 1
  }
}

function* delta(
  out: ByteWriter,
  state: State,
  selection: RowSelection,
  changed: readonly Iterable<ChangedKey>[],
): Generator<number> {
  const sent = new Set<string>()
  for (const keys of changed)
    for (const each of keys) {
      const { table, key, oldIds = [], newIds = [] } = each
      const ids = prefixIds(table, key)
      const isDue = [ids, oldIds, newIds].some((some) => selection.hasAny(some)) && !sent.has(ids.at(-1)!)
      if (isDue) {
        sent.add(ids.at(-1)!)
        writeChanged(out, state, selection, each)
      }
      yield (isDue ? 2 : 0.5) * (table.isOnDisk ? 8 : 1)
    }
}
