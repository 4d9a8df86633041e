import type { Clock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import { finalBatch } from '../../protocol/batch-codec.ts'
import { receiptLifetimeMs } from '../../protocol/history/history-entry.ts'
import { type HistoryState, offsetFault } from '../../protocol/history/history-state.ts'
import type { Page, PageRequest } from '../../protocol/history/pages.ts'
import { comparedIn, type TagClaim } from '../../protocol/history/tag-claim.ts'
import { doubtsAbout } from '../../protocol/history/type-registry.ts'
import { moved } from '../../protocol/reply.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import type { Replica } from '../replica/replica.ts'
import type { ReadPace } from './read-pace.ts'
import type { ReturnPath } from '../../protocol/return-path.ts'

/** Dependencies of {@link localPage}. */
export interface LocalPagesSource {
  readonly indexer: Indexer
  readonly replica: Pick<Replica, 'folded' | 'history'>
  readonly barrier: (signal: AbortSignal | undefined) => Promise<unknown>
  readonly assertOpen: () => void
  readonly recordedNames: () => ReadonlyMap<TypeId, string>
  /** This node has checked its taggers against stored events, which may change them. */
  readonly hasVerifiedTags: () => boolean
  /** See `Page.doubt`. */
  readonly progress: () => number
  readonly clock: Clock
}

const maxEvents = 512
/** The most milliseconds that a request may ask to wait. */
export const maxWaitMs = 10_000
/** Milliseconds after which a request that waits for the index gets an empty page, so that a remote caller does not time out. */
const indexWaitMs = 200

/**
 * Reads a page from this node's index. The history must be complete.
 *
 * @throws STORE_HISTORY_GONE, STORE_HISTORY_LOST, STORE_MOVED, the indexer's failure, and what `barrier` and `assertOpen` throw
 */
export async function localPage(
  source: LocalPagesSource,
  given: PageRequest,
  signal: AbortSignal | undefined,
  pace: ReadPace,
  path?: ReturnPath,
): Promise<Page> {
  const { indexer, replica, clock } = source
  const isAhead = given.isOfReceipts !== true && given.after > replica.folded.state.offset
  if (given.isLinearizable === true || isAhead) await source.barrier(signal)
  const beganMs = clock.now()
  const request = { ...given }
  for (;;) {
    const turn = pace.enter(path, pace.outerPace(request.after, replica.folded.state.offset))
    if (turn !== undefined) await turn
    const { state, last } = replica.folded
    let page: Page | undefined
    try {
      source.assertOpen()
      signal?.throwIfAborted()
      page = (request.isOfReceipts === true ? receiptsIn : eventsIn)(source, request)
    } catch (error) {
      if (error instanceof StoreError || (signal?.aborted && error === signal.reason)) throw error
      indexer.report(error)
    } finally {
      pace.leave(page?.entries)
    }
    if (page === undefined && indexer.failure !== undefined) throw indexer.failure
    if (page?.doubt !== undefined) return page
    const isNews =
      page?.entries.length || (request.reportsProgress === true && page?.reached !== request.after)
    if (page !== undefined && (isNews || request.waitMs === 0 || request.backwards === true)) {
      // A search that ended at its limit of work has held the event loop for long enough.
      if (
        page.entries.length === 0 &&
        page.reached !== (request.backwards === true ? request.after : page.end)
      )
        await afterOthers()
      return page
    }
    if (page?.reached === state.offset && last.id === finalBatch)
      throw new StoreError(moved.code, moved.message)
    request.after = page?.reached ?? request.after
    const leftMs = beganMs + (Math.min(request.waitMs, maxWaitMs) || indexWaitMs) - clock.now()
    if (leftMs <= 0)
      return page ?? noProgress(request, request.isOfReceipts === true ? Infinity : state.offset)
    const hasMore = page !== undefined && page.reached < page.end
    // The index reports each event after its offset. Any other reader looks again at every change.
    const awaitsMatch = request.reportsProgress !== true && page?.reached === indexer.offset
    if (hasMore) await afterOthers()
    else if (awaitsMatch) await indexer.matched(request.query, leftMs, pace.timers, signal)
    else await indexer.changed(leftMs, signal)
  }
}

/** A complete page of events, if the index can give one at once. @throws STORE_HISTORY_GONE, STORE_HISTORY_LOST */
export function localPageNow(source: LocalPagesSource, request: PageRequest): Page | undefined {
  try {
    const page = eventsIn(source, request)
    return page?.doubt === undefined ? page : undefined
  } catch (error) {
    if (error instanceof StoreError) throw error
    source.indexer.report(error)
    return undefined
  }
}

/** The page of a node that cannot read yet. */
export function noProgress({ after, until, backwards }: PageRequest, offset: number): Page {
  const end = Math.min(until, offset, Number.MAX_SAFE_INTEGER)
  return { entries: [], reached: backwards === true ? end : after, end }
}

/** @returns undefined if the index is not far enough */
function eventsIn(source: LocalPagesSource, request: PageRequest): Page | undefined {
  const { indexer, replica } = source
  const { backwards = false, isComparison = false } = request
  const claim = request.claim as TagClaim
  const history = replica.history as HistoryState
  const { offset } = replica.folded.state
  const end = Math.min(request.until, offset)
  // The newest events can be read even if the oldest are gone.
  const skipsStart = isComparison || (backwards && end > history.start)
  const after = skipsStart ? Math.max(request.after, history.start) : request.after
  const fault = isComparison ? undefined : offsetFault(history, after, offset)
  if (fault !== undefined) throw fault
  if (after >= end)
    return { entries: [], reached: backwards ? end : after, end, generation: indexer.index?.generation }
  const indexed = Math.min(end, indexer.offset)
  if (backwards ? indexed < end : indexed <= after) return undefined
  // An index that lags still has events that were erased later.
  if (indexer.offset < (history.erasure?.offset ?? 0)) return undefined
  if (!source.hasVerifiedTags() && (isComparison || request.query.some(({ tags }) => tags.length > 0)))
    return undefined
  const index = indexer.index as EventIndex
  // One that is ahead lacks events whose erasure this node could not tell its readers of.
  if (index.erased.last > offset) return undefined
  const { registry, generation } = index
  const doubts = registry.doubts(claim.taggers, Math.max(after, comparedIn(claim, generation)))
  if (isComparison && doubts.length === 0) return { entries: [], reached: indexed, end, generation }
  const firstDoubt = Math.min(
    ...(isComparison ? doubts : doubtsAbout(request.query, doubts, indexed)).map((doubt) => doubt.after),
  )
  const until = isComparison ? indexed : Math.min(indexed, firstDoubt)
  if (backwards ? until < end : until <= after)
    return { entries: [], reached: backwards ? end : after, end, generation, doubt: source.progress() }
  const query = isComparison
    ? [{ tags: [], typeIds: doubts.map(({ typeId }) => typeId) }]
    : registry.withLinks(request.query, claim.taggers)
  const { events: entries, reached } = index.search(query, {
    after: isComparison ? firstDoubt : after,
    until,
    backwards,
    limit: Math.min(request.limit, maxEvents),
    maxBytes: request.maxBytes,
    omitsTags: index.storesTags && request.omitsTags,
  })
  const unknown =
    entries.length === 0 ? [] : [...source.recordedNames()].filter(([typeId]) => !claim.taggers.has(typeId))
  return { entries, reached, end, generation, names: unknown.length === 0 ? undefined : new Map(unknown) }
}

function receiptsIn(
  { indexer, replica, clock }: LocalPagesSource,
  { after, limit }: PageRequest,
): Page | undefined {
  if (!indexer.isCurrent) return undefined
  const index = indexer.index as EventIndex
  const registry = index.storesTags && after === 0 ? index.registry.encode() : undefined
  const now = Math.min(replica.folded.last.now, clock.wallTime())
  const from =
    after > 0 ? Math.max(after, index.deletedReceipts) : index.receiptsBefore(now - receiptLifetimeMs)
  const end = index.receiptCount
  const entries = index.receipts(from, Math.min(limit, maxEvents))
  return { entries, reached: from + entries.length, end, generation: index.generation, registry }
}
