import { type Cancel, errorCode } from '@quorate/base'
import { errorText, NewestValue } from '@quorate/base/internal'
import type { TableDirectory } from '../../disk-tables/table-directory.ts'
import { StoreError } from '../../errors.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import { parseQuery } from '../../protocol/history/query.ts'
import type { Image, Uses } from '../../schema/definition/parts.ts'
import { nameFault } from '../../schema/tags.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { Taggers } from '../../state-machine/events/taggers.ts'
import { skipsUnknownOf } from '../../client/events/event-decoder.ts'
import type { EventReader } from '../../client/events/event-reader.ts'
import { checkpointNameOf } from './checkpoint-name.ts'
import {
  type Checkpoint,
  type CheckpointName,
  Checkpoints,
  type ProjectionStorage,
  type Taken,
  typesOf,
  withoutCheckpoints,
} from './checkpoints.ts'
import { DiskCheckpoints, ownerOf } from './disk-checkpoints.ts'
import { ProjectionBuilder, type ProjectionBuilderOptions, Stopped } from './projection-builder.ts'
import { ProjectionMachine } from './projection-machine.ts'
import { noticeType, type Projection, type RunningProjection } from './projection.ts'
import { bounds, type Trouble, troubleOf } from '../../problems/problem.ts'
import { Retry, type RetryPorts } from '../../problems/retry.ts'

/** Dependencies of a {@link ProjectionRunner}. */
export interface ProjectionRunnerOptions extends RetryPorts {
  readonly catalog: EventCatalog
  readonly reader: EventReader
  readonly taggers: Taggers
  /** Without one, the projection is built at every start. */
  readonly indexer: Indexer | undefined
  /** Without one, its disk tables are on the heap. */
  readonly directory: TableDirectory | undefined
  readonly storeOffset: () => number
  /** See `purgedUntil`. */
  readonly purgedUntil: () => number
  readonly onFailure: () => void
  readonly onClosed: () => void
}

const backoff = { minMs: 1_000, maxMs: 1_000 }
/** The indexer reports its failure, and keeps trying. A node without an index asks the leader for erasures. */
const passing: ReadonlySet<string | undefined> = new Set([
  'STORE_INDEX_FAILED',
  'STORE_NO_LEADER',
  'STORE_UNREACHABLE',
  'STORE_SCRATCH_FAILED',
])

/** Runs one projection: it serves what its builder has folded, and keeps its checkpoints. */
export class ProjectionRunner<Tables extends Uses> implements RunningProjection<Tables> {
  readonly failed: Promise<Error>
  readonly #options: ProjectionRunnerOptions
  readonly #name: string
  readonly #parts: ProjectionBuilderOptions
  readonly #machine: ProjectionMachine
  readonly #nameCode: () => CheckpointName
  /** The text of a handler does not show a change in what it calls, so only a `version` vouches for a checkpoint. */
  readonly #resumes: boolean
  #storage: ProjectionStorage
  /** Aborts when the projection starts over, or stops. */
  #build = new AbortController()
  readonly #current: NewestValue<Checkpoint>
  #builder: ProjectionBuilder
  readonly #stop = new AbortController()
  readonly #resolveFailed: (error: Error) => void
  #failure: StoreError | undefined
  /** Why it cannot advance, while it waits for room on the disk. */
  #obstacle: StoreError | undefined
  #running: Promise<void> | undefined
  #saving: Promise<void> | undefined
  #savedOffset: number
  #unsavedEvents = 0
  /** Why the last checkpoint was not saved. */
  #saveFailure: { readonly message: string; readonly atMs: number } | undefined
  #isLoaded = false
  #closing: Promise<void> | undefined
  #unwatch: Cancel | undefined

  /** @throws STORE_DEFINITION_INVALID, STORE_QUERY_INVALID */
  constructor(projection: Projection<Tables>, options: ProjectionRunnerOptions) {
    const { name, handlers, options: given } = projection
    const fault = nameFault(name)
    if (fault !== undefined)
      throw new StoreError('STORE_DEFINITION_INVALID', `the name of a projection: ${fault}`)
    const { catalog } = options
    const types = Object.keys(handlers).filter((type) => type !== noticeType && handlers[type] !== undefined)
    const { query, after } = parseQuery({ ...given, types }, catalog, `projection ${name}`, [
      'version',
      'rebuildOn',
      'unknown',
    ])
    this.#options = options
    this.#name = name
    const selection = {
      query,
      skipsUnknown: skipsUnknownOf(given, `projection ${name}`),
      marksCommandEnds: true,
    }
    if (![undefined, 'text', 'version'].includes(given.rebuildOn))
      throw new StoreError(
        'STORE_DEFINITION_INVALID',
        `projection ${name}: rebuildOn must be 'text' or 'version'`,
      )
    this.#resumes = given.version !== undefined
    this.#machine = new ProjectionMachine(projection)
    const { engine } = this.#machine
    const code = { projection, outline: engine.outline, query, after, catalog, taggers: options.taggers }
    this.#nameCode = () => ({ ...checkpointNameOf(code), packed: typesOf(engine) })
    this.#parts = {
      ...options,
      machine: this.#machine,
      selection,
      after,
      handlesNotices: handlers[noticeType] !== undefined,
      reset: (use) => this.#whenNotSaving(() => use(this.#storage.reset())),
      assertIntact: () => {
        if (this.#storage.isDamaged === true) throw new Error('its files are damaged')
      },
      onNotice: (offset) => this.#storage.noticed?.(offset),
      onAdvance: (events) => this.#advanced(events),
    }
    this.#storage = withoutCheckpoints(engine)
    this.#builder = new ProjectionBuilder(this.#parts, { state: this.#storage.reset(), offset: after })
    this.#current = new NewestValue(this.#builder.served)
    this.#savedOffset = after
    ;({ promise: this.failed, resolve: this.#resolveFailed } = Promise.withResolvers<Error>())
  }

  /** The engine of the projection's own tables. */
  get engine(): ProjectionMachine['engine'] {
    return this.#machine.engine
  }

  get image(): Image<Tables> {
    return this.#machine.engine.imageOf(this.#current.current.state) as Image<Tables>
  }

  get offset(): number {
    return this.#current.current.offset
  }

  /** Resolves when the checkpoint is loaded, if there is one. The projection then catches up in the background. */
  start(): Promise<void> {
    this.#unwatch = this.#options.problems?.watch(() => this.#troubles())
    const loaded = this.#load()
    // The caller gets a failure to load.
    this.#running = loaded
      .then(
        () => this.#run(),
        () => undefined,
      )
      .finally(() => this.#current.close())
    return loaded
  }

  async reached(offset: number, { signal }: { readonly signal?: AbortSignal } = {}): Promise<Image<Tables>> {
    if (!(offset >= 0)) throw new TypeError(`reached: ${String(offset)} is not an offset`)
    for await (const current of this.#current.read(signal)) {
      if (current.offset >= offset) return this.image
      if (this.#obstacle !== undefined) throw this.#obstacle
    }
    signal?.throwIfAborted()
    throw (
      this.#failure ??
      new StoreError(
        'STORE_CLOSED',
        `the projection ${this.#name} was closed before it reached offset ${offset}`,
      )
    )
  }

  /**
   * Resolves when the projection's files hold nothing that the erasures up to offset `until` have erased. So
   * does its image, unless the projection has stopped.
   */
  async purge(until: number): Promise<void> {
    const isClean = (): boolean => this.#isLoaded && this.#builder.cleanUntil >= until
    for await (const _ of this.#current.read()) if (isClean()) break
    await this.#whenNotSaving(() => {
      if (this.#closing !== undefined) return undefined
      return this.#asSave(isClean() ? this.#purgeFiles(until) : this.#storage.discard?.())
    })
    // Wait for a close in progress, because the caller then deletes the files of closed projections.
    await this.#closing
  }

  /** Its node is about to close it, and its owner must learn `why`. */
  abandon(why: StoreError): void {
    this.#resolveFailed((this.#failure ??= why))
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close())
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(): Promise<void> {
    this.#unwatch?.()
    this.#stop.abort()
    this.#build.abort()
    await this.#storage.stopRetrying?.()
    await this.#running
    await this.#saving
    if (this.offset > this.#savedOffset) await this.#save()
    await this.#storage.close?.()
    this.#options.onClosed()
  }

  *#troubles(): Generator<Trouble, void, undefined> {
    const projection = this.#name
    const details = { projection }
    if (this.#failure !== undefined) yield { ...troubleOf('STORE_PROJECTION_FAILED', this.#failure), details }
    else if (this.#isLoaded && this.offset < this.#options.storeOffset()) {
      const why = this.#obstacle?.message ?? 'check the other problems of this node'
      const message = `the projection ${projection} is behind the store, and does not advance: ${why}`
      yield {
        code: 'STORE_PROJECTION_STALLED',
        message,
        details,
        afterMs: bounds.stallMs,
        progress: `${this.#builder.draft.offset} ${this.#builder.copied}`,
      }
    }
    if (this.#saveFailure === undefined) return
    const message = `cannot save the checkpoint of the projection ${projection}, so its next start takes longer: ${this.#saveFailure.message}`
    yield {
      code: 'STORE_MAINTENANCE_FAILED',
      message,
      details: { task: 'checkpoint', projection },
      afterMs: bounds.stallMs,
    }
  }

  async #load(): Promise<void> {
    const { indexer } = this.#options
    await indexer?.until(() => indexer.index !== undefined, this.#stop.signal)
    // The node has checked its taggers by now.
    this.#storage = await this.#openStorage()
    const loaded = this.#resumes ? await this.#lastCheckpoint() : undefined
    this.#isLoaded = true
    this.#startAt(loaded)
  }

  async #openStorage(): Promise<ProjectionStorage> {
    const { indexer, directory, clock, random, logger } = this.#options
    const { engine } = this.#machine
    const name = this.#name
    const options = { engine, clock, name, code: this.#nameCode() }
    if (directory !== undefined && engine.diskTables.length > 0) {
      const onDamage = (err: StoreError): void => {
        logger.warn({ code: err.code, err, projection: name }, err.message)
        if (this.#storage.isDamaged === true) this.#build.abort()
      }
      return DiskCheckpoints.open({ ...options, indexer, directory, random, onDamage })
    }
    if ((await directory?.owners())?.includes(ownerOf(name))) await directory?.remove(ownerOf(name))
    return indexer === undefined ? withoutCheckpoints(engine) : new Checkpoints({ ...options, indexer })
  }

  async #lastCheckpoint(): Promise<Checkpoint | undefined> {
    const { indexer, logger } = this.#options
    try {
      return await indexer?.withCheckpoints(() => this.#storage.load(indexer.index))
    } catch (err) {
      if (!this.#stop.signal.aborted)
        logger.warn(
          { err, projection: this.#name },
          'cannot load the checkpoint of a projection; building it again',
        )
      return undefined
    }
  }

  /** @param checkpoint - without one, it starts over */
  #startAt(checkpoint: Checkpoint | undefined): void {
    const start = checkpoint ?? { state: this.#storage.reset(), offset: this.#parts.after }
    this.#builder = new ProjectionBuilder(this.#parts, start)
    this.#current.set(start)
    this.#savedOffset = start.offset
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop
    using retry = new Retry(this.#options, {
      code: 'STORE_PROJECTION_STALLED',
      details: { projection: this.#name },
      what: `the projection ${this.#name} cannot advance`,
      backoff,
      steadyMs: bounds.outageMs,
      afterMs: bounds.stallMs,
      isLoggedByLoop: true,
    })
    while (!signal.aborted) {
      let failure: unknown = 'its files are damaged'
      this.#build = new AbortController()
      try {
        if (this.#storage.isDamaged === true) this.#startAt(undefined)
        await this.#builder.follow(this.#build.signal)
        if (this.#storage.isDamaged !== true) return
      } catch (cause) {
        if (signal.aborted || errorCode(cause) === 'STORE_CLOSED') return
        if (cause instanceof Stopped) return this.#fail(cause.offset, cause.cause, cause.isUnreadable)
        if (this.#storage.isDamaged !== true && !isPassing(cause)) return this.#fail(this.offset + 1, cause)
        failure = cause
      }
      await retry.wait(failure, signal)
    }
  }

  async #advanced(events: number): Promise<void> {
    const { draft, served } = this.#builder
    this.#current.set(served)
    this.#unsavedEvents += events
    const isDue = this.#storage.isDue(draft.state, this.#unsavedEvents) || this.#isSaveOverdue
    // A draft that is not served cannot become a checkpoint, so it is saved only if its rows must leave the heap.
    if (!isDue || (draft !== served && this.#storage.isFull !== true)) return
    if (this.#saving === undefined) void this.#asSave(this.#save())
    else await this.#untilRoom(this.#storage)
  }

  async #purgeFiles(until: number): Promise<void> {
    await this.#storage.purge?.(until, () => this.#take())
    // The purge drops a checkpoint from before `until`. Without a new one, the next start would begin with
    // empty tables.
    if (this.#savedOffset < until) await this.#save()
  }

  /** Calls `run` in a tick in which no save is in progress. */
  async #whenNotSaving<Result>(run: () => Result): Promise<Result> {
    while (this.#saving !== undefined) await this.#saving
    return run()
  }

  /** Keeps other saves from starting until `work` has settled. */
  #asSave(work: Promise<void> | undefined): Promise<void> | undefined {
    // The caller gets the failure.
    this.#saving = work?.catch(() => undefined).finally(() => (this.#saving = undefined))
    return work
  }

  #take(): Taken {
    const { draft, served, cleanUntil } = this.#builder
    return { ...draft, isChecked: draft === served && cleanUntil >= this.#options.purgedUntil() }
  }

  /**
   * Whether to retry a failed checkpoint now, however few events have followed. Otherwise one failure would
   * last long enough to be reported as a problem.
   */
  get #isSaveOverdue(): boolean {
    return this.#options.clock.now() - (this.#saveFailure?.atMs ?? Infinity) >= bounds.outageMs / 2
  }

  async #untilRoom(storage: ProjectionStorage): Promise<void> {
    while (this.#saving !== undefined && storage.isFull === true) {
      // That wakes the callers of `reached`.
      if (this.#obstacle !== undefined) this.#current.set(this.#current.current)
      this.#obstacle = (await Promise.race([this.#saving, storage.attempted!()])) ?? undefined
    }
    this.#obstacle = undefined
  }

  async #save(): Promise<void> {
    const { logger } = this.#options
    this.#unsavedEvents = 0
    try {
      this.#savedOffset = (await this.#storage.save(() => this.#take())) ?? this.#savedOffset
      this.#saveFailure = undefined
    } catch (err) {
      this.#saveFailure = { message: (err as Error).message, atMs: this.#options.clock.now() }
      logger.warn({ err, projection: this.#name }, 'cannot save the checkpoint of a projection')
    }
  }

  #fail(offset: number, cause: unknown, isUnreadable: boolean = false): void {
    const projection = this.#name
    const message = `the projection ${projection} stopped at offset ${offset}: ${errorText(cause)}`
    this.#failure = isUnreadable
      ? new StoreError(
          'STORE_EVENT_UNREADABLE',
          `the projection ${projection} stopped: ${(cause as Error).message}`,
          { ...(cause as StoreError).details, projection },
          { cause },
        )
      : new StoreError('STORE_PROJECTION_FAILED', message, { projection, offset }, { cause })
    this.#options.logger.error(
      { code: this.#failure.code, err: cause, projection, offset },
      this.#failure.message,
    )
    this.#options.onFailure()
    this.#resolveFailed(this.#failure)
  }
}

/**
 * Whether the projection retries after `error`. Like a subscription, a rebuild also waits until the stored
 * events have its tags.
 */
function isPassing(error: unknown): boolean {
  return (
    passing.has(errorCode(error)) ||
    (error instanceof StoreError && error.details['reason'] === 'tags-missing')
  )
}
