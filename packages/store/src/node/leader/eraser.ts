import { sleep } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { StoreError, upgradePending } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Erase } from '../../protocol/history/erase-option.ts'
import type { Condition } from '../../protocol/history/call-options.ts'
import { decodeErasure, encodeErasure, erasuresFilter } from '../../protocol/history/erasure.ts'
import { encodeRejection } from '../../protocol/history/rejection.ts'
import { erasureMark, type HistoryState } from '../../protocol/history/history-state.ts'
import type { Query } from '../../protocol/history/query.ts'
import { selectsByTag } from '../../protocol/history/type-registry.ts'
import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { PeerSchema } from '../../schema/evolution/peer-schema.ts'
import type { Decision } from '../../state-machine/commands/run.ts'
import { type TypeId, unknownTag } from '../../state-machine/events/taggers.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { systemRowsOf } from '../../state-machine/system/system-rows.ts'
import { tagsPending } from '../../client/events/tags/tag-comparison.ts'
import type { ConditionCheck, ConditionCheckOptions } from './condition-check.ts'
import { assertAfterKept } from './erased-after.ts'
import { ErasureDraft, tooLarge } from './erasure-draft.ts'
import type { ExecutedBatch } from './executed-batch.ts'
import type { CheckedOptions, PendingCommand } from './pending-command.ts'
import { Sweep } from './sweep.ts'
import type { UncommittedEvents } from './uncommitted-events.ts'

/** Dependencies of an {@link Eraser}. */
export interface EraserOptions extends ConditionCheckOptions {
  readonly engine: Pick<Machine, 'fold'>
  readonly recordedNames: () => ReadonlyMap<TypeId, string>
  /** The bytes of an event or an erasure that a page can carry. */
  readonly maxEventBytes: number
  /** The record ids that the recorded schema says are masked. */
  readonly recordedMasks: () => readonly TypeId[]
}

/** The call that erases, from its first search until its reply. */
interface Running {
  readonly pending: PendingCommand
  readonly generation: number
  readonly draft: ErasureDraft
  readonly sweep: Sweep | undefined
  /** The offset of the first match that is not old enough. */
  firstKept: number
  /** The draft has every match up to this offset. */
  reached: number
  searches: number
  /** It has come to an event that is not old enough. */
  isAtAgeLimit: boolean
  /** Its record is among the leader's uncommitted ones. */
  isWritten: boolean
}

/** What an index may hold in memory for erased events that no purge has removed: a million of them without masks. */
export const maxErasedBytes = 33_554_432
const eventsPerSearch = 256
/** An erasure that finds nothing new among this many masked events still writes its record, so that the next one skips them. */
const minUnchanged = 1_000

/** Resolves the option `erase` on the leader, one call at a time, and writes the record of each erasure. */
export class Eraser {
  readonly #options: EraserOptions
  readonly #conditions: ConditionCheck
  readonly #uncommitted: UncommittedEvents
  #running: Running | undefined
  #gate: PendingCommand | undefined

  constructor(options: EraserOptions, conditions: ConditionCheck, uncommitted: UncommittedEvents) {
    this.#options = options
    this.#conditions = conditions
    this.#uncommitted = uncommitted
  }

  /** Settles when the erasure in flight is committed or void, if there is one. The index does not show it until then. */
  get uncommitted(): Promise<unknown> | undefined {
    return this.#running?.isWritten === true && !this.#running.pending.isOver
      ? this.#running.pending.reply
      : undefined
  }

  /** Holds back new commands while an erasure waits for matching events to commit. More of them would keep it waiting. */
  wait(): Promise<unknown> | undefined {
    return this.#gate?.isOver === false ? this.#gate.reply : undefined
  }

  /**
   * Decides whether a consumer's handler may still use the event that it has read at the offset `readAt`.
   *
   * @returns a promise if that is not decided yet; a rejection if the consumer must read the event again
   */
  checkRead(readAt: number | undefined): Uint8Array | Promise<unknown> | undefined {
    if (readAt === undefined) return undefined
    if (this.uncommitted !== undefined) return this.uncommitted
    if ((this.#options.history()?.erasure?.offset ?? 0) <= readAt) return undefined
    return encodeRejection(
      new StoreError('STORE_CONDITION_FAILED', 'events were erased meanwhile', { readAt }),
    )
  }

  /**
   * Decides whether an erasure has taken the event at the `after` of a condition out of its query.
   *
   * @returns a promise if that is not decided yet
   * @throws STORE_CONDITION_FAILED
   */
  checkAfter(index: EventIndex, condition: Condition, checked: CheckedOptions): Promise<unknown> | undefined {
    const { history, clock, catalog } = this.#options
    const { after } = condition
    if (this.uncommitted !== undefined) return this.uncommitted
    const { offset: until = 0, newest = 0 } = history()?.erasure ?? {}
    if (after === 0 || after > newest) return undefined
    const query = this.#conditions.withLinks(index, condition)
    if (index.search(query, { after: after - 1, until: after, limit: 1 }).events.length > 0) return undefined
    const range = { after: checked.erasuresAfter ?? after, until, limit: eventsPerSearch }
    const { events, reached } = index.search([erasuresFilter], range)
    for (const { offset, record } of events)
      assertAfterKept(index, catalog, { query, after }, { ...decodeErasure(record), offset })
    checked.erasuresAfter = reached
    return reached < until ? sleep(clock, 0) : undefined
  }

  /**
   * Finds the events that a call erases.
   *
   * @returns undefined once it has all, up to the leader's newest record; otherwise a promise after which to ask again
   * @throws the reason why the call fails
   */
  resolve(
    index: EventIndex,
    pending: PendingCommand,
    newest: number,
    now: number,
  ): Promise<unknown> | undefined {
    const { history, committed, indexer, clock } = this.#options
    const erase = pending.request.options?.erase as Erase
    const checked = pending.checked as CheckedOptions
    const isLate = clock.now() >= checked.dueMs
    const other = this.#running?.pending
    if (other !== undefined && other !== pending && !other.isOver) {
      if (isLate) throw busy('other erasures were')
      return other.reply
    }
    assertErasable(index, history() as HistoryState)
    const comparing = this.#conditions.awaitTags(index, erase, checked, newest)
    if (comparing !== undefined) return comparing
    const running = this.#runningFor(pending, erase, index)
    const sweep = sweepOf(running)
    if (sweep?.search(index) === false) return sleep(clock, 0)
    if (erase.olderThanMs > 0) running.reached = Math.max(running.reached, sweep?.from ?? 0)
    const query = this.#conditions.withLinks(index, erase)
    const until = Math.min(erase.until, committed())
    this.#search(running, index, query, erase, { until, now })
    if (index.erased.bytes + running.draft.bytes > maxErasedBytes) {
      const message = 'too many erased events wait for a purge; nothing was written. Call purge, and retry'
      throw new StoreError('STORE_OVERLOADED', message)
    }
    if (running.isAtAgeLimit) return undefined
    if (running.reached < until) {
      if (!isLate) return sleep(clock, 0)
      // It has spent its time waiting, so a smaller erasure would not help.
      if (running.searches === 1) throw busy('other work was')
      throw tooLarge('the search took more than half of commandTimeoutMs', running.reached)
    }
    if (until === erase.until || this.#uncommitted.find(query, erase.after) === undefined) return undefined
    if (isLate) throw busy('matching events were')
    this.#gate = pending
    return indexer.changed(checked.dueMs - clock.now())
  }

  /** Appends the record of the resolved erasure after those of its command. @throws STORE_COMMAND_MISPLACED, STORE_UPGRADE_PENDING */
  write(
    pending: PendingCommand,
    decision: Decision,
    batch: ExecutedBatch,
    out: ByteWriter,
    others: readonly PeerSchema[],
  ): Decision {
    assertInvariant(
      this.#running?.pending === pending,
      'the running erasure belongs to the call that writes it',
    )
    const { draft, reached, firstKept } = this.#running
    const sweep = sweepOf(this.#running)
    const { request } = pending
    if (decision.again) {
      const message = `${request.command} returned again, so it is not atomic and cannot be called with \`erase\`; nothing was written`
      throw new StoreError('STORE_COMMAND_MISPLACED', message)
    }
    const swept = sweep?.swept(Math.min(reached, firstKept - 1))
    const hasAdvanced = draft.unchanged >= minUnchanged && swept !== undefined && swept.until > sweep!.from
    // An erasure without events still schedules the purge of the rows that its command has deleted.
    if (decision.refused || (decision.count + draft.last === 0 && !hasAdvanced)) return decision
    draft.assertReadableBy(others)
    const { typeIds, removed, masked, masks, keptTags } = draft
    const overtaken = draft.removedTerms.overtaken(systemRowsOf(() => decision.state.carried))
    const record = encodeErasure({ typeIds, removed, masked, masks, swept, keptTags, overtaken })
    out.raw(record)
    return {
      ...decision,
      state: this.#options.engine.fold(decision.state, record, batch),
      count: decision.count + 1,
    }
  }

  /** The command has succeeded, and its last record is at `offset`. */
  written(batch: ExecutedBatch, offset: number): void {
    const running = this.#running as Running
    running.isWritten = true
    batch.history ??= { metadata: [], receipts: [] }
    batch.history.mark = erasureMark(offset, running.draft.last)
  }

  #runningFor(pending: PendingCommand, erase: Erase, index: EventIndex): Running {
    const { generation, registry } = index
    const { after, removes, maskedTypeIds } = erase
    if (this.#running?.pending === pending && this.#running.generation === generation) return this.#running
    const { comparison, committed, recordedMasks } = this.#options
    const masked = new Set([...maskedTypeIds, ...recordedMasks()])
    const isMasked = (typeId: TypeId): boolean => registry.linkedWith(typeId).some((id) => masked.has(id))
    const draft = new ErasureDraft({ ...this.#options, taggers: comparison.taggers, removes, isMasked })
    return (this.#running = {
      pending,
      generation,
      draft,
      sweep: Sweep.of(erase, comparison.taggers, committed()),
      firstKept: Infinity,
      reached: after,
      searches: 0,
      isAtAgeLimit: false,
      isWritten: false,
    })
  }

  #search(
    running: Running,
    index: EventIndex,
    query: Query,
    { olderThanMs, claim }: Erase,
    { until, now }: { readonly until: number; readonly now: number },
  ): void {
    if (running.isAtAgeLimit || running.reached >= until) return
    const { events, reached } = index.search(query, { after: running.reached, until, limit: eventsPerSearch })
    for (const event of events) {
      if (olderThanMs > 0 && now - event.timeMs <= olderThanMs) {
        running.firstKept = Math.min(running.firstKept, event.offset)
        // A clock that was far ahead must not keep the events after its own from expiring.
        if (event.timeMs > now) continue
        running.isAtAgeLimit = true
        break
      }
      const typeId = this.#options.catalog.typeIdOf(event.record)
      if (event.tags?.[0] === unknownTag && selectsByTag(query, typeId))
        throw tagsPending({ offset: event.offset })
      if (this.#conditions.hasLostTag(index, event, query, claim)) throw lostTag(event.offset)
      running.draft.add(event, query)
    }
    running.reached = reached
    running.searches += 1
  }
}

function sweepOf({ sweep, draft }: Running): Sweep | undefined {
  return sweep?.isWorthwhile(draft.lasting) === true ? sweep : undefined
}

/** @throws STORE_UPGRADE_PENDING */
function assertErasable({ storesTags }: EventIndex, { generations }: HistoryState): void {
  if (storesTags && (generations?.next?.plan ?? '') === '') return
  const why = storesTags
    ? 'the tags of stored events are being changed'
    : 'an earlier release wrote this history without tags, and its rewrite is not complete'
  throw upgradePending(
    storesTags ? 'tags-changing' : 'older-release',
    `${why}; nothing was written. Retry the erasure later`,
  )
}

/** Either version may be right about the event, and neither keeping nor erasing it can be undone. */
function lostTag(offset: number): StoreError {
  const message =
    `the event at offset ${offset} is stored with a tag of the query, which this definition does not give it; nothing was written. ` +
    'Erase with the version that gave the tag, or raise tagsVersion to remove it'
  return upgradePending('tag-dropped', message, { offset })
}

function busy(what: string): StoreError {
  return new StoreError('STORE_OVERLOADED', `${what} still in flight; nothing was written. Retry the erasure`)
}
