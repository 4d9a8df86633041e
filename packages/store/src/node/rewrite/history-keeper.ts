import { type Clock, errorCode, type Logger, sleep } from '@quorate/base'
import type { StoreError } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import type { IndexPlace } from '../../event-index/storage.ts'
import { Waiters } from '../../event-index/waiters.ts'
import type { ArchivedEvent } from '../../protocol/history/archive.ts'
import { markOf } from '../../protocol/history/batch-history.ts'
import { type HistoryState, recentRewriteMs, type Rewrite } from '../../protocol/history/history-state.ts'
import { encodeReport, type TagReport } from '../../protocol/history/type-registry.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { Tagger, TypeId } from '../../state-machine/events/taggers.ts'
import type { Replica } from '../replica/replica.ts'
import { decodeStored, unknownEvent } from '../events/event-decoder.ts'
import type { HistoryExport } from '../events/history-export.ts'
import type { TagComparison } from '../events/tags/tag-comparison.ts'
import { copyHistory } from './copy-history.ts'
import { type MarkWriter, TermEnded } from './mark-writer.ts'
import { encodePlan, resumablePlan, type Retagging, type RewritePlan } from './rewrite-plan.ts'
import { Survey } from './survey.ts'

/** Dependencies of a {@link HistoryKeeper}. */
export interface HistoryKeeperOptions {
  readonly catalog: EventCatalog
  readonly comparison: TagComparison
  readonly indexer: Indexer
  readonly place: IndexPlace
  /** See `DiskGuard`. */
  readonly minFreeBytes?: number | undefined
  readonly replica: Pick<Replica, 'history' | 'folded' | 'purge'>
  /** Begins a purge if one is due. */
  readonly beforeRound: () => Promise<void>
  readonly recordedNames: () => ReadonlyMap<TypeId, string>
  readonly exportHistory: (signal: AbortSignal) => Promise<HistoryExport>
  readonly clock: Clock
  readonly logger: Logger
}

const pollMs = 1_000
const blockedMs = 30_000
/** A rewrite takes this many times the size of the events: once in the log, and the rest in the new index. */
const spaceFactor = 4
/** A rewrite does not start or continue with less free space, which is left to commands. */
const reserveBytes = 67_108_864
const maxQuietMs = 60_000

/**
 * On the leader, brings the stored tags up to this node's definition. It compares first, and rewrites the history only if an
 * event lacks a tag, if a higher `tagsVersion` removes one, if the history stores no tags yet, or if a purge waits for that.
 */
export class HistoryKeeper {
  /** Changes while this node works towards a rewrite. */
  steps = 0
  /** Why the last attempt to rewrite has failed. */
  obstacle: string | undefined
  readonly #options: HistoryKeeperOptions
  readonly #pause: Waiters
  #isWoken = false
  /** The last survey, which holds until the generation changes or another event lacks a tag. */
  #surveyed:
    | { readonly key: string; readonly survey: Survey; readonly offset: number; isReported: boolean }
    | undefined

  constructor(options: HistoryKeeperOptions) {
    this.#options = options
    this.#pause = new Waiters(options.clock)
  }

  /** Starts the next round without a pause. */
  wake(): void {
    this.obstacle = undefined
    this.#isWoken = true
    this.#pause.wake()
  }

  /** Runs until the term of `marks` ends. The history must be on. */
  async run(marks: MarkWriter): Promise<void> {
    const { indexer, beforeRound, logger } = this.#options
    const { signal } = marks
    this.obstacle = undefined
    for (let round = 0; !signal.aborted; round++) {
      let pauseMs = pollMs
      this.#isWoken = false
      try {
        await beforeRound()
        await indexer.until(() => indexer.isNewest, signal)
        signal.throwIfAborted()
        if (indexer.isNewest) pauseMs = await this.#keep(indexer.index as EventIndex, marks, round === 0)
      } catch (err) {
        if (signal.aborted) return
        // On a shared log, a term can outlast a lost append.
        if (!(err instanceof TermEnded)) {
          pauseMs = blockedMs
          this.obstacle = `cannot rewrite the history: ${(err as Error).message}`
          logger.warn({ code: 'STORE_REWRITE_BLOCKED', err }, this.obstacle)
        }
      }
      if (!this.#isWoken) await this.#pause.wait(pauseMs, signal)
    }
  }

  /** Writes what another process has found, as far as this log can vouch for it. */
  async record(marks: MarkWriter, { generation, types }: TagReport): Promise<void> {
    const { indexer, replica } = this.#options
    const { offset } = replica.folded.state
    const checked = types.map((type) => ({ ...type, until: Math.min(type.until, offset), isExact: false }))
    if (indexer.index?.generation === generation) await this.#report(indexer.index, marks, checked, [])
  }

  /** @returns the milliseconds until the next round */
  async #keep(index: EventIndex, marks: MarkWriter, isFirstRound: boolean): Promise<number> {
    const { catalog, comparison, replica } = this.#options
    const { registry, generation } = index
    const { taggers } = comparison
    const { next } = this.#history.generations ?? {}
    const resumed = next && resumablePlan(next.plan, taggers)
    if (next !== undefined && resumed !== undefined) {
      await this.#assertSpace(0)
      await marks.append(markOf('continue'))
      return this.#copy(index, marks, next, resumed)
    }
    if (!index.storesTags)
      return next === undefined && (await marks.olderProcess('stored-tags')) !== undefined
        ? pollMs
        : this.#rewrite(index, marks)
    if (replica.purge?.next !== undefined) return this.#purge(index, marks)
    const links = catalog.links.filter((group) => !registry.areLinked(group))
    if (links.length > 0) await this.#report(index, marks, [], links)
    if (registry.doubts(taggers).length > 0) {
      await comparison.reach(replica.folded.state.offset, generation, marks.signal)
      // Processes that take turns on a shared log would write a report in every term.
      if (!isFirstRound && comparison.generation === generation)
        await this.#report(index, marks, comparison.report().types, [])
    }
    const isDue = [...taggers].some(([typeId]) => this.#isCandidate(index, typeId))
    return isDue ? this.#rewrite(index, marks) : pollMs
  }

  #isCandidate({ storesTags, hasUnknownTags, registry, generation }: EventIndex, typeId: TypeId): boolean {
    const { comparison } = this.#options
    const tagger = comparison.taggers.get(typeId)
    if (!storesTags || tagger === undefined) return !storesTags
    return hasUnknownTags || registry.isNewer(typeId, tagger) || comparison.lackingIn(generation).has(typeId)
  }

  async #rewrite(index: EventIndex, marks: MarkWriter): Promise<number> {
    const { logger } = this.#options
    const key = this.#keyOf(index)
    if (this.#surveyed?.key !== key) {
      if (!(await this.#isQuiet(index, marks.signal))) return 0
      this.#surveyed = {
        key,
        ...(await this.#survey(marks.signal, (typeId) => this.#isCandidate(index, typeId))),
        isReported: false,
      }
    }
    const surveyed = this.#surveyed
    const { plan, exact, unreadable } = this.#planOf(index, surveyed.survey, surveyed.offset)
    if (!surveyed.isReported) for (const event of unreadable) this.#reportUnreadable(event)
    surveyed.isReported = true
    await this.#report(index, marks, exact, [])
    if (!index.storesTags && unreadable.length > 0)
      this.obstacle = `the leader cannot decode the event at offset ${unreadable[0]!.offset}`
    if (index.storesTags ? plan.size === 0 : unreadable.length > 0)
      return unreadable.length > 0 ? blockedMs : pollMs
    await this.#assertSpace(spaceFactor * surveyed.survey.bytes)
    marks.storeTags()
    await marks.append({ kind: 'rewrite', offset: 0, bytes: Buffer.from(encodePlan(plan)) })
    const next = this.#history.generations?.next as Rewrite
    const purpose = index.storesTags ? 'give old events their new tags' : 'store the tags of its events'
    logger.info({ offset: next.offset }, `rewriting the history up to offset ${next.offset}, to ${purpose}`)
    return this.#copy(index, marks, next, plan)
  }

  /** Copies the events as they are read, which is without the erased ones. */
  async #purge(index: EventIndex, marks: MarkWriter): Promise<number> {
    // The size of the index includes the erased events. Counting the others takes a pass over the history.
    if ((await this.#lackOfSpace(spaceFactor * index.sizes.keptBytes)) !== undefined) {
      const { survey } = await this.#survey(marks.signal, () => false)
      await this.#assertSpace(spaceFactor * survey.bytes)
    }
    await marks.append(markOf('rewrite'))
    return this.#copy(index, marks, this.#history.generations?.next as Rewrite, new Map())
  }

  /**
   * Every rewrite leaves a copy of the events in the log. After a few in a row, this waits until no other version writes events
   * without the tags, so that alternating leaders do not fill the disk.
   */
  async #isQuiet(index: EventIndex, signal: AbortSignal): Promise<boolean> {
    const { comparison, replica, clock } = this.#options
    const { recent = 0, rewrittenAtMs = 0 } = this.#history.generations ?? {}
    if (recent < 2 || clock.wallTime() - rewrittenAtMs >= recentRewriteMs) return true
    const key = this.#keyOf(index)
    await sleep(clock, Math.min(maxQuietMs, 2 ** (recent + 6)), signal)
    await comparison.reach(replica.folded.state.offset, index.generation, signal)
    return key === this.#keyOf(index)
  }

  #keyOf({ generation }: EventIndex): string {
    return `${generation} ${Math.max(0, ...this.#options.comparison.lackingIn(generation).values())}`
  }

  async #survey(
    signal: AbortSignal,
    isCandidate: (typeId: TypeId) => boolean,
  ): Promise<{ readonly survey: Survey; readonly offset: number }> {
    const { catalog, replica, exportHistory, clock } = this.#options
    const { offset } = replica.folded.state
    const survey = new Survey(catalog, isCandidate)
    for await (const events of (await exportHistory(signal)).events(this.#history.start, offset)) {
      for (const event of events) survey.add(event)
      this.steps += 1
      await sleep(clock, 0, signal)
    }
    return { survey, offset }
  }

  /** An event that cannot be decoded keeps every event of its record id as it is. */
  #planOf(
    { storesTags, registry }: EventIndex,
    { differences }: Survey,
    until: number,
  ): {
    readonly plan: RewritePlan
    readonly exact: TagReport['types']
    readonly unreadable: ArchivedEvent[]
  } {
    const { taggers } = this.#options.comparison
    const plan = new Map<TypeId, readonly [Retagging, Tagger]>()
    const [exact, unreadable]: [TagReport['types'], ArchivedEvent[]] = [[], []]
    // A conversion also covers the record ids whose first events were written after the survey.
    if (!storesTags) for (const [typeId, tagger] of taggers) plan.set(typeId, ['replace', tagger])
    for (const [typeId, found] of differences) {
      const tagger = taggers.get(typeId)
      const isNewer = tagger !== undefined && registry.isNewer(typeId, tagger)
      const changes = found.lacksTags || found.hasUnknownTags || (isNewer && found.hasOtherTags)
      if (found.unreadable !== undefined) unreadable.push(found.unreadable)
      else if (!storesTags || tagger === undefined) continue
      else if (changes)
        plan.set(typeId, [isNewer ? 'replace' : found.hasUnknownTags ? 'complete' : 'add', tagger])
      else if (isNewer) exact.push({ typeId, tagger, until, isExact: true })
    }
    return { plan, exact, unreadable }
  }

  async #copy(
    { registry }: EventIndex,
    marks: MarkWriter,
    rewrite: Rewrite,
    plan: RewritePlan,
  ): Promise<number> {
    const { exportHistory, replica, logger } = this.#options
    this.obstacle = undefined
    const onStep = async (): Promise<void> => {
      await this.#assertSpace(0)
      // On a shared log, another process can write between two appends of one term.
      if (this.#history.generations?.next?.id !== rewrite.id) throw new TermEnded()
      this.steps += 1
    }
    const from = await exportHistory(marks.signal)
    await copyHistory(rewrite, this.#history.start, plan, {
      ...this.#options,
      from,
      registry,
      purge: replica.purge?.last,
      marks,
      onStep,
      written: () => replica.folded.state.offset,
    })
    logger.info({ offset: rewrite.offset }, 'the rewrite of the history is complete')
    return 0
  }

  /** Writes the part of a report that the registry does not have yet. */
  async #report(
    index: EventIndex,
    marks: MarkWriter,
    found: TagReport['types'],
    links: TypeId[][],
  ): Promise<void> {
    const { registry, generation, storesTags } = index
    const types = found.filter(({ typeId, tagger, until, isExact }) =>
      isExact
        ? registry.isNewer(typeId, tagger)
        : registry.doubts(new Map([[typeId, tagger]])).some(({ after }) => after < until),
    )
    if (storesTags && types.length + links.length > 0)
      await marks.append({ kind: 'report', offset: 0, bytes: encodeReport({ generation, types, links }) })
  }

  #reportUnreadable(event: ArchivedEvent): void {
    const { catalog, recordedNames, logger } = this.#options
    let err: unknown = unknownEvent(catalog, event, recordedNames())
    try {
      decodeStored(catalog, event)
    } catch (error) {
      if (errorCode(error) !== 'STORE_EVENT_UNREADABLE') throw error
      err = error
    }
    const { message, details } = err as StoreError
    logger.warn(
      { code: 'STORE_REWRITE_BLOCKED', ...details, err },
      `cannot update the tags of stored events: ${message}`,
    )
  }

  /** @throws Error */
  async #assertSpace(bytes: number): Promise<void> {
    const lack = await this.#lackOfSpace(bytes)
    if (lack !== undefined) throw new Error(lack)
  }

  async #lackOfSpace(bytes: number): Promise<string | undefined> {
    const { place, replica, minFreeBytes = reserveBytes } = this.#options
    // A purge frees space, so it may use half of what commands must leave.
    const reserve = replica.purge?.next ? minFreeBytes / 2 : Math.max(reserveBytes, minFreeBytes)
    const [free = Infinity, needed] = [await place.freeBytes?.(), bytes + reserve]
    const [has, needs] = [free, needed].map((each) => Math.ceil(each / 2 ** 20))
    return free < needed
      ? `the rewrite needs ${needs} MiB of free disk space, and this node has ${has} MiB`
      : undefined
  }

  get #history(): HistoryState {
    return this.#options.replica.history as HistoryState
  }
}
