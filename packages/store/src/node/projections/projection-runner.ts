import { type Cancel, errorCode, NewestValue } from '@quorate/base'
import type { TableDirectory } from '../../disk-tables/table-directory.ts'
import { StoreError } from '../../errors.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import { erasuresFilter } from '../../protocol/history/erasure.ts'
import { parseQuery } from '../../protocol/history/query.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { Image, Uses } from '../../schema/definition/parts.ts'
import { nameFault } from '../../schema/tags.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { Taggers } from '../../state-machine/events/taggers.ts'
import { EventDecoder, type Selection, skipsUnknownOf } from '../events/event-decoder.ts'
import type { EventReader } from '../events/event-reader.ts'
import { checkpointNameOf, checkVersion } from './checkpoint-name.ts'
import {
  type Checkpoint,
  type CheckpointName,
  Checkpoints,
  type ProjectionStorage,
  type Taken,
  withoutCheckpoints,
} from './checkpoints.ts'
import { DiskCheckpoints, ownerOf } from './disk-checkpoints.ts'
import { ErasureCheck } from './erasure-check.ts'
import { ProjectionMachine } from './projection-machine.ts'
import type { Projection, RunningProjection } from './projection.ts'
import { bounds, type Trouble } from '../../problems/problem.ts'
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
  readonly onFailure: () => void
  readonly onClosed: () => void
}

const backoff = { minMs: 1_000, maxMs: 1_000 }
/** The indexer reports its failure, and keeps trying. A node without an index asks the leader for erasures. */
const passing: ReadonlySet<string | undefined> = new Set(['STORE_INDEX_FAILED', 'STORE_NO_LEADER'])

/** Builds one projection from the history, and then follows it. */
export class ProjectionRunner<Tables extends Uses> implements RunningProjection<Tables> {
  readonly failed: Promise<Error>
  readonly #options: ProjectionRunnerOptions
  readonly #name: string
  readonly #selection: Selection
  readonly #machine: ProjectionMachine
  readonly #nameCode: () => CheckpointName
  /** The offset of the state without events. */
  readonly #after: number
  #storage: ProjectionStorage
  /** Aborts when the projection starts over, or stops. */
  #build = new AbortController()
  readonly #current: NewestValue<Checkpoint>
  readonly #erasures: ErasureCheck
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
    const types = Object.keys(handlers).filter((type) => handlers[type] !== undefined)
    const { query, after } = parseQuery({ ...given, types }, catalog, `projection ${name}`, [
      'version',
      'rebuildOn',
      'unknown',
    ])
    this.#options = options
    this.#name = name
    this.#selection = {
      query,
      skipsUnknown: skipsUnknownOf(given, `projection ${name}`),
      marksCommandEnds: true,
    }
    checkVersion(projection, options.logger)
    this.#machine = new ProjectionMachine(projection)
    const { engine } = this.#machine
    const code = { projection, outline: engine.outline, query, after, catalog, taggers: options.taggers }
    this.#nameCode = () => checkpointNameOf(code)
    this.#after = after
    this.#storage = withoutCheckpoints(engine)
    this.#current = new NewestValue({ state: this.#storage.reset(), offset: after })
    this.#erasures = new ErasureCheck(options.reader, query, after)
    this.#savedOffset = after
    ;({ promise: this.failed, resolve: this.#resolveFailed } = Promise.withResolvers<Error>())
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

  /** Resolves when its files have nothing of the events that this node knows to be erased. */
  async purge(): Promise<void> {
    if (this.#machine.engine.diskTables.length === 0) return
    const last = this.#erasures.latest()
    const isClean = (): boolean => this.#isLoaded && this.#erasures.checked >= last
    for await (const _ of this.#current.read()) if (isClean()) return
    if (!isClean()) await this.#storage.discard?.()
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
    if (this.#failure !== undefined)
      yield { code: 'STORE_PROJECTION_FAILED', message: this.#failure.message, details, isLogged: true }
    else if (this.#isLoaded && this.offset < this.#options.storeOffset()) {
      const why = this.#obstacle?.message ?? 'check the other problems of this node'
      const message = `the projection ${projection} is behind the store, and does not advance: ${why}`
      yield {
        code: 'STORE_PROJECTION_STALLED',
        message,
        details,
        afterMs: bounds.stallMs,
        progress: this.offset,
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
    const loaded = await this.#lastCheckpoint()
    this.#isLoaded = true
    if (loaded === undefined) return this.#startOver()
    this.#current.set(loaded)
    this.#savedOffset = loaded.offset
  }

  async #openStorage(): Promise<ProjectionStorage> {
    const { indexer, directory, clock, random, logger } = this.#options
    const [{ engine }, name] = [this.#machine, this.#name]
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
      const loaded = await indexer?.withCheckpoints(() => this.#storage.load(indexer.index))
      if (loaded === undefined) return undefined
      const latest = this.#erasures.latest()
      if (await this.#erasures.affects(loaded.offset, latest, loaded.offset, this.#stop.signal))
        return undefined
      this.#erasures.checked = Math.max(this.#erasures.checked, latest)
      return loaded
    } catch (err) {
      if (!this.#stop.signal.aborted)
        logger.warn(
          { err, projection: this.#name },
          'cannot load the checkpoint of a projection; building it again',
        )
      return undefined
    }
  }

  #startOver(): void {
    this.#current.set({ state: this.#storage.reset(), offset: this.#after })
    this.#savedOffset = this.#after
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
        if (this.#storage.isDamaged === true) this.#startOver()
        if ((await this.#follow(this.#build.signal)) === 'erased') continue
        if (this.#storage.isDamaged !== true) return
      } catch (cause) {
        if (signal.aborted) return
        if (this.#storage.isDamaged !== true && !passing.has(errorCode(cause)))
          return this.#fail(this.offset + 1, cause)
        failure = cause
      }
      await retry.wait(failure, signal)
    }
  }

  /** @returns 'erased' if it has gone back to the beginning, because it had handled events that were erased */
  async #follow(signal: AbortSignal): Promise<'erased' | void> {
    const { reader, catalog } = this.#options
    const decoder = new EventDecoder(catalog, this.#selection)
    /** The events of a command that continues in the next page. */
    const open: StoredEvent[] = []
    const pages = reader.follow([...this.#selection.query, erasuresFilter], this.offset, signal, () => true)
    for (let page = await pages.next(); page !== undefined; page = await pages.next()) {
      const erasures = this.#erasures
      while (erasures.checked < erasures.latest(page)) {
        const latest = erasures.latest(page)
        const isAffected = await erasures.affects(erasures.checked, latest, page.reached, signal)
        erasures.checked = latest
        if (!isAffected) continue
        this.#startOver()
        return 'erased'
      }
      let unreadable: StoreError | undefined
      decoder.begin(page)
      try {
        for (let event = decoder.next(); event !== undefined; event = decoder.next()) open.push(event)
      } catch (error) {
        if (errorCode(error) !== 'STORE_EVENT_UNREADABLE') throw error
        unreadable = error as StoreError
      }
      const events = open.splice(0, wholeCommandsIn(open))
      const before = this.#current.current.state
      const { state, failure } = this.#machine.apply(before, events.map(forHandler))
      if (this.#storage.isDamaged === true) return
      if (failure !== undefined) {
        const earlier = events.splice(
          0,
          wholeCommandsIn(
            events.slice(
              0,
              events.findIndex(({ offset }) => offset === failure.event.offset),
            ),
          ),
        )
        this.#current.set({
          state: this.#machine.apply(before, earlier.map(forHandler)).state,
          offset: events[0]!.offset - 1,
        })
        return this.#fail(failure.event.offset, failure.cause)
      }
      const stoppedAt = unreadable?.details['offset'] as number | undefined
      this.#current.set({
        state,
        offset: (open[0]?.offset ?? decoder.heldOffset ?? stoppedAt ?? page.reached + 1) - 1,
      })
      if (stoppedAt !== undefined) return this.#fail(stoppedAt, unreadable, true)
      this.#unsavedEvents += events.length
      if (!this.#storage.isDue(state, this.#unsavedEvents) && !this.#isSaveOverdue) continue
      if (this.#saving === undefined) this.#saving = this.#save().finally(() => (this.#saving = undefined))
      else await this.#untilRoom(this.#storage)
    }
  }

  /** A checkpoint that has failed is tried again before it is a problem, however few events follow. */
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
      const take = (): Taken => ({
        ...this.#current.current,
        isChecked: this.#erasures.checked >= this.#erasures.latest(),
      })
      this.#savedOffset = (await this.#storage.save(take)) ?? this.#savedOffset
      this.#saveFailure = undefined
    } catch (err) {
      this.#saveFailure = { message: (err as Error).message, atMs: this.#options.clock.now() }
      logger.warn({ err, projection: this.#name }, 'cannot save the checkpoint of a projection')
    }
  }

  #fail(offset: number, cause: unknown, isUnreadable: boolean = false): void {
    const projection = this.#name
    const message = `the projection ${projection} stopped at offset ${offset}: ${String(cause)}`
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

/** How many of the first events make up whole commands. */
function wholeCommandsIn(events: readonly StoredEvent[]): number {
  return events.findLastIndex(({ endsCommand }) => endsCommand) + 1
}

/** A handler may store its event, so it gets no `endsCommand`. */
function forHandler({ offset, timeMs, type, data, tags, metadata }: StoredEvent): StoredEvent {
  return { offset, timeMs, type, data, tags, metadata }
}
