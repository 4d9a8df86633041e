import { raceSignal } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import { type Call, type Condition, decodeMetadata } from '../../protocol/history/call-options.ts'
import { type HistoryState, offsetFault } from '../../protocol/history/history-state.ts'
import { matches, type Query } from '../../protocol/history/query.ts'
import type { EntityKey } from '../../state-machine/entities/entity-key.ts'
import type { EntityPlan } from '../../state-machine/entities/entity-plans.ts'
import { EntityPending, type EntitySource } from '../../state-machine/entities/entity-reads.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { EntityCache } from '../../node/entities/entity-cache.ts'
import { erasuresIn, type ReadPage } from '../../client/events/erasures.ts'
import type { EventReader } from '../../client/events/event-reader.ts'
import { conditionFailed } from '../../client/calls/node-errors.ts'
import { assertAfterKept } from '../../node/leader/erased-after.ts'
import { type CallHashes, firstResult, hashesOf, principalsOfNodes } from '../../node/leader/receipts.ts'
import { laterEvents, laterReceipt, type Viewed } from './transaction-view.ts'

/** Dependencies of a {@link TransactionHistory}. */
export interface TransactionHistoryOptions {
  readonly catalog: EventCatalog
  /** The members of `EventHistory` that a transaction uses. */
  readonly history: {
    readonly reader: EventReader
    readonly entities: EntityCache
    readonly indexer: Indexer | undefined
    untilOn(signal: AbortSignal): Promise<void>
  }
  readonly state: () => HistoryState | undefined
}

/**
 * The history as a caller's transaction sees it: this node's index up to the start of the view, and then the batches of the view.
 * An append succeeds only at the end of that view, so no event can come between a check and the write.
 */
export class TransactionHistory {
  readonly #options: TransactionHistoryOptions

  constructor(options: TransactionHistoryOptions) {
    this.#options = options
  }

  /** @throws STORE_HISTORY_DISABLED, and the other reasons why the history is not on */
  untilOn(signal: AbortSignal): Promise<void> {
    return this.#options.history.untilOn(signal)
  }

  /** The hashes under which a key is looked up and stored. Release 0.13 stored the anonymous one also with an authorization. */
  hashesOf(command: string, input: Uint8Array, { idempotencyKey }: Call): CallHashes[] | undefined {
    if (idempotencyKey === undefined) return undefined
    return hashesOf(principalsOfNodes(false), command, idempotencyKey, input)
  }

  /** The result of an earlier call with the same key. @throws STORE_IDEMPOTENCY_MISMATCH, STORE_INDEX_FAILED */
  firstResult(
    view: Viewed,
    hashes: readonly CallHashes[],
    now: number,
    signal: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    return this.#withIndex(signal, (index) => {
      const receipt: EventIndex['receipt'] = (key, since) =>
        laterReceipt(view, key) ?? index.receipt(key, since)
      return firstResult({ receipt }, hashes, now)
    })
  }

  /** @throws STORE_CONDITION_FAILED, and the errors of `events` */
  async check(view: Viewed, { query, after }: Condition, signal: AbortSignal): Promise<void> {
    const { history, state } = this.#options
    const fault = offsetFault(state()!, after, view.state.offset)
    if (fault !== undefined) throw fault
    await this.#assertKept(query, after, signal)
    let [found] = laterEvents(view, this.#options.catalog, query, after)
    for (let from = after; found === undefined && from < view.base;) {
      const request = { query, after: from, until: view.base, limit: 1, waitMs: 0 }
      const { entries, reached } = await history.reader.page(request, signal)
      found = (entries as readonly EventEntry[]).find((event) => this.#stillMatches(event, query))
      from = reached
    }
    if (found !== undefined) throw conditionFailed(found.offset, after)
  }

  /** The entities of one command. Each is loaded when the command first asks for it. */
  entitiesOf(view: Viewed, call: Call | undefined, signal: AbortSignal): EntitySource {
    const loaded = new Map<string, () => unknown>()
    const before = (plan: EntityPlan, key: EntityKey): unknown => {
      const { name } = this.#options.history.entities.entryOf(plan, key)
      const known = loaded.get(name)
      if (known !== undefined) return known()
      const load = raceSignal(this.#load(view, plan, key, signal), signal).then(
        (state) => void loaded.set(name, () => state),
        (error: unknown) =>
          void loaded.set(name, () => {
            throw error
          }),
      )
      throw new EntityPending(load)
    }
    return { before, metadata: () => decodeMetadata(call?.metadata ?? new Uint8Array()) }
  }

  async #load(view: Viewed, plan: EntityPlan, key: EntityKey, signal: AbortSignal): Promise<unknown> {
    const { history, catalog } = this.#options
    key.detach()
    const { fold } = history.entities.entryOf(plan, key)
    const cached = await history.entities.read(plan, key, view.base)
    // A transaction with an older snapshot must not see later events.
    const from =
      cached.last <= view.state.offset
        ? cached
        : await fold.read(key, history.reader, view.base, false, signal)
    const entries = laterEvents(view, catalog, fold.query, from.reached)
    return fold.advance(key, from, { entries, reached: view.state.offset }).state
  }

  /** @throws STORE_CONDITION_FAILED if an erasure has taken the event at `after` out of the query */
  async #assertKept(query: Query, after: number, signal: AbortSignal): Promise<void> {
    const { offset: until = 0, newest = 0 } = this.#options.state()?.erasure ?? {}
    if (after === 0 || after > newest) return
    const read: ReadPage = (request) => this.#options.history.reader.page(request, signal)
    for await (const erasure of erasuresIn(read, after, until))
      await this.#withIndex(signal, (index) =>
        assertAfterKept(index, this.#options.catalog, { query, after }, erasure),
      )
  }

  /** Calls `read` once the index is current, and again after its repair if it is damaged. */
  async #withIndex<Result>(signal: AbortSignal, read: (index: EventIndex) => Result): Promise<Result> {
    const indexer = this.#options.history.indexer!
    for (;;) {
      await indexer.until(() => indexer.isCurrent, signal)
      signal.throwIfAborted()
      const index = indexer.isCurrent ? indexer.index : undefined
      if (index === undefined && indexer.failure !== undefined) throw indexer.failure
      try {
        if (index !== undefined) return read(index)
      } catch (error) {
        if (error instanceof StoreError) throw error
        indexer.report(error)
      }
    }
  }

  /** A stored tag that this definition no longer gives does not count, as in a read. */
  #stillMatches({ record }: EventEntry, query: Query): boolean {
    const { catalog } = this.#options
    const typeId = catalog.typeIdOf(record)
    const tags = catalog.tagsOf(record)
    return tags === undefined || query.some((filter) => matches(filter, { typeId, tags }))
  }
}
