import type { EventEntry } from '../../protocol/history/history-entry.ts'
import { decodeErasure, type Erasure, erasuresFilter, isErasure } from '../../protocol/history/erasure.ts'
import type { Page, PageRequest } from '../../protocol/history/pages.ts'
import type { Query } from '../../protocol/history/query.ts'

/** Reads one page, with the caller's signal and consistency. */
export type ReadPage = (request: PageRequest) => Promise<Page>

/** An erasure in the history. */
export interface StoredErasure extends Erasure {
  readonly offset: number
  readonly timeMs: number
}

/** The pages of `query` in a range of offsets, which ends at the offset of the first page at the latest. There is at least one. */
export async function* pagesIn(
  read: ReadPage,
  query: Query,
  after: number,
  until: number,
  limit: number = Infinity,
): AsyncGenerator<Page, void, undefined> {
  do {
    const page = await read({ query, after, until, limit, waitMs: 0 })
    after = page.reached
    until = Math.min(until, page.end)
    yield page
  } while (after < until)
}

/**
 * The erasures in a range of offsets. A read reflects every erasure that its node has applied, so a reader that keeps events for longer
 * than a page asks here what has become of them.
 *
 * @param query - the reader's own. A client may read notices only together with events that it has the right to
 */
export async function* erasuresIn(
  read: ReadPage,
  after: number,
  until: number = Infinity,
  query: Query = [],
): AsyncGenerator<StoredErasure, void, undefined> {
  for await (const { entries } of pagesIn(read, [...query, erasuresFilter], after, until))
    for (const { offset, timeMs, record } of entries as readonly EventEntry[])
      if (isErasure(record)) yield { ...decodeErasure(record), offset, timeMs }
}

/** The page with the event at `offset` as it is now; it is empty if that was removed, or does not match. */
export async function pageAt(read: ReadPage, query: Query, offset: number): Promise<Page> {
  let last: Page | undefined
  for await (last of pagesIn(read, query, offset - 1, offset));
  return last!
}
