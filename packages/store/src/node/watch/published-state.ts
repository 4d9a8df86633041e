import { NewestValue } from '@quorate/base/internal'
import type { Definition } from '../../schema/definition/parts.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { PartOptions } from '../node-options.ts'
import type { Replica, Step } from '../replica/replica.ts'
import type { ChangesOptions } from './change.ts'
import { ChangeFeed, type ChangeFeedOptions } from './change-feed.ts'
import { EarlierImages } from './earlier-images.ts'
import type { ChangeReader, Following } from './following.ts'
import type { HistoryOptions, PastRecord } from './history.ts'
import { Milestones } from './milestones.ts'
import { readHistory } from './read-history.ts'
import { ReaderChain, type ReaderChainOptions } from './reader-chain.ts'
import { Steps } from './steps.ts'

/** Dependencies of a {@link PublishedState}. */
export interface PublishedStateOptions<D extends Definition> extends Pick<
  PartOptions<D>,
  'engine' | 'ordering' | 'limits' | 'resetsReaders' | 'clock' | 'random' | 'logger' | 'problems'
> {
  readonly replica: Pick<Replica, 'folded' | 'sessions' | 'history'>
  readonly newScratch?: ChangeFeedOptions<D>['newScratch']
  readonly onFailure: ReaderChainOptions<D>['onFailure']
  /** Why the store has ended, if it has. */
  readonly ended: () => Error | undefined
}

/** What a node shows to its readers: the newest state, the changes that led to it, and the records in its log. */
export class PublishedState<D extends Definition> {
  readonly newest: NewestValue<State>
  readonly milestones: Milestones
  readonly feed: ChangeFeed<D>
  readonly #options: PublishedStateOptions<D>
  readonly #steps: Steps
  readonly #images: EarlierImages
  /** When {@link expire} first saw this time of the log. */
  #idle: { readonly logMs: number; readonly sinceMs: number } | undefined
  readonly #newestErased = (): number => this.#options.replica.history?.erasure?.newest ?? 0

  constructor(options: PublishedStateOptions<D>) {
    const { engine, ordering, limits, replica } = options
    const countRecords = (records: Uint8Array): number => engine.countRecords(records)
    const steps = (this.#steps = new Steps(engine.empty, limits))
    const newest = (this.newest = new NewestValue(engine.empty))
    const milestones = (this.milestones = new Milestones({
      ordering,
      countRecords,
      folded: () => replica.folded,
    }))
    // A test may give `StoreNode` a bare `Machine`, which has no tables.
    const slots = (engine.tables ?? []).map(({ slot }) => slot.index)
    this.#images = new EarlierImages(slots, engine.empty)
    this.#options = options
    this.feed = new ChangeFeed({
      ...options,
      steps,
      newest,
      milestones,
      restoredAt: () => replica.sessions.restoredAt,
      newestErased: this.#newestErased,
    })
  }

  /** A transaction with `bytes` of records has led to `state`. A step may consist of several. */
  changed(state: State, bytes: number): void {
    this.#images.add(state, bytes, this.#options.replica.folded.last.now)
  }

  /** Call it periodically. The time of an idle log stands still, so its replaced rows would stay in memory. */
  expire(): void {
    const { clock, replica } = this.#options
    const logMs = replica.folded.last.now
    if (this.#idle?.logMs !== logMs) this.#idle = { logMs, sinceMs: clock.now() }
    this.#images.expire(logMs + clock.now() - this.#idle.sinceMs)
  }

  add(step: Step): void {
    this.#steps.add(step)
    this.newest.set(step.state)
  }

  /** A snapshot has replaced the state. */
  reset(state: State): void {
    this.#steps.reset(state)
    this.#images.reset(state)
    this.milestones.forget()
    this.newest.set(state)
  }

  /** A state that has the table in `slot` as it was at `offset`, if one is still kept. */
  stateAt(offset: number, slot: number): State | undefined {
    return this.#steps.at(offset) ?? this.#images.at(slot, offset)
  }

  /** Releases the earlier states, which keep deleted rows in memory. A reader that resumes at one of them reads the log. */
  releaseEarlierStates(): void {
    this.#steps.forgetStates()
    this.#images.release()
    // The engine keeps the last image that it has returned.
    this.#options.engine.imageOf(this.newest.current)
  }

  /** See `Store.follow`. */
  follow(readers: readonly ChangeReader<D>[], options: ChangesOptions): Following {
    return new ReaderChain({ ...this.#options, feed: this.feed, newest: this.newest }, readers, options)
  }

  /** See `Store.history`. */
  async *history(options: HistoryOptions): AsyncGenerator<PastRecord<D>, void, undefined> {
    const { ended } = this.#options
    const { offset } = this.newest.current
    const { after = 0, until = offset, signal } = options
    try {
      if (ended() !== undefined) throw ended()
      yield* readHistory(
        { ...this.#options, milestones: this.milestones, newestErased: this.#newestErased },
        offset,
        { after, until, signal },
      )
    } catch (error) {
      throw ended() ?? error
    }
  }
}
