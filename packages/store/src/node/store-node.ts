import { errorCode, limitRepeats, NewestValue } from '@quorate/base'
import { askedBy, type Asker } from '../protocol/asker.ts'
import { CommandGuard } from './rpc/command-guard.ts'
import type { StoreNodeOptions } from './node-options.ts'
import { Auditor, defaultAuditIntervalMs } from './audit/auditor.ts'
import { dispatchMessage } from './rpc/dispatch-message.ts'
import { Caller } from './rpc/caller.ts'
import { type Commands, commandsOf } from './rpc/commands-of.ts'
import { forwardThrough } from './rpc/forward-through.ts'
import { TransactionCallers } from './rpc/transaction-callers.ts'
import type { Change, ChangesOptions } from './watch/change.ts'
import type { NodeView } from '../protocol/messages/view-message.ts'
import { ChangeFeed } from './watch/change-feed.ts'
import type { Replicated } from './replica/snapshot.ts'
import { noBatch } from '../protocol/batch-codec.ts'
import { Mover } from './mover.ts'
import type { LastBatch, StoreCopy } from './replica/store-copy.ts'
import { Steps } from './watch/steps.ts'
import type { Attempt, Execute } from '../state-machine/commands/execute.ts'
import type { Folded } from './leader/command-executor.ts'
import { LeaderTerm } from './leader/leader-term.ts'
import { warnOfAddedChanges } from './schema/added-changes.ts'
import { recordedSchemaId } from '../protocol/announcements.ts'
import { announceSchema } from './rpc/announce-schema.ts'
import { readLocally } from './rpc/local-read.ts'
import type { CommandRequest, Reply } from '../protocol/reply.ts'
import type { Definition, Image, Uses } from '../schema/definition/parts.ts'
import { eventsCommand } from '../protocol/history/pages.ts'
import { EventHistory } from './events/event-history.ts'
import type { EventsOptions, SubscribeOptions } from './events/event-streams.ts'
import type { Projection, RunningProjection } from './projections/projection.ts'
import { Projections } from './projections/projections.ts'
import type { State } from '../state-machine/image/state.ts'
import { StoreError } from '../errors.ts'
import { closed, restoreIncomplete, stopped } from './node-errors.ts'
import type { ChangeReader, Following } from './watch/following.ts'
import { ReaderChain } from './watch/reader-chain.ts'
import { confirmed } from './read-barrier.ts'
import type { Follower, Leadership, Ordering } from '../protocol/ordering.ts'
import type { HistoryOptions, PastRecord } from './watch/history.ts'
import { Milestones } from './watch/milestones.ts'
import { readHistory } from './watch/read-history.ts'
import type { Members } from '../protocol/members.ts'
import { Observer } from './metrics/observer.ts'
import { StoreMeter } from './metrics/store-meter.ts'
import { Replica, type Step } from './replica/replica.ts'
import { DefaultCheck } from './schema/default-check.ts'
import { MigrationRunner } from './schema/migration-runner.ts'
import { SchemaGuard } from './schema/schema-guard.ts'
import type { Store } from './store.ts'

/**
 * One node of a store. It connects the stages that a command passes through:
 *
 * 1. `execute` validates and encodes the input. {@link Caller} numbers the request and sends it to the leader, again
 *    after a leader change.
 * 2. On the leader, `#answer` authorizes the request and looks for the result of an earlier attempt. The executor of the
 *    {@link LeaderTerm} runs the command and appends its records to the log backend.
 * 3. The backend passes each committed batch to `apply` on every node. {@link Replica} folds it and `#onStep` publishes
 *    the new image. The leader then sends the response.
 * 4. `Caller` resolves the call once `#publish` has shown it an image that contains the write.
 */
export class StoreNode<D extends Definition> implements Store<D> {
  readonly execute: Execute<D>
  readonly attempt: Attempt<D>
  readonly failed: Promise<Error>
  readonly eventHistory: EventHistory
  readonly #projections: Projections
  readonly #options: StoreNodeOptions<D>
  readonly #replica: Replica
  readonly #steps: Steps
  readonly #newest: NewestValue<State>
  readonly #caller: Caller
  readonly #mover: Mover
  readonly #guard: CommandGuard | undefined
  readonly #auditor: Auditor
  readonly #schema: SchemaGuard
  readonly #defaults: DefaultCheck
  readonly #migrations: MigrationRunner
  readonly #meter: StoreMeter | undefined
  readonly #observer: Observer
  readonly #milestones: Milestones
  readonly #feed: ChangeFeed<D>
  readonly #readPorts: Pick<StoreNodeOptions<D>, 'clock' | 'random' | 'logger'>
  readonly #transactions: TransactionCallers
  readonly #resolveFailed: (error: Error) => void
  #term: LeaderTerm | undefined
  #closing: Promise<void> | undefined
  /** The error for every call after the store has closed or failed. */
  #ended: StoreError | undefined

  constructor(options: StoreNodeOptions<D>) {
    const { engine, ordering, clock, random, limits, commandTimeoutMs, logger, metrics } = options
    this.#options = options
    this.#readPorts = { clock, random, logger: limitRepeats(logger, clock) }
    this.#guard = options.authorization && new CommandGuard(engine, options.authorization)
    const meter = metrics && new StoreMeter(metrics, clock, logger)
    this.#meter = meter
    this.#observer = new Observer({ store: this, nodeId: ordering.nodeId, clock, meter })
    this.#steps = new Steps(engine.empty, limits)
    this.#newest = new NewestValue(engine.empty)
    const { auditIntervalMs: intervalMs = defaultAuditIntervalMs } = options
    this.#auditor = new Auditor({ ...options, meter, intervalMs, onDiverged: (error) => this.#fail(error) })
    const countRecords = (records: Uint8Array): number => engine.countRecords(records)
    this.#milestones = new Milestones({ ordering, countRecords, folded: () => this.#replica.folded })
    this.#feed = new ChangeFeed({
      ...options,
      steps: this.#steps,
      newest: this.#newest,
      milestones: this.#milestones,
      restoredAt: () => this.restoredAt,
      ended: () => this.#ended,
    })
    this.#replica = new Replica({
      engine,
      clock,
      onStep: (step) => this.#onStep(step),
      onChange: (state) => this.#auditor.reached(state),
      onLoaded: (state) => this.#onLoaded(state),
    })
    this.#schema = new SchemaGuard(options, () => this.#replica.folded)
    this.#defaults = new DefaultCheck(options, () => this.#replica.folded)
    this.#migrations = new MigrationRunner(
      options,
      () => this.#replica.folded,
      () => this.barrier(),
    )
    const forward = forwardThrough(ordering, engine, () => meter?.add('store_forwarded_commands', 1))
    this.#caller = new Caller({
      clock,
      random,
      timeoutMs: commandTimeoutMs,
      offset: () => this.offset,
      appendFailure: () => ordering.appendFailure,
      send: (leaderId, request) => {
        if (leaderId === ordering.nodeId) return this.#answer(request)
        const send = (): Promise<Reply> => forward(leaderId, request)
        return (
          this.eventHistory.beforeSending(request)?.then(send) ??
          this.#migrations.hold(request.command, send) ??
          send()
        )
      },
    })
    this.eventHistory = new EventHistory({
      ...options,
      meter,
      replica: this.#replica,
      milestones: this.#milestones,
      caller: this.#caller,
      barrier: (signal) => this.barrier(signal && { signal }),
      ended: () => this.#ended,
    })
    this.#mover = new Mover(this, this.#caller)
    const onFailure = (): void => meter?.add('store_projection_failures', 1)
    this.#projections = new Projections(this.eventHistory, {
      catalog: engine.events,
      clock,
      logger,
      onFailure,
    })
    const folded = (): Folded => {
      this.#assertOpen()
      return this.#replica.folded
    }
    this.#transactions = new TransactionCallers({ ...options, folded, timeoutMs: commandTimeoutMs })
    const commands = commandsOf(engine, this.#caller, {
      watch: meter && ((call) => meter.called(call)),
      isFromNode: true,
    })
    this.execute = commands.execute
    this.attempt = commands.attempt
    const { promise, resolve } = Promise.withResolvers<Error>()
    this.failed = promise
    this.#resolveFailed = resolve
    void ordering.failed.then((error) => this.#fail(error))
  }

  /** Starts following the log. @returns when the locally committed batches are applied */
  async open(follow?: Ordering['follow']): Promise<void> {
    const { ordering } = this.#options
    ordering.serve((message, asker) =>
      dispatchMessage(message, {
        command: (request) => this.#answer(request, asker),
        read: (request) => this.#read(request, asker),
        view: () => this.#view(),
        audit: (report) => this.#auditor.answer(report),
      }),
    )
    const follower: Follower = {
      logger: this.#options.logger,
      apply: (batches) => {
        this.#milestones.pass(batches, this.#replica)
        if (this.#meter === undefined) this.#replica.apply(batches)
        else this.#meter.timeFold(() => this.#replica.apply(batches))
        this.eventHistory.applied(batches)
        this.#mover.applied(batches)
      },
      retainFrom: () => this.eventHistory.retainFrom(),
      snapshot: () => {
        this.#observer.snapshotBegan(this.#replica.folded)
        return this.#replica.snapshot()
      },
      snapshotMade: () => this.#observer.snapshotMade(),
      load: (contents) => this.#replica.load(contents).then(() => this.eventHistory.indexer?.loaded()),
      leadership: (leadership) => this.#leadership(leadership),
    }
    await (follow ?? ordering.follow.bind(ordering))(follower)
    this.eventHistory.start()
    if (follow !== undefined) return
    // A member of a quorum may still be catching up. It is checked when it becomes the leader.
    if (ordering.members === undefined) this.assertComplete()
    await this.#schema.opened(() => this.barrier())
    const { engine, logger } = this.#options
    warnOfAddedChanges(this.#replica.folded.memberSchemas.get(recordedSchemaId), engine.outline, logger)
  }

  /** See {@link MigrationRunner.completed}. */
  migrated(expectsLeader: boolean): Promise<void> {
    return this.#migrations.completed(expectsLeader)
  }

  get image(): Image<D> {
    return this.#options.engine.imageOf(this.#newest.current)
  }

  get offset(): number {
    return this.#newest.current.offset
  }

  get restoredAt(): number {
    return this.#replica.sessions.restoredAt
  }

  get historyStart(): number | undefined {
    return this.eventHistory.isOn ? this.#replica.history?.start : undefined
  }

  /** Equal on all nodes at the same offset, unless one has diverged. */
  get stateHash(): number {
    return this.#newest.current.hash
  }

  get members(): Members {
    const { members } = this.#options.ordering
    if (members !== undefined) return members
    throw new StoreError(
      'STORE_MEMBERS_FIXED',
      'the log backend of this store has no members to list or change',
    )
  }

  onBehalfOf(asker: Asker): Commands<D> {
    const { engine } = this.#options
    return commandsOf(engine, {
      call: (command, input, take, options) => this.#caller.call(command, input, take, options, asker),
    })
  }

  within(transaction: object): Commands<D> {
    return commandsOf(this.#options.engine, this.#transactions.of(transaction))
  }

  changes(options: ChangesOptions = {}): AsyncIterable<Change<D>> {
    return this.#feed.read(options)
  }

  follow(readers: readonly ChangeReader<D>[], options: ChangesOptions = {}): Following {
    const onFailure = this.#observer.readerFailed.bind(this.#observer)
    const from = { ...this.#options, feed: this.#feed, newest: this.#newest, onFailure }
    return new ReaderChain(from, readers, options)
  }

  async *history({ after = 0, until = this.offset, signal }: HistoryOptions = {}): AsyncGenerator<
    PastRecord<D>,
    void,
    undefined
  > {
    this.#assertOpen()
    try {
      yield* readHistory({ ...this.#options, milestones: this.#milestones }, this.offset, {
        after,
        until,
        signal,
      })
    } catch (error) {
      this.#assertOpen()
      throw error
    }
  }

  events(options?: EventsOptions): AsyncIterable<any> {
    return this.eventHistory.reader.events(options)
  }

  subscribe(options?: SubscribeOptions): AsyncIterable<any> {
    return this.eventHistory.reader.subscribe(options)
  }

  project<Tables extends Uses>(projection: Projection<Tables>): Promise<RunningProjection<Tables>> {
    return this.#projections.start(projection)
  }

  async barrier({ signal }: { readonly signal?: AbortSignal } = {}): Promise<number> {
    const { ordering, clock, commandTimeoutMs: timeoutMs } = this.#options
    await confirmed(ordering, { clock, timeoutMs, signal, assertOpen: () => this.#assertOpen() })
    return this.offset
  }

  get engine(): StoreNodeOptions<D>['engine'] {
    return this.#options.engine
  }

  get parts(): StoreNodeOptions<D> {
    return this.#options
  }

  /** The committed state of this node. @throws STORE_CLOSED, STORE_FAILED */
  replicated(): Replicated & {
    /** @deprecated Use `memberSchemas`. */
    readonly programs: Replicated['memberSchemas']
  } {
    this.#assertOpen()
    const { replicated } = this.#replica
    return { ...replicated, programs: replicated.memberSchemas }
  }

  /** @throws STORE_RESTORE_INCOMPLETE: serving this store would present an interrupted restore as an empty one */
  assertComplete(): void {
    if (this.#replica.isPartlyRestored) throw restoreIncomplete()
  }

  /** See {@link Mover.move}. */
  moveTo(
    copy: StoreCopy,
    after: LastBatch = { id: noBatch, now: 0 },
    isReady = (): Promise<void> => Promise.resolve(),
  ): Promise<void> {
    return this.#mover.move(copy, after, isReady)
  }

  async hasQuorum(): Promise<boolean> {
    return (await this.#options.ordering.hasQuorum?.()) ?? true
  }

  async snapshot(): Promise<void> {
    this.#assertOpen()
    await this.#options.ordering.snapshot()
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #leadership(leadership: Leadership): void {
    // The store may have been closed while it was opening.
    if (this.#ended !== undefined) return
    if (leadership.isOwn) {
      this.assertComplete()
      this.#schema.caughtUp()
    }
    this.#term?.end()
    const { folded } = this.#replica
    this.#term = leadership.isOwn
      ? new LeaderTerm(
          { ...this.#options, meter: this.#meter },
          leadership.term,
          folded,
          this.eventHistory.newChecks(),
        )
      : undefined
    this.#replica.setExecutor(this.#term?.executor)
    this.#auditor.leadership(leadership.leaderId)
    this.#migrations.leadership(leadership.leaderId, this.#term?.executor)
    this.eventHistory.leadership(leadership.leaderId, this.#term?.executor)
    this.#caller.leadership(leadership)
    this.#observer.leads(this.#term?.number)
    if (leadership.leaderId !== undefined)
      void announceSchema(this, this.#caller, this.#schema, (error) => this.#fail(error))
  }

  #view(): NodeView {
    const { offset, hash: stateHash } = this.#newest.current
    return { ...this.members.view(), offset, stateHash }
  }

  #read(request: CommandRequest, asker: Asker | undefined): Reply | Promise<Reply> {
    this.#assertOpen()
    const { engine } = this.#options
    return (
      this.#guard?.refusal(request, asker) ??
      (request.command === eventsCommand
        ? this.eventHistory.serve(request.input)
        : readLocally(engine, this.#newest.current, askedBy(request, asker), this.#readPorts))
    )
  }

  /** Handles a command that was addressed to this node as the leader. */
  #answer(request: CommandRequest, asker?: Asker): Promise<Reply> {
    const refusal = this.#guard?.refusal(request, asker)
    if (refusal !== undefined) return Promise.resolve(refusal)
    if (this.#term?.number !== request.term) return Promise.resolve({ kind: 'not-leader' })
    const known = this.#replica.sessions.recall(request.session, request.sequence)
    const { offset } = this.#replica.folded.state
    if (known.kind === 'answered' || known.kind === 'session-expired')
      return Promise.resolve({ ...known, offset })
    if (known.kind === 'acknowledged') return Promise.resolve({ kind: 'not-leader' })
    const resume = (): Promise<Reply> => this.#answer(request, asker)
    const held =
      this.eventHistory.hold(request, resume) ??
      this.#defaults.hold(request.command, resume) ??
      this.#migrations.hold(request.command, resume)
    if (held !== undefined) return held
    const reply = this.#term.executor.answer(askedBy(request, asker))
    return this.#meter?.executes(reply) ?? reply
  }

  #onStep(step: Step): void {
    this.#meter?.folded(step.state.offset - this.offset, step.records)
    this.#schema.applied()
    this.#steps.add(step)
    this.#publish(step.state)
  }

  #onLoaded(state: State): void {
    this.#schema.applied()
    this.#steps.reset(state)
    this.#milestones.forget()
    this.#auditor.reached(state)
    this.#publish(state)
    this.#observer.snapshotLoaded(this.#replica.folded)
  }

  #publish(state: State): void {
    this.#newest.set(state)
    this.#meter?.set('store_offset', state.offset)
    this.#caller.folded(state.offset)
  }

  #assertOpen(): void {
    if (this.#ended !== undefined) throw this.#ended
  }

  async #close(): Promise<void> {
    this.#end(closed())
    try {
      await this.#projections.close()
      await this.eventHistory.close()
    } finally {
      await this.#options.ordering.close()
    }
  }

  /** Stops the store after an unrecoverable error. */
  #fail(reason: Error): void {
    if (this.#closing !== undefined) return
    this.#options.logger.error({ err: reason, code: errorCode(reason) }, `the store stops: ${reason.message}`)
    this.#end(stopped(reason))
    this.#observer.stopped(reason)
    this.#resolveFailed(reason)
    // `close` returns the same promise, and so reports its failure.
    this.close().catch(() => undefined)
  }

  #end(why: StoreError): void {
    if (this.#ended !== undefined) return
    this.#ended = why
    this.#caller.close(why)
    this.#auditor.leadership(undefined)
    this.#migrations.stop()
    this.#term?.end()
    this.#term = undefined
    this.#observer.leads(undefined)
    this.#newest.close()
  }
}
