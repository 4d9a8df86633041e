import type { ArchivedEvent } from '../../protocol/history/archive.ts'
import { decodeErasure, erasuresFilter, isErasure } from '../../protocol/history/erasure.ts'
import type { Page } from '../../protocol/history/pages.ts'
import type { Query } from '../../protocol/history/query.ts'
import type { EventReader } from '../events/event-reader.ts'

/** Tells whether a projection has handled events that were erased afterwards. */
export class ErasureCheck {
  /** The projection's tables have nothing of the erasures up to this offset. */
  checked: number
  readonly #reader: EventReader
  readonly #query: Query

  constructor(reader: EventReader, query: Query, after: number) {
    this.#reader = reader
    this.#query = query
    this.checked = Math.max(after, reader.lastErasure())
  }

  /** The offset of the last erasure that this node or `page` knows of. A node without an index reads pages ahead of its log. */
  latest(page?: Page): number {
    const last = page?.entries.findLast((entry) => 'record' in entry && isErasure(entry.record))
    return Math.max(this.#reader.lastErasure(), last?.offset ?? 0)
  }

  /** Whether an erasure in a range of offsets may have an event that the projection had read when it was at offset `seen`. */
  async affects(from: number, until: number, seen: number, signal: AbortSignal): Promise<boolean> {
    for (let after = from; after < until;) {
      const request = { query: [erasuresFilter], after, until, limit: Infinity, waitMs: 0 }
      const { entries, reached } = await this.#reader.page(request, signal)
      for (const { record } of entries as readonly ArchivedEvent[]) {
        const { typeIds, removed, masked } = decodeErasure(record)
        const isHandled = this.#query.some((filter) => filter.typeIds.some((id) => typeIds.includes(id)))
        if (isHandled && Math.min(removed[0] ?? Infinity, masked[0] ?? Infinity) <= seen) return true
      }
      after = reached
    }
    return false
  }
}
