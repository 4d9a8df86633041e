import { StoreError } from '../../errors.ts'
import type { Uses } from '../../schema/definition/parts.ts'
import { closed } from '../../client/calls/node-errors.ts'
import { isPurged, ownerOf, type ProjectionHeader, projectionOwnerPrefix } from './disk-checkpoints.ts'
import { ProjectionRunner, type ProjectionRunnerOptions } from './projection-runner.ts'
import type { Projection, RunningProjection } from './projection.ts'

type ProjectionsOptions = Omit<ProjectionRunnerOptions, 'reader' | 'indexer' | 'taggers' | 'onClosed'>

/** The members of `EventHistory` that projections use. */
interface ProjectedHistory extends Pick<ProjectionRunnerOptions, 'reader' | 'indexer'> {
  readonly comparison: Pick<ProjectionRunnerOptions, 'taggers'>
  untilOn(): Promise<void>
}

/** The projections that run on one node. */
export class Projections {
  readonly #history: ProjectedHistory
  readonly #options: ProjectionsOptions
  readonly #running = new Map<
    string,
    Pick<ProjectionRunner<Uses>, 'abandon' | 'close' | 'purge' | 'offset' | 'engine'> & {
      readonly image: object
    }
  >()
  /** Settles when no files of stopped projections are being deleted. */
  #sweeping: Promise<unknown> = Promise.resolve()
  #isClosed = false
  #abandoned: StoreError | undefined

  constructor(history: ProjectedHistory, options: ProjectionsOptions) {
    this.#history = history
    this.#options = options
  }

  /** The name and the offset of each running projection. */
  get offsets(): { readonly name: string; readonly offset: number }[] {
    return Array.from(this.#running, ([name, { offset }]) => ({ name, offset }))
  }

  /** The running projections, by name. */
  get running(): ReadonlyMap<
    string,
    Pick<ProjectionRunner<Uses>, 'offset' | 'engine'> & { readonly image: object }
  > {
    return this.#running
  }

  /** See `Store.project`. */
  async start<Tables extends Uses>(projection: Projection<Tables>): Promise<RunningProjection<Tables>> {
    if (projection?.kind !== 'projection')
      throw new TypeError('project: the argument must come from projection()')
    const { name } = projection
    const { reader, indexer, comparison } = this.#history
    const onClosed = (): void => void this.#running.delete(name)
    const runner = new ProjectionRunner(projection, {
      ...this.#options,
      reader,
      indexer,
      taggers: comparison.taggers,
      onClosed,
    })
    await this.#history.untilOn()
    if (this.#isClosed) throw this.#abandoned ?? closed()
    if (this.#running.has(name))
      throw new StoreError(
        'STORE_DEFINITION_INVALID',
        `a projection called '${name}' is already running; close it first`,
      )
    this.#running.set(name, runner)
    await this.#sweeping
    await runner.start().catch((error: unknown) => runner.close().then(() => Promise.reject(error)))
    return runner
  }

  /** Resolves when no running projection, and no file of a disk table, has an event that the last purge covers. */
  async purge(): Promise<void> {
    const until = this.#options.purgedUntil()
    await Promise.all(Array.from(this.#running.values(), (running) => running.purge(until)))
    const sweep = this.#sweeping.then(() => this.#sweep(until))
    // The caller gets the failure.
    this.#sweeping = sweep.catch(() => undefined)
    await sweep
  }

  /** Deletes the files of the projections that do not run, unless they have nothing of the erasures up to offset `until`. */
  async #sweep(until: number): Promise<void> {
    const { directory } = this.#options
    const running = new Set(Array.from(this.#running.keys(), ownerOf))
    for (const owner of (await directory?.owners()) ?? []) {
      if (!owner.startsWith(projectionOwnerPrefix) || running.has(owner)) continue
      await directory?.retain(owner, (header: ProjectionHeader) => isPurged(header, until))
    }
  }

  /** Makes them all fail with `why`. Call `close` next. */
  abandon(why: StoreError): void {
    this.#abandoned = why
    for (const running of this.#running.values()) running.abandon(why)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(Array.from(this.#running.values(), (running) => running.close()))
  }
}
