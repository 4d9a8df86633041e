import { errorCode, sleep } from '@quorate/base'
import type { Indexer } from '../../event-index/indexer.ts'
import {
  encodePurgeMessage,
  maxReasonLength,
  purgeCommand,
  type PurgeRequest,
} from '../../protocol/history/purge-messages.ts'
import type { ReadyPurge } from '../../protocol/history/purge-state.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import type { Replica } from '../replica/replica.ts'
import type { Caller } from '../../client/calls/caller.ts'
import type { NodeTables } from '../tables/node-tables.ts'
import { finalBatch } from '../../protocol/batch-codec.ts'
import { bounds, type Trouble } from '../../problems/problem.ts'
import { Retry, type RetryPolicy, type RetryPorts } from '../../problems/retry.ts'

/** Dependencies of a {@link LocalPurge}. */
export interface LocalPurgeOptions extends RetryPorts {
  readonly ordering: Ordering
  readonly replica: Pick<Replica, 'folded' | 'history' | 'purge'>
  readonly indexer: Indexer
  readonly tables: Pick<NodeTables, 'purged'>
  readonly caller: Pick<Caller, 'call'>
  readonly barrier: (signal: AbortSignal | undefined) => Promise<unknown>
  readonly isLeader: () => boolean
  readonly meter: StoreMeter | undefined
  /** Aborts when the store closes. */
  readonly signal: AbortSignal
}

const policy: RetryPolicy = {
  code: 'STORE_PURGE_INCOMPLETE',
  details: { task: 'files' },
  what: "cannot purge this node's files",
  backoff: { minMs: 100, maxMs: 30_000 },
  afterMs: 0,
}
/** The pause after an attempt that has not failed, and has not ended the purge either. */
const repeatMs = 400
const pollMs = 20
/** These end with an election, or with the store. */
const passing: ReadonlySet<string | undefined> = new Set([
  'STORE_CLOSED',
  'STORE_FAILED',
  'STORE_MOVED',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
])

/**
 * Removes from a node's files what a purge has made obsolete, and reports that to the leader. The log says what is left to do, so
 * a node that was away, or was killed in the middle, needs no state of its own.
 */
export class LocalPurge {
  readonly #options: LocalPurgeOptions
  #isStarted = false
  #isRunning = false
  /** The position of the last purge that this process has finished. */
  #finished: number | undefined
  /** The last purge that needed nothing of this node. */
  #settled: ReadyPurge | undefined

  constructor(options: LocalPurgeOptions) {
    this.#options = options
  }

  /** See the metric `store_purge_steps_remaining`. */
  get stepsRemaining(): number {
    return this.#options.replica.purge?.next ? 2 : Number(this.#due !== undefined)
  }

  /**
   * Reports a purge that this node has not finished. The node may wait for the new index or the projections
   * without any failure, which `Retry` would not report.
   */
  get trouble(): Trouble | undefined {
    const { replica, indexer } = this.#options
    const { position } = this.#due ?? {}
    if (position === undefined || replica.folded.last.id === finalBatch) return undefined
    const message =
      'this node has not deleted the files that the last purge has made obsolete; check its other problems'
    const progress = `${position} ${indexer.isNewest ? '' : indexer.progress}`
    return { code: 'STORE_PURGE_INCOMPLETE', message, afterMs: bounds.longMs, progress }
  }

  /** Call it once the log can be read. */
  start(): void {
    this.#isStarted = true
    this.changed()
  }

  /** The replica or the leader may have changed. */
  changed(): void {
    if (!this.#isStarted) return
    this.#measure()
    if (this.#isRunning || this.#due === undefined) return
    this.#isRunning = true
    void this.#run()
  }

  /** Resolves when this node has deleted its index from before the last purge. @throws the indexer's failure, the signal's reason */
  async untilIndexIsPurged(signal: AbortSignal): Promise<void> {
    const { indexer, replica, clock } = this.#options
    const keptFrom = replica.purge?.ready?.keptFrom ?? 0
    if (keptFrom === 0) return
    while (indexer.mayHoldBefore(keptFrom)) {
      if (indexer.failure !== undefined) throw indexer.failure
      await sleep(clock, pollMs, signal)
    }
  }

  get #directoryId(): string {
    return this.#options.ordering.members?.view().directoryId ?? ''
  }

  /** The purge that this node has yet to report. A shared log is purged by its leader. */
  get #due(): ReadyPurge | undefined {
    const { ordering, replica, isLeader } = this.#options
    const { ready } = replica.purge ?? {}
    if (ready === undefined || ready === this.#settled) return undefined
    if (!ready.done.includes(this.#directoryId))
      return ordering.members !== undefined || isLeader() ? ready : undefined
    this.#settled = ready
    return undefined
  }

  async #run(): Promise<void> {
    const { barrier, clock, signal } = this.#options
    using retry = new Retry(this.#options, policy)
    for (let last = -1; !signal.aborted && this.#due !== undefined;) {
      let pauseMs = repeatMs
      try {
        // A node that replays its log may come to its own report.
        await barrier(signal)
        const ready = this.#due
        if (ready === undefined) break
        last = ready.position
        await this.#purge(ready)
        retry.succeeded()
        await barrier(signal)
        if (this.#due?.position !== last) continue
      } catch (err) {
        if (signal.aborted || errorCode(err) === 'STORE_MOVED') break
        if (!passing.has(errorCode(err))) pauseMs = retry.failed(err)
        if (!passing.has(errorCode(err)) && retry.failures > 2) await this.#reportBlocked(last, err as Error)
      }
      await sleep(clock, pauseMs, signal).catch(() => undefined)
    }
    this.#isRunning = false
  }

  async #purge({ position }: ReadyPurge): Promise<void> {
    const { ordering, signal } = this.#options
    if (this.#finished !== position) {
      if ((await ordering.purge?.(position)) !== true) return this.#send({ do: 'repeat', position })
      await this.untilIndexIsPurged(signal)
      await this.#options.tables.purged()
      this.#finished = position
    }
    await this.#send({ do: 'report', position, directoryId: this.#directoryId })
  }

  /** Tells the leader of a failure that has recurred, so that the callers of `purge` do not wait indefinitely. */
  async #reportBlocked(position: number, err: Error): Promise<void> {
    const { logger } = this.#options
    const reason = err.message.slice(0, maxReasonLength)
    // The next attempt repeats the report.
    await this.#send({ do: 'blocked', position, directoryId: this.#directoryId, reason }).catch(
      (cause: unknown) => logger.debug({ err: cause }, 'cannot report a blocked purge'),
    )
  }

  #send(request: PurgeRequest): Promise<void> {
    return this.#options.caller.call(purgeCommand, encodePurgeMessage(request), () => undefined)
  }

  #measure(): void {
    const { meter, replica } = this.#options
    const { purge } = replica
    const erasure = replica.history?.erasure
    if (meter === undefined || (purge ?? erasure) === undefined) return
    meter.set('store_unpurged_since_ms', erasure?.unpurgedSinceMs ?? 0)
    meter.set('store_purge_steps_remaining', this.stepsRemaining)
  }
}
