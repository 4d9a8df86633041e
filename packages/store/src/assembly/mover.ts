import { type Clock, errorCode } from '@quorate/base'
import { endCommand } from '../protocol/announcements.ts'
import type { OrderedBatch } from '../protocol/ordering.ts'
import type { Machine } from '../state-machine/machine.ts'
import { copiedFrom } from '../state-machine/system/former-ids.ts'
import { awaitRequestedHistory, type HistorySource } from './await-history.ts'
import { correctedTime } from '../node/leader/log-time.ts'
import type { Replicated } from '../node/replica/snapshot.ts'
import type { LastBatch, StoreCopy } from '../node/replica/store-copy.ts'
import type { Caller } from '../client/calls/caller.ts'

/** The node whose store is moved. */
export interface MoveSource extends HistorySource {
  readonly engine: Machine
  readonly parts: HistorySource['parts'] & {
    readonly clock: Clock
    readonly storeId?: () => string | undefined
  }
  readonly historyStart: number | undefined
  readonly offset: number
  confirm(): Promise<unknown>
}

/** Copies a running store and then ends it. See `moveStore`. */
export class Mover {
  readonly #source: MoveSource
  readonly #caller: Pick<Caller, 'call'>
  #isMoving = false
  /** Receives every committed batch, once it has the state before them. */
  #copy: StoreCopy | undefined

  constructor(source: MoveSource, caller: Pick<Caller, 'call'>) {
    this.#source = source
    this.#caller = caller
  }

  applied(batches: readonly OrderedBatch[]): void {
    this.#copy?.add(batches)
  }

  /**
   * @param after - the last batch in the target's log
   * @param isReady - resolves when the target can take over
   * @param hasRemains - the target's log has events of a failed move, which may have been erased since
   */
  async move(
    copy: StoreCopy,
    after: LastBatch,
    isReady: () => Promise<void>,
    hasRemains: boolean,
  ): Promise<void> {
    if (this.#isMoving) throw copy.error('another move of this store is in progress')
    this.#isMoving = true
    try {
      copy.begin(after)
      await this.#copyAll(copy, hasRemains)
      await isReady()
      await copy.caughtUp()
      await this.#endStore()
      await copy.written()
    } finally {
      this.#isMoving = false
      this.#copy = undefined
    }
  }

  async #copyAll(copy: StoreCopy, hasRemains: boolean): Promise<void> {
    const source = this.#source
    // A node that lags may not know of the history yet.
    await source.confirm()
    await awaitRequestedHistory(source, 'the moved store')
    if (source.replicated().history !== undefined) await source.eventHistory.untilOn()
    const start = source.historyStart
    const copied = source.offset
    const history = start === undefined ? undefined : await source.eventHistory.export()
    if (history !== undefined) {
      // Most of the history goes first, so that the source's writes need not queue up meanwhile.
      copy.beginHistory(history.storesTags)
      copy.addHistory(history.encodedEvents(start ?? 0, copied))
      await copy.written()
    }
    const replicated = source.replicated()
    const { offset } = replicated.state
    if ((replicated.history?.erasure?.offset ?? 0) > copied)
      throw copy.error('events were erased after they had been copied. Try again')
    this.#copy = copy
    if (history !== undefined)
      for (const rest of [history.encodedEvents(copied, offset), history.encodedRest(offset)])
        copy.addHistory(rest)
    // The target does not know that a clock was ahead, and would let every idempotency key expire.
    const now = correctedTime(replicated.last.now, source.parts.clock.wallTime())
    const moved = { ...replicated, state: copiedFrom(replicated.state, source.parts.storeId?.()) }
    copy.addState(source.engine, hasRemains ? dueForPurge(moved, now) : moved, now)
    await copy.written()
  }

  /** Makes the leader refuse every later command with STORE_MOVED. */
  async #endStore(): Promise<void> {
    try {
      await this.#caller.call(endCommand, new Uint8Array(), () => undefined)
    } catch (error) {
      // An earlier copy ended the store and then failed.
      if (errorCode(error) !== 'STORE_MOVED') throw error
      await this.#source.confirm()
    }
  }
}

function dueForPurge(replicated: Replicated, now: number): Replicated {
  const { history } = replicated
  if (history?.erasure === undefined) return replicated
  const erasure = { ...history.erasure, unpurgedSinceMs: history.erasure.unpurgedSinceMs || now }
  return { ...replicated, history: { ...history, erasure } }
}
