import type { Logger } from '@quorate/base'
import {
  type EventEntry,
  type HistoryEntry,
  encodeEntries,
  withoutTags,
} from '../../protocol/history/history-entry.ts'
import { erasuresFilter } from '../../protocol/history/erasure.ts'
import type { HistoryState } from '../../protocol/history/history-state.ts'
import type { Page, PageRequest, PageSource } from '../../protocol/history/pages.ts'
import { everything, type Query } from '../../protocol/history/query.ts'
import { TypeRegistry } from '../../protocol/history/type-registry.ts'
import { ConsistentCopy } from '../../client/events/consistent-copy.ts'
import type { ReadPage } from '../../client/events/erasures.ts'
import type { ScratchPlace } from '../../client/events/spool.ts'
import type { PurgeStart } from '../../protocol/history/purge-state.ts'
import { afterPurge } from '../../protocol/history/purged-receipt.ts'

const whole = {
  query: [...everything, erasuresFilter],
  after: 0,
  until: Infinity,
  limit: Infinity,
  waitMs: 0,
  claim: { taggers: new Map(), generation: 0, compared: 0 },
} as const satisfies PageRequest

/** Reads a whole history as it is stored, without decoding an event. A rewrite may switch generations meanwhile. */
export class HistoryExport {
  readonly #source: (request: PageRequest) => Promise<Page>
  #generation: number | undefined
  #storesTags = false
  /** Some events came from another generation than the first. */
  #isMixed = false

  private constructor(source: (request: PageRequest) => Promise<Page>) {
    this.#source = source
  }

  static async open(source: PageSource, isRemote: boolean, signal?: AbortSignal): Promise<HistoryExport> {
    const opened = new HistoryExport((request) => source({ ...request, isLinearizable: isRemote }, signal))
    const { generation, registry } = await opened.#receiptsAfter(0, 0)
    opened.#generation = generation
    opened.#storesTags = registry !== undefined
    return opened
  }

  /** Whether the copy has the tags of its events. */
  get storesTags(): boolean {
    return this.#storesTags
  }

  /** `history` as the copy has it. */
  describe(history: HistoryState): HistoryState {
    const current = { id: history.id, position: history.position }
    const generations = { current, next: undefined, recent: 0, rewrittenAtMs: 0 }
    return { ...history, generations: this.#storesTags ? generations : undefined }
  }

  /** Every event and erasure in a range of offsets, or those that match `query`, a page at a time. */
  async *events(
    from: number,
    until: number,
    query: Query = whole.query,
  ): AsyncGenerator<readonly EventEntry[], void, undefined> {
    let after = from
    do {
      const { entries, reached } = await this.#read({ ...whole, query, after, until })
      after = reached
      if (entries.length > 0) yield entries as readonly EventEntry[]
    } while (after < until)
  }

  /** A copy of the events after offset `after` for a backup, which has yet to be taken. */
  copy(after: number, scratchPlace: ScratchPlace | undefined, logger: Logger): ConsistentCopy {
    const read: ReadPage = async (request) => {
      const page = await this.#read({ ...whole, ...request })
      return this.#storesTags ? page : { ...page, entries: page.entries.map(withoutTags) }
    }
    return new ConsistentCopy({ read, query: whole.query, after, scratchPlace, logger })
  }

  /** The receipts from offset `from` to offset `until` that have not expired. */
  async *receipts(until: number, from: number = 0): AsyncGenerator<readonly HistoryEntry[], void, undefined> {
    let after = await this.#receiptsBefore(from)
    let end = Infinity
    let earliest = from
    let last = from
    for (let generation = this.#generation; after < end;) {
      const page = await this.#receiptsAfter(after, Infinity)
      const isRenumbered = after > 0 && page.generation !== generation
      generation = page.generation
      ;[after, end] = isRenumbered ? [0, Infinity] : [page.reached, Math.min(end, page.end)]
      if (isRenumbered) earliest = last
      // A later receipt would report a write that the copy does not have.
      const entries = isRenumbered
        ? []
        : page.entries.filter(({ offset }) => offset >= earliest && offset <= until)
      last = entries.at(-1)?.offset ?? last
      if (entries.length > 0) yield entries
    }
  }

  /** {@link events}, encoded for a move. */
  async *encodedEvents(after: number, until: number): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const events of this.events(after, until))
      yield encodeEntries(this.#storesTags ? events : events.map(withoutTags))
  }

  /** What follows the events up to offset `until` in a backup or a move: the receipts, and the registry. */
  async *encodedRest(until: number, purge?: PurgeStart): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const receipts of this.receipts(until))
      yield encodeEntries(receipts.map((receipt) => afterPurge(receipt, purge)))
    if (!this.#storesTags) return
    const { generation, registry } = await this.#receiptsAfter(0, 0)
    const isOfEvents = !this.#isMixed && generation === this.#generation
    // Without a registry, no event is known to have any process's tags.
    if (registry === undefined) return
    yield encodeEntries([
      { offset: until, timeMs: 0, registry: TypeRegistry.decode(registry).until(until, isOfEvents).encode() },
    ])
  }

  async #read(request: PageRequest): Promise<Page> {
    const page = await this.#source(request)
    this.#isMixed ||= page.entries.length > 0 && page.generation !== this.#generation
    return page
  }

  /** The number of a receipt after which every one from `offset` on follows. */
  async #receiptsBefore(offset: number): Promise<number> {
    let low = 0
    let high = offset === 0 ? 0 : (await this.#receiptsAfter(0, 0)).end
    while (low < high) {
      const middle = Math.floor((low + high) / 2)
      const { entries, reached } = await this.#receiptsAfter(middle, 1)
      if ((entries[0]?.offset ?? Infinity) < offset) low = reached
      else high = middle
    }
    return low
  }

  /** Waits until the node's index has caught up. */
  async #receiptsAfter(after: number, limit: number): Promise<Page> {
    for (;;) {
      const page = await this.#source({ ...whole, after, limit, isOfReceipts: true })
      if (page.end < Number.MAX_SAFE_INTEGER) return page
    }
  }
}
