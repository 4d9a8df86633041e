import { StoreError } from '../../errors.ts'
import type { Uses } from '../../schema/definition/parts.ts'
import type { EventHistory } from '../events/event-history.ts'
import { closed } from '../node-errors.ts'
import { ProjectionRunner, type ProjectionRunnerOptions } from './projection-runner.ts'
import type { Projection, RunningProjection } from './projection.ts'

/** The projections that run on one node. */
export class Projections {
  readonly #history: EventHistory
  readonly #options: Pick<ProjectionRunnerOptions, 'catalog' | 'clock' | 'logger' | 'onFailure'>
  readonly #running = new Map<string, { close(): Promise<void> }>()
  #isClosed = false

  constructor(
    history: EventHistory,
    options: Pick<ProjectionRunnerOptions, 'catalog' | 'clock' | 'logger' | 'onFailure'>,
  ) {
    this.#history = history
    this.#options = options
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
    if (this.#isClosed) throw closed()
    if (this.#running.has(name))
      throw new StoreError(
        'STORE_DEFINITION_INVALID',
        `a projection called '${name}' is already running; close it first`,
      )
    this.#running.set(name, runner)
    await runner.start()
    return runner
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(Array.from(this.#running.values(), (running) => running.close()))
  }
}
