import type { Logger } from '@quorate/base'
import { limitRepeats, within } from '@quorate/base/internal'
import { StoreError } from '../errors.ts'
import type { EventIndex } from '../event-index/event-index.ts'
import { Indexer } from '../event-index/indexer.ts'
import {
  assertRetainsHistory,
  currentGeneration,
  remainingOffsets,
} from '../protocol/history/history-state.ts'
import {
  decodePageRequest,
  historyCommand,
  historyRequests,
  type Page,
  type PageRequest,
} from '../protocol/history/pages.ts'
import { encodeRejection } from '../protocol/history/rejection.ts'
import { decodeReport } from '../protocol/history/type-registry.ts'
import type { OrderedBatch, Position } from '../protocol/ordering.ts'
import { type CommandRequest, failure, notLeader, type Reply } from '../protocol/reply.ts'
import type { TypeId } from '../state-machine/events/taggers.ts'
import { defaultEntityCacheBytes, EntityCache } from './entities/entity-cache.ts'
import { Editions } from './entities/edition.ts'
import { CallChecks } from './leader/call-checks.ts'
import type { CommandExecutor } from './leader/command-executor.ts'
import type { DiskGuard } from './disk-guard.ts'
import type { StoreMeter } from './metrics/store-meter.ts'
import { historyDisabled, stillImporting } from '../client/calls/node-errors.ts'
import type { PartOptions } from './node-options.ts'
import type { Replica } from './replica/replica.ts'
import type { Caller } from '../client/calls/caller.ts'
import type { Milestones } from './watch/milestones.ts'
import type { Purges } from './purge/purges.ts'
import { openReader } from '../client/events/open-reader.ts'
import type { EventReader } from '../client/events/event-reader.ts'
import { HistoryExport } from './events/history-export.ts'
import { HistoryRequester } from './events/history-requester.ts'
import { NodePages } from './events/node-pages.ts'
import { ReadTurns } from '../event-index/read-turns.ts'
import type { ReadPace } from './events/read-pace.ts'
import { RecordedEvents } from './events/recorded-events.ts'
import { HistoryKeeper, type TermPurges } from './rewrite/history-keeper.ts'
import { HistorySwitch } from './rewrite/history-switch.ts'
import { MarkWriter, TermEnded } from './rewrite/mark-writer.ts'
import { SubscriptionSessions } from './events/subscription-sessions.ts'
import type { TagComparison } from '../client/events/tags/tag-comparison.ts'
import { withStandingTags } from './events/standing-tags.ts'
import { bounds, type Trouble, troubleOf } from '../problems/problem.ts'
import { payloadBytes } from '../protocol/frame-limit.ts'
import { encodeFitting, lastPageBytes } from './events/fit-page.ts'
import type { ReturnPath } from '../protocol/return-path.ts'

/** Dependencies of an {@link EventHistory}. */
export interface EventHistoryOptions extends Pick<
  PartOptions,
  | 'engine'
  | 'ordering'
  | 'limits'
  | 'authorization'
  | 'commandTimeoutMs'
  | 'entityCacheBytes'
  | 'indexPlace'
  | 'scratchPlace'
  | 'wantsHistory'
  | 'clock'
  | 'random'
  | 'logger'
  | 'problems'
> {
  readonly replica: Replica
  readonly disk: DiskGuard | undefined
  readonly milestones: Milestones
  readonly caller: Pick<Caller, 'call'>
  readonly meter: StoreMeter | undefined
  readonly barrier: (signal: AbortSignal | undefined) => Promise<unknown>
  /** Why the store has ended, if it has. */
  readonly ended: () => StoreError | undefined
}

const pollMs = 10

/** The permanent history on one node: it requests and switches it on, keeps the index, and serves its events. */
export class EventHistory {
  readonly reader: EventReader
  readonly comparison: TagComparison
  /** Absent on a node without a disk, which reads from the leader. */
  readonly indexer: Indexer | undefined
  readonly entities: EntityCache
  readonly sessions: SubscriptionSessions
  readonly #options: EventHistoryOptions
  readonly #pages: NodePages
  readonly #reads: ReadTurns
  readonly #logger: Logger
  readonly #closed = new AbortController()
  /** This node has the option, or as the leader it was asked by one that has. */
  #isWanted: boolean
  #leaderId: number | undefined
  readonly #keeper: HistoryKeeper | undefined
  #checks: CallChecks | undefined
  /** While this node leads, and has an index. */
  #term:
    | {
        readonly marks: MarkWriter
        readonly switch: HistorySwitch
        readonly purges: TermPurges
        isKept: boolean
      }
    | undefined
  readonly #recorded: RecordedEvents
  #hasVerifiedTags = false
  readonly #requester: HistoryRequester

  constructor(options: EventHistoryOptions) {
    const { engine, replica, meter, indexPlace: place, clock, random, ended } = options
    const logger = (this.#logger = limitRepeats(options.logger, clock))
    const catalog = engine.events
    this.#options = options
    this.#recorded = new RecordedEvents(() => replica.folded.memberSchemas)
    this.#isWanted = options.wantsHistory === true
    const { reader, comparison } = openReader({
      ...options,
      catalog,
      logger,
      isRemote: place === undefined,
      source: (request, signal) => this.#pages.page(request, signal),
      lastErasure: () => replica.history?.erasure?.offset ?? 0,
      isClosed: () => ended()?.code === 'STORE_CLOSED',
    })
    this.reader = reader
    this.comparison = comparison
    const context = { catalog, taggers: comparison.taggers, recordedNames: () => this.recordedNames, logger }
    this.indexer =
      place &&
      new Indexer({
        ...options,
        ...context,
        place,
        onComplete: (index) => this.#verifyTags(index),
        applied: () => ({
          history: replica.history,
          purge: replica.purge,
          id: replica.folded.last.id,
          offset: replica.folded.state.offset,
        }),
        onIndexed: (offset) => this.#measure(offset),
        onRebuild: () => meter?.add('store_index_rebuilds', 1),
      })
    const { indexer } = this
    const keeping = { exportHistory: this.export.bind(this) }
    this.#keeper =
      indexer &&
      place &&
      new HistoryKeeper({ ...options, ...context, ...keeping, comparison, indexer, place })
    this.sessions = new SubscriptionSessions({ clock, random })
    const state = { assertOpen: () => this.#assertOpen(), isOn: () => this.isOn }
    this.#requester = new HistoryRequester({ ...options, ...state, isWanted: () => this.#isWanted, logger })
    this.#pages = new NodePages({
      ...options,
      logger,
      indexer,
      leaderId: () => this.#leaderId,
      ...state,
      becomesOn: (signal) => this.#requester.becomesOn(signal),
      recordedNames: context.recordedNames,
      hasVerifiedTags: () => this.#hasVerifiedTags,
      progress: () =>
        (this.#keeper?.steps ?? 0) +
        (replica.history?.generations?.next?.copied ?? 0) +
        (indexer?.successorProgress ?? 0),
    })
    this.#reads = new ReadTurns(() => indexer?.index?.reads ?? 0, clock)
    this.entities = new EntityCache({
      reads: this.#reads,
      catalog,
      clock,
      logger,
      meter,
      reader: this.reader,
      pageNow: (request) =>
        this.#pages.pageNow({ ...request, claim: comparison.claimFor(request.query, request.after) }),
      editions: new Editions(indexer, () => replica.history, catalog),
      indexChanged: async () =>
        indexer?.failure ? Promise.reject(indexer.failure) : indexer?.changed(pollMs),
      maxBytes: options.entityCacheBytes ?? defaultEntityCacheBytes,
    })
  }

  get isOn(): boolean {
    return this.#options.replica.history?.phase === 'complete'
  }

  /** This node has requested the history, which has not begun, and which the leader has not refused. */
  get isExpected(): boolean {
    return this.#requester.isExpected && this.#options.replica.history === undefined
  }

  /** The history has not begun, although this node wants it or has been asked for it as the leader. */
  get isRequested(): boolean {
    return this.#isWanted && this.#options.replica.history === undefined
  }

  /** See the metric `store_rewrite_remaining`. */
  get rewriteRemaining(): number {
    const { history } = this.#options.replica
    if (history?.generations === undefined) return 0
    const { id } = currentGeneration(history)
    return remainingOffsets(history) || Number((this.indexer?.index?.generation ?? id) !== id)
  }

  *troubles(): Generator<Trouble | undefined, void, undefined> {
    const { indexer } = this
    if (indexer === undefined || !this.isOn) return
    if (indexer.failure !== undefined) yield troubleOf('STORE_INDEX_FAILED', indexer.failure)
    else if (!indexer.isNewest) {
      const message =
        'the event index is behind the log, and does not advance; check the disk, and the other problems of this node'
      yield { code: 'STORE_INDEX_PENDING', message, afterMs: bounds.stallMs, progress: indexer.progress }
    }
    // The processes of a shared log take turns, so none may lead for long enough to notice.
    const isShared = this.#options.ordering.members === undefined
    if (this.#term !== undefined || isShared)
      yield* this.#keeper!.troubles(isShared ? bounds.longMs : bounds.stallMs)
  }

  /** By record id, the names of the events that any definition has recorded. */
  get recordedNames(): ReadonlyMap<TypeId, string> {
    return this.#recorded.names
  }

  /** Starts reading the whole history, which must be on. */
  export(signal?: AbortSignal): Promise<HistoryExport> {
    return HistoryExport.open(this.#pages.page.bind(this.#pages), this.indexer === undefined, signal)
  }

  /** Call it once the log can be read. */
  start(): void {
    for (const type of this.#isWanted || this.isOn ? this.#options.engine.events.withHiddenTags : [])
      this.#logger.warn(
        { code: 'STORE_VERSION_UNDECLARED', type },
        `the tags of ${type} are a bound function, whose changes the store cannot see; declare tagsVersion`,
      )
    this.indexer?.start()
    if (this.#isWanted && !this.isOn) void this.#requester.keepAsking(this.#closed.signal)
  }

  applied(batches: readonly OrderedBatch[]): void {
    this.indexer?.applied(batches)
    this.entities.applied()
    this.#keep()
    if (this.indexer === undefined) this.#measure(undefined)
  }

  loaded(): void {
    this.indexer?.loaded()
  }

  /** See `Follower.retainFrom`. Until the history is on, everything is retained, so that it can start as early as possible. */
  retainFrom(): Position | undefined {
    const { history, purge } = this.#options.replica
    if (this.indexer === undefined || (history === undefined && !this.#isWanted)) return undefined
    return history === undefined || history.phase === 'importing'
      ? 0
      : Math.max(history.position, purge?.ready?.keptFrom ?? 0)
  }

  /** The checks for a new term of this node. */
  newChecks(): CallChecks | undefined {
    const { engine, replica, clock, commandTimeoutMs, authorization, limits } = this.#options
    const { indexer, comparison } = this
    const history = () => replica.history
    const committed = () => replica.folded.state.offset
    const waitMs = commandTimeoutMs / 2
    const hasAuthorization = authorization !== undefined
    const parts = { catalog: engine.events, comparison, history, committed, clock, waitMs, hasAuthorization }
    const recorded = { recordedNames: () => this.recordedNames, recordedMasks: () => this.#recorded.masked }
    const maxEventBytes = payloadBytes(limits.maxFrameBytes)
    return (this.#checks =
      indexer &&
      new CallChecks({
        ...parts,
        ...recorded,
        engine,
        indexer,
        maxEventBytes,
        cache: this.entities,
        reads: this.#reads,
      }))
  }

  /** `executor` is given if this node leads. */
  leadership(
    leaderId: number | undefined,
    executor: CommandExecutor | undefined,
    purges: Pick<Purges, 'leadership'>,
  ): void {
    const options = this.#options
    this.#leaderId = leaderId
    this.#term?.marks.end()
    this.#term = undefined
    if (executor === undefined) this.#checks = undefined
    const keeper = this.#keeper
    if (executor === undefined || this.#checks === undefined || keeper === undefined)
      return void purges.leadership(undefined)
    const marks = new MarkWriter({ ...options, executor, checks: this.#checks })
    const context = {
      catalog: options.engine.events,
      taggers: this.comparison.taggers,
      recordedNames: () => this.recordedNames,
    }
    this.#term = {
      marks,
      purges: purges.leadership({ marks, keeper })!,
      switch: new HistorySwitch({ ...options, ...context, marks, logger: this.#logger }),
      isKept: false,
    }
    // An earlier leader may have left it unfinished.
    if (this.#isWanted || options.replica.history?.phase === 'importing') void this.#term.switch.run()
    this.#keep()
  }

  /** Lets the leader know that this node wants the history, before it gets a call that needs it. */
  beforeSending({ command, options }: CommandRequest): Promise<unknown> | undefined {
    if (
      this.isOn ||
      !this.#isWanted ||
      (options === undefined && !this.#options.engine.usesEntities(command))
    )
      return undefined
    return this.#requester.askOnce()
  }

  /**
   * On the leader, holds back a call that needs the history.
   *
   * @returns undefined if the command may run now; otherwise its reply, from `resume` if the history is on in time
   */
  hold({ options }: CommandRequest, resume: () => Promise<Reply>): Promise<Reply> | undefined {
    if (options === undefined || (this.isOn && this.indexer)) return this.#checks?.wait(options)?.then(resume)
    return this.#switchOn().then((refusal) => refusal ?? resume())
  }

  /** On the leader, handles the input of {@link historyCommand}. */
  answer(input: Uint8Array): Promise<Reply> {
    if (input[0] === historyRequests.report) return this.#record(input.subarray(1))
    if (input[0] === historyRequests.switchOn) this.#isWanted = true
    return this.#switchOn().then((refusal) => {
      const { offset } = this.#options.replica.folded.state
      return refusal ?? { kind: 'answered', answer: new Uint8Array(), offset }
    })
  }

  /** Responds to another process's request for a page. @param pace - that of its session, if it has one */
  async serve(
    input: Uint8Array,
    signal?: AbortSignal,
    pace?: ReadPace,
    maxBytes = Infinity,
    path?: ReturnPath,
  ): Promise<Reply> {
    const request = { ...decodePageRequest(input), isOfSubscription: pace !== undefined, maxBytes }
    if (request.claim === undefined) throw new RangeError('the request for a page has no claim')
    request.maxBytes = lastPageBytes(request, maxBytes)
    const answer = await this.#pages.page(request, signal, pace, path).then(
      (found) => encodeFitting(this.#forOtherProcess(found, request), request, maxBytes),
      (error: unknown) => {
        if (error instanceof StoreError) return encodeRejection(error)
        throw error
      },
    )
    return { kind: 'answered', answer, offset: 0 }
  }

  /** @throws STORE_HISTORY_DISABLED, STORE_HISTORY_UNSUPPORTED, STORE_UPGRADE_PENDING, STORE_NO_LEADER */
  async untilOn(signal?: AbortSignal): Promise<void> {
    while (!(await this.#requester.becomesOn(signal)));
  }

  /** Resolves when the index has caught up with the image, or has failed. */
  async untilIndexed(): Promise<void> {
    const { indexer } = this
    await indexer?.until(() => indexer.isCurrent || !this.isOn, this.#closed.signal)
  }

  async close(): Promise<void> {
    this.#reads.flush()
    this.#closed.abort()
    this.sessions.close()
    this.#term?.marks.end()
    await this.indexer?.close()
  }

  #forOtherProcess(page: Page, request: PageRequest): Page {
    const { engine } = this.#options
    const registry = this.indexer?.index?.registry
    const { taggers } = this.comparison
    return registry ? withStandingTags(page, request, { catalog: engine.events, taggers, registry }) : page
  }

  #keep(): void {
    if (this.#term?.isKept !== false || !this.isOn) return
    this.#term.isKept = true
    void this.#keeper?.run(this.#term.marks, this.#term.purges)
  }

  #measure(indexed: number | undefined): void {
    const { meter, replica } = this.#options
    if (indexed !== undefined) meter?.set('store_indexed_offset', Math.max(0, indexed))
    if (replica.history?.generations !== undefined)
      meter?.set('store_rewrite_remaining', this.rewriteRemaining)
  }

  async #record(report: Uint8Array): Promise<Reply> {
    try {
      if (this.#term !== undefined) await this.#keeper?.record(this.#term.marks, decodeReport(report))
      return { kind: 'answered', answer: new Uint8Array(), offset: 0 }
    } catch (error) {
      return error instanceof TermEnded ? notLeader : failure(historyCommand, error)
    }
  }

  /** A change in a function that `tags` calls shows in neither text nor version, but may show in stored events. */
  #verifyTags(index: EventIndex): void {
    const { comparison } = this
    for (const typeId of this.#options.engine.events.sampleTags.keys()) {
      const tagger = comparison.taggers.get(typeId) as string
      const [doubt] = index.registry.doubts(new Map([[typeId, tagger]]))
      for (const event of index.sampleOf(typeId)) {
        const isInDoubt = doubt !== undefined && event.offset > doubt.after && event.offset <= doubt.until
        if (!isInDoubt && comparison.taggers.get(typeId) === tagger) comparison.verify(event)
      }
    }
    this.#hasVerifiedTags = true
  }

  /** @returns undefined if the history is on; otherwise the reply to a call that needs it */
  async #switchOn(): Promise<Reply | undefined> {
    const { replica, clock, commandTimeoutMs } = this.#options
    try {
      if (replica.history === undefined && !this.#isWanted) throw historyDisabled()
      if (this.#term === undefined)
        assertRetainsHistory({ retainsHistory: 'its leader has no place for an index' })
    } catch (error) {
      return failure(historyCommand, error)
    }
    const reply = await within(clock, commandTimeoutMs / 2, this.#term!.switch.run(), 'late' as const)
    return reply === 'late' ? failure(historyCommand, stillImporting()) : reply
  }

  #assertOpen(): void {
    const ended = this.#options.ended()
    if (ended !== undefined) throw ended
  }
}
