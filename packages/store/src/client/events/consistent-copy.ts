import type { Logger } from '@quorate/base'
import { type HistoryEntry, decodeEntries, encodeEntries } from '../../protocol/history/history-entry.ts'
import { erasesAny } from '../../protocol/history/erasure.ts'
import type { Page } from '../../protocol/history/pages.ts'
import type { Query } from '../../protocol/history/query.ts'
import { erasuresIn, pageAt, pagesIn, type ReadPage } from './erasures.ts'
import { type ReadPiece, type ScratchPlace, Spool } from './spool.ts'

/** Where a {@link ConsistentCopy} comes from. */
export interface CopySource {
  readonly read: ReadPage
  readonly query: Query
  readonly after: number
  readonly scratchPlace: ScratchPlace | undefined
  readonly logger: Logger
}

/** A page as it was read, with its entries in the spool. */
interface Piece {
  readonly page: Page
  readonly bytes: ReadPiece
  /** By offset, what has become of the events that were erased afterwards: nothing, or a mask. */
  corrections?: Map<number, readonly HistoryEntry[]>
}

/**
 * The events of a query as the store had them at one offset.
 *
 * A read reflects every erasure so far, also one after the offset at which the copy was to end. The copy is then extended past that
 * erasure, and corrected for it. Each round reads only what is new, so the rounds get short, and erasures do not keep it from ending.
 * It holds nothing of the index, so no purge waits for it.
 */
export class ConsistentCopy implements AsyncDisposable {
  readonly #source: CopySource
  readonly #spool: Spool
  readonly #pieces: Piece[] = []

  constructor(source: CopySource) {
    this.#source = source
    this.#spool = new Spool(source.scratchPlace, source.logger)
  }

  /**
   * Reads the events. Call it once.
   *
   * @param current - returns the offset of the store, which must be at least `least`, and whatever else the caller needs of that moment
   * @returns the result of its last call
   * @throws what a read throws
   */
  async take<Moment extends { readonly offset: number }>(
    current: (least: number) => Moment | Promise<Moment>,
  ): Promise<Moment> {
    const { read, query, after } = this.#source
    const limit = this.#source.scratchPlace?.tuning?.pageEvents
    for (let from = after, least = 0; ;) {
      const moment = await current(least)
      const until = Math.max(from, moment.offset)
      const reread = from === after ? new Set<number>() : await this.#correct(from, until)
      for await (const page of pagesIn(read, query, from, until, limit)) {
        const bytes = await this.#spool.add(encodeEntries(page.entries), this.#nextPieceUntil(page.reached))
        this.#pieces.push({ page: { ...page, entries: [] }, bytes })
      }
      const wasJustRead = (offset: number): boolean =>
        (offset > from && offset <= until) || reread.has(offset)
      let isExact = true
      for await (const erasure of erasuresIn(read, until)) {
        isExact &&= !erasesAny(erasure, wasJustRead)
        least = erasure.offset
      }
      if (isExact) return moment
      from = until
    }
  }

  /** The entries of each page that has any, encoded. @throws STORE_SCRATCH_FAILED, and what a read throws */
  async *encoded(): AsyncGenerator<Uint8Array, void, undefined> {
    for (const piece of this.#pieces) {
      const bytes = await this.#bytesOf(piece)
      if (bytes.length > 0) yield bytes
    }
  }

  async *pages(backwards: boolean = false): AsyncGenerator<Page, void, undefined> {
    for (const piece of backwards ? this.#pieces.toReversed() : this.#pieces) {
      const entries = decodeEntries(await this.#bytesOf(piece))
      yield { ...piece.page, entries: backwards ? entries.toReversed() : entries }
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#spool[Symbol.asyncDispose]()
  }

  /** Reads the piece that will be added next from the source. */
  #nextPieceUntil(until: number): ReadPiece {
    const { read, query, after } = this.#source
    const from = this.#pieces.at(-1)?.page.reached ?? after
    return async () => {
      let entries: HistoryEntry[] = []
      for await (const page of pagesIn(read, query, from, until)) entries = entries.concat(page.entries)
      return encodeEntries(entries)
    }
  }

  /** Applies the erasures in a range to the events before it. @returns the offsets that it has read again */
  async #correct(from: number, until: number): Promise<Set<number>> {
    const { read, query, after } = this.#source
    const reread = new Set<number>()
    const isCopied = (offset: number): boolean => offset > after && offset <= from
    for await (const { removed, masked } of erasuresIn(read, from, until)) {
      for (const offset of removed.filter(isCopied)) this.#replace(offset, [])
      for (const offset of masked.filter(isCopied)) reread.add(offset)
    }
    for (const offset of reread) this.#replace(offset, copied((await pageAt(read, query, offset)).entries))
    return reread
  }

  #replace(offset: number, entries: readonly HistoryEntry[]): void {
    let low = 0
    let high = this.#pieces.length - 1
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.#pieces[middle]!.page.reached < offset) low = middle + 1
      else high = middle
    }
    ;(this.#pieces[low]!.corrections ??= new Map()).set(offset, entries)
  }

  async #bytesOf({ bytes, corrections }: Piece): Promise<Uint8Array> {
    if (corrections === undefined) return bytes()
    const kept = decodeEntries(await bytes()).filter(({ offset }) => !corrections.has(offset))
    const entries = [...kept, ...[...corrections.values()].flat()]
    return encodeEntries(entries.toSorted((one, other) => one.offset - other.offset))
  }
}

/** Entries are views, which would retain the buffers that they were read from. */
function copied(entries: readonly HistoryEntry[]): HistoryEntry[] {
  return decodeEntries(Buffer.from(encodeEntries(entries)))
}
