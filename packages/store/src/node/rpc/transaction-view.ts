import { assertInvariant } from '@quorate/base'
import { readBatch } from '../../protocol/batch-codec.ts'
import type { HistoryState } from '../../protocol/history/history-state.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Folded } from '../leader/executor-options.ts'

/** A state, and whether the events that are written on top of it need their tags. */
export interface Viewed extends Folded {
  readonly storesTags: boolean
}

/** The committed state of a node. */
export type Committed = Folded & { readonly history?: HistoryState | undefined }

export function viewOf({ state, last, memberSchemas, history }: Committed): Viewed {
  return { state, last, memberSchemas, storesTags: history?.generations !== undefined }
}

/** The state that a caller's transaction sees: a committed state plus later batches, which may be uncommitted. */
export class TransactionView {
  readonly #engine: Machine
  #folded: Viewed | undefined
  /** The records of a change that continues in the next batch. Undefined if it may have begun before the view. */
  #unfinished: Uint8Array[] | undefined

  constructor(engine: Machine) {
    this.#engine = engine
  }

  get folded(): Viewed {
    assertInvariant(this.#folded !== undefined, 'a transaction view is reset before it is used')
    return this.#folded
  }

  reset(committed: Committed): void {
    this.#folded = viewOf(committed)
    this.#unfinished = undefined
  }

  /** Folds the next batch. @returns false if only the replica can fold it */
  apply(bytes: Uint8Array): boolean {
    const { state, last, memberSchemas, storesTags } = this.folded
    const batch = readBatch(bytes)
    const records = batch.continues ? this.#unfinished : []
    if (records === undefined || batch.replaces === true || batch.previous !== last.id) return false
    records.push(batch.records)
    this.#unfinished = batch.isContinued ? records : []
    this.#folded = {
      state: batch.isContinued ? state : this.#engine.fold(state, Buffer.concat(records), batch),
      last: { id: batch.id, now: batch.now },
      memberSchemas,
      storesTags: storesTags || batch.history?.tags !== undefined,
    }
    return true
  }
}
