import { anonymous } from '@quorate/transport/internal'
import { StoreError } from '../../errors.ts'
import type { ReadTurns } from '../../event-index/read-turns.ts'
import type { Call } from '../../protocol/history/call-options.ts'
import { encodeRejection } from '../../protocol/history/rejection.ts'
import { TagWriter } from '../../protocol/history/stored-tags.ts'
import type { Decision } from '../../state-machine/commands/run.ts'
import { ConditionCheck } from './condition-check.ts'
import { Eraser, type EraserOptions } from './eraser.ts'
import type { ExecutedBatch } from './executed-batch.ts'
import { LeaderEntities, type LeaderEntitiesOptions } from './leader-entities.ts'
import { PassingMap } from './passing-map.ts'
import { CheckedOptions, type PendingCommand } from './pending-command.ts'
import {
  assertKeepable,
  firstResult,
  hashBytes,
  hashesOf,
  principalsOfNodes,
  receiptsOf,
} from './receipts.ts'
import { UncommittedEvent, UncommittedEvents } from './uncommitted-events.ts'
import type { WrittenEvent } from '../../state-machine/events/event-catalog.ts'

/** Dependencies of {@link CallChecks}. */
export interface CallChecksOptions extends EraserOptions, LeaderEntitiesOptions {
  /** Milliseconds for which a call waits for the index. */
  readonly waitMs: number
  /** Without one, every caller may name any principal, so a node's own calls count as anonymous. */
  readonly hasAuthorization: boolean
  readonly reads: ReadTurns
}

const noBytes = new Uint8Array()

/** Enforces the options of calls on the leader, for one term: retries first, then conditions, then erasures. */
export class CallChecks {
  readonly entities: LeaderEntities
  readonly reads: ReadTurns
  readonly #options: CallChecksOptions
  readonly #uncommitted = new UncommittedEvents()
  /** The calls in flight, by their idempotency keys. */
  readonly #running = new PassingMap<string, PendingCommand>()
  readonly #conditions: ConditionCheck
  readonly eraser: Eraser
  readonly #tags: TagWriter
  #storesTags = false

  constructor(options: CallChecksOptions) {
    this.#options = options
    this.reads = options.reads
    this.#conditions = new ConditionCheck(options, this.#uncommitted)
    this.eraser = new Eraser(options, this.#conditions, this.#uncommitted)
    this.entities = new LeaderEntities(options, this.#uncommitted, this.eraser)
    this.#tags = new TagWriter(options.catalog, options.comparison.taggers)
  }

  /** @returns undefined if a new command may run now, which it must do in this tick; otherwise a promise after which to ask again */
  wait(options: Call | undefined): Promise<unknown> | undefined {
    return this.eraser.wait() ?? this.#conditions.turns.wait(options?.condition ?? options?.erase)
  }

  /** The tags of the events in the open batch; undefined if the log stores none. */
  get tags(): TagWriter | undefined {
    return this.#storesTags || this.#options.history()?.generations !== undefined ? this.#tags : undefined
  }

  /** Stores tags from now on, before the mark that requires them is committed. */
  storeTags(): void {
    this.#storesTags = true
  }

  /**
   * Decides whether a call runs. If so, the executor must run it in the same tick.
   *
   * @param newest - the offset of the leader's state, including uncommitted records
   * @returns undefined to run it; its result or rejection; or a promise after which to ask again
   */
  admit(pending: PendingCommand, newest: number, now: number): Uint8Array | Promise<unknown> | undefined {
    const { options, advance } = pending.request
    const stale = this.eraser.checkRead(advance?.readAt)
    if (stale !== undefined || options === undefined) return stale
    const { indexer, clock, committed } = this.#options
    const { condition, idempotencyKey, erase } = options
    const checked = (pending.checked ??= this.#begin(pending))
    if (checked.isAdmitted || (condition ?? idempotencyKey ?? erase) === undefined) return undefined
    const key = checked.hashes?.[0]?.name
    const first = key === undefined ? undefined : this.#running.get(key)
    if (first !== pending && first?.isOver === false) return first.reply
    const index = indexer.isCurrent ? indexer.index : undefined
    if (index === undefined) {
      const failure = indexer.failure ?? (clock.now() >= checked.dueMs ? indexPending() : undefined)
      return failure ? encodeRejection(failure) : indexer.changed(checked.dueMs - clock.now())
    }
    try {
      this.#uncommitted.retain(committed(), newest)
      const verdict = this.reads.count(
        () =>
          firstResult(index, checked.hashes, now) ??
          (condition && this.eraser.checkAfter(index, condition, checked)) ??
          (condition && this.#conditions.check(index, condition, checked, newest)) ??
          (erase && this.eraser.resolve(index, pending, newest, now)),
      )
      if (verdict !== undefined) return verdict
    } catch (error) {
      if (error instanceof StoreError) return encodeRejection(error)
      indexer.report(error)
      return Promise.resolve()
    }
    checked.isAdmitted = true
    if (key !== undefined) this.#running.set(key, pending)
    return undefined
  }

  /** The call has its reply. */
  ended(pending: PendingCommand): void {
    const key = pending.checked?.hashes?.[0]?.name
    if (key !== undefined && this.#running.get(key) === pending) this.#running.delete(key)
  }

  /**
   * Notes the events of a command, and adds its metadata and its receipt to `batch`.
   *
   * @returns whether it added a receipt, which must be committed even if the command wrote nothing
   * @throws STORE_COMMAND_MISPLACED, STORE_ANSWER_INVALID, STORE_EVENT_TOO_LARGE; nothing was added
   */
  executed(
    pending: PendingCommand,
    decision: Decision,
    batch: ExecutedBatch,
    records: () => Uint8Array,
  ): boolean {
    const { catalog, history, committed } = this.#options
    if (history() === undefined && !this.#storesTags) return false
    const { options, command } = pending.request
    const { state, count, answer, again } = decision
    const hashes = again ? undefined : pending.checked?.hashes
    assertKeepable(command, options, decision)
    const after = state.offset - count
    const events = count === 0 ? [] : (decision.events ?? catalog.written(records(), after))
    const metadata = options?.metadata ?? noBytes
    for (const event of events) this.#assertFitsPage(event, metadata)
    this.#uncommitted.retain(committed(), after)
    for (const event of events) this.#uncommitted.add(new UncommittedEvent(event, batch.now, metadata))
    if (again) this.entities.ran(pending)
    this.tags?.add(events, state.offset)
    if (options?.erase !== undefined && count > 0) this.eraser.written(batch, state.offset)
    const bytes = events.length > 0 && options?.metadata.length ? options.metadata : undefined
    if (bytes === undefined && hashes === undefined) return false
    batch.history ??= { metadata: [], receipts: [] }
    if (bytes !== undefined) batch.history.metadata.push({ after, until: state.offset, bytes })
    if (hashes !== undefined) batch.history.receipts.push(...receiptsOf(hashes, answer))
    batch.answerBytes += (bytes?.length ?? 0) + (hashes?.length ?? 0) * (answer.length + 4 * hashBytes)
    return hashes !== undefined
  }

  /** No page could carry the event to a caller that does not fetch it in slices. */
  #assertFitsPage({ typeId, record, tags }: WrittenEvent, metadata: Uint8Array): void {
    const { catalog, maxEventBytes } = this.#options
    let bytes = record.length + metadata.length
    // Tags are short, and counting their bytes takes time.
    if (bytes < maxEventBytes / 2) return
    for (const tag of tags) bytes += Buffer.byteLength(tag) + 2
    if (bytes <= maxEventBytes) return
    const type = catalog.nameOf(typeId)
    const message = `an event ${type} has ${bytes} bytes, and the transport's maxFrameBytes allows ${maxEventBytes}; nothing was written`
    throw new StoreError('STORE_EVENT_TOO_LARGE', message, { type, bytes })
  }

  #begin({ request: { command, input, onBehalfOf, options } }: PendingCommand): CheckedOptions {
    const { clock, waitMs, hasAuthorization } = this.#options
    const { isFromNode, idempotencyKey, condition, erase } = options as Call
    const principals = isFromNode ? principalsOfNodes(hasAuthorization) : [onBehalfOf?.principal ?? anonymous]
    const hashes =
      idempotencyKey === undefined ? undefined : hashesOf(principals, command, idempotencyKey, input, erase)
    return new CheckedOptions(clock.now() + waitMs, condition?.after ?? 0, hashes)
  }
}

function indexPending(): StoreError {
  const message = 'the leader is still indexing the history; the command was not executed. Retry later'
  return new StoreError('STORE_INDEX_PENDING', message)
}
