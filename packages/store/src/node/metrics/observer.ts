import type { Clock } from '@quorate/base'
import type { Any } from '../../schema/definition/any.ts'
import type { StoreError } from '../../errors.ts'
import type { Store } from '../../assembly/store.ts'
import { publish, type StoreEvent } from './events.ts'
import type { StoreMeter } from './store-meter.ts'

/** What an observer knows. */
export interface ObserverOptions {
  readonly store: () => Store<Any>
  readonly nodeId: number
  readonly clock: Clock
  /** Absent: nothing is measured. */
  readonly meter: StoreMeter | undefined
}

/** The members of the replica's `Folded` that describe a snapshot. */
interface Folded {
  readonly state: { readonly offset: number }
  readonly last: { readonly now: number }
}

interface Snapshot {
  readonly offset: number
  /** When the newest record in it was written. */
  readonly timeMs: number
}

/** Publishes a store's rare, important events. */
export class Observer {
  readonly #clock: Clock
  readonly #meter: StoreMeter | undefined
  readonly #store: () => Store<Any>
  readonly #nodeId: number
  #term: number | undefined
  #begun: (Snapshot & { readonly sinceMs: number }) | undefined

  constructor({ store, nodeId, clock, meter }: ObserverOptions) {
    this.#clock = clock
    this.#meter = meter
    this.#store = store
    this.#nodeId = nodeId
  }

  /** This node leads in `term`; undefined if it does not. */
  leads(term: number | undefined): void {
    const before = this.#term
    this.#term = term
    if (before !== undefined)
      publish('quorate:store:leadership-ended', () => ({ ...this.#event, term: before }))
    if (term !== undefined) publish('quorate:store:leadership-began', () => ({ ...this.#event, term }))
  }

  snapshotBegan(folded: Folded): void {
    this.#begun = { ...snapshotOf(folded), sinceMs: this.#clock.now() }
  }

  /** The one that began last is on disk. */
  snapshotMade(): void {
    if (this.#begun === undefined) return
    const { offset, sinceMs } = this.#begun
    const durationMs = this.#clock.now() - sinceMs
    this.#measure(this.#begun)
    this.#meter?.record('store_snapshot_duration_ms', durationMs)
    publish('quorate:store:snapshot-made', () => ({ ...this.#event, offset, durationMs }))
  }

  snapshotLoaded(folded: Folded): void {
    const { offset } = folded.state
    this.#measure(snapshotOf(folded))
    publish('quorate:store:snapshot-loaded', () => ({ ...this.#event, offset }))
  }

  /** A reader that was given the first `offset` records failed. */
  readerFailed(reader: string, offset: number, error: unknown): void {
    this.#meter?.add('store_reader_failures', 1)
    publish('quorate:store:reader-failed', () => ({ ...this.#event, reader, offset, error }))
  }

  stopped(error: Error): void {
    if ((error as StoreError).code === 'STORE_STATE_DIVERGED') {
      const { offset } = this.#event.store
      publish('quorate:store:diverged', () => ({ ...this.#event, offset }))
    }
    publish('quorate:store:stopped', () => ({ ...this.#event, error }))
  }

  get #event(): StoreEvent {
    return { store: this.#store(), nodeId: this.#nodeId }
  }

  #measure({ offset, timeMs }: Snapshot): void {
    this.#meter?.set('store_snapshot_offset', offset)
    this.#meter?.set('store_snapshot_time_ms', timeMs)
  }
}

/** The description of a snapshot of `folded`. Retaining `folded` itself would keep its image in memory. */
function snapshotOf({ state, last }: Folded): Snapshot {
  return { offset: state.offset, timeMs: last.now }
}
