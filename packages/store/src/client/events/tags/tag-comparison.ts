import { type Clock, errorCode, type Logger, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { type StoreError, upgradePending } from '../../../errors.ts'
import type { EventEntry } from '../../../protocol/history/history-entry.ts'
import { historyCommand, historyRequests, type PageSource } from '../../../protocol/history/pages.ts'
import { everything, type Query } from '../../../protocol/history/query.ts'
import { setTagger, type TagClaim } from '../../../protocol/history/tag-claim.ts'
import { encodeReport, type TagReport } from '../../../protocol/history/type-registry.ts'
import type { EventCatalog } from '../../../state-machine/events/event-catalog.ts'
import {
  anyOfVersion,
  givesTags,
  type Tagger,
  taggerOf,
  type Taggers,
  tagsVersionOf,
  type TypeId,
  unknownTag,
} from '../../../state-machine/events/taggers.ts'
import type { Caller } from '../../calls/caller.ts'
import { MissingTags } from './missing-tags.ts'

/** Dependencies of a {@link TagComparison}. */
export interface TagComparisonOptions {
  readonly catalog: EventCatalog
  readonly source: PageSource
  /** Delivers reports to the leader. */
  readonly caller: Pick<Caller, 'call'>
  readonly isRemote: boolean
  readonly clock: Clock
  readonly logger: Logger
}

/** What has been found in one generation of the history. */
interface Findings {
  readonly generation: number
  /** Every event up to this offset was compared, or needed no comparison. */
  reached: number
  readonly missing: MissingTags
  /** By record id, the last event that lacks a tag. */
  readonly lacking: Map<TypeId, number>
  /** By record id, the first event that lacks a tag or cannot be decoded. */
  readonly firstFault: Map<TypeId, number>
  unreported: number
}

/** A comparison of this many events is reported to the log, so that the next process of this build need not repeat it. */
const eventsPerReport = 10_000
const stalledMs = 10

/**
 * Compares the stored tags with those that this process gives. Only this process can run its `tags`, so only it can tell whether
 * a query over events that other code has tagged is complete. All its reads and conditions share one comparison.
 */
export class TagComparison {
  readonly #options: TagComparisonOptions
  readonly #taggers: Map<TypeId, Tagger>
  #found = noFindings(0)
  #step: Promise<boolean> | undefined
  #isStalled = false

  constructor(options: TagComparisonOptions) {
    this.#options = options
    this.#taggers = new Map(options.catalog.taggers)
  }

  get taggers(): Taggers {
    return this.#taggers
  }

  get generation(): number {
    return this.#found.generation
  }

  /** The record ids of the events that lack a tag in `generation`, each with the last such offset. */
  lackingIn(generation: number): ReadonlyMap<TypeId, number> {
    return generation === this.generation ? this.#found.lacking : new Map()
  }

  /** Whether an event after offset `after` is known to lack a tag of `query`, which only a rewrite can change. */
  isIncomplete(query: Query, after: number): boolean {
    return this.#found.missing.affects(query, after)
  }

  claimFor(query: Query, after: number): TagClaim {
    const { generation, reached } = this.#found
    return { taggers: this.#taggers, generation, compared: this.isIncomplete(query, after) ? 0 : reached }
  }

  /**
   * Compares the events up to `offset`, which a node with `generation` has. It gives up at the time `dueMs`.
   *
   * @throws STORE_UPGRADE_PENDING if this process may not read all events; what a read throws
   */
  async reach(
    offset: number,
    generation: number,
    signal?: AbortSignal,
    dueMs: number = Infinity,
  ): Promise<void> {
    const { clock } = this.#options
    let isOutdated = generation !== this.generation
    while ((isOutdated || this.#found.reached < offset) && clock.now() < dueMs) {
      this.#step ??= this.#compareNext().finally(() => (this.#step = undefined))
      if (!(await raceSignal(this.#step, signal))) break
      isOutdated = false
    }
    // The nodes switch to a new generation one by one.
    if (generation !== this.generation) await sleep(clock, stalledMs, signal)
    if (this.#found.unreported >= eventsPerReport) this.#sendReport()
  }

  /** What the comparison has shown. */
  report(): TagReport {
    const { generation, reached, firstFault } = this.#found
    const types = [...this.#taggers]
      .filter(([, tagger]) => givesTags(tagger) && tagger !== anyOfVersion(tagger))
      .map(([typeId, tagger]) => {
        const until = Math.min(reached, (firstFault.get(typeId) ?? Infinity) - 1)
        return { typeId, tagger, until, isExact: false }
      })
    return { generation, types, links: [] }
  }

  /**
   * Looks at an event that is recorded to have the tags of this process. If it lacks one, `tags` has changed through something
   * that it calls, and this process takes another tagger, so that everything is compared.
   */
  verify(event: EventEntry): void {
    const { catalog, logger } = this.#options
    const [missing] = this.#missingOf(event) ?? []
    if (missing === undefined) return
    const typeId = catalog.typeIdOf(event.record)
    const tagger = this.#taggers.get(typeId) as Tagger
    setTagger(this.#taggers, typeId, taggerOf(tagsVersionOf(tagger), `${tagger} ${event.offset} ${missing}`))
    this.#found = noFindings(0)
    const type = catalog.nameOf(typeId)
    logger.warn(
      { code: 'STORE_VERSION_UNDECLARED', type, offset: event.offset },
      `the tags of ${type} have changed, and neither their text nor their tagsVersion shows it; raise tagsVersion with every change`,
    )
  }

  /** @returns false if this process has changed its claim instead */
  async #compareNext(): Promise<boolean> {
    const { source, isRemote, clock } = this.#options
    const found = this.#found
    const after = found.reached
    const range = { query: everything, after, until: Infinity, limit: Infinity, waitMs: 0 }
    const claim = { taggers: this.#taggers, generation: 0, compared: 0 }
    const request = { ...range, claim, isComparison: true, isLinearizable: isRemote && this.#isStalled }
    const page = await source(request, undefined).catch((error: unknown) => {
      if (errorCode(error) !== 'STORE_NOT_AUTHORIZED') throw error
      if (!this.#relyOnVersions()) throw cannotCompare(error)
    })
    if (page === undefined) return false
    const { entries, reached, generation } = page
    this.#isStalled = reached === after
    if (generation !== undefined && found === this.#found) {
      if (generation !== found.generation) this.#found = noFindings(generation)
      if (this.#found.reached === after) this.#take(entries as readonly EventEntry[], reached)
    }
    if (this.#isStalled) await sleep(clock, stalledMs)
    return true
  }

  /**
   * A tagger includes the tags of made-up events, which change with the fields, as when an enum gets another option. A process
   * that may not compare therefore lets each declared `tagsVersion` decide alone.
   *
   * @returns whether that has changed a tagger
   */
  #relyOnVersions(): boolean {
    const declared = [...this.#taggers].filter(
      ([, tagger]) => tagsVersionOf(tagger) > 0 && givesTags(tagger) && tagger !== anyOfVersion(tagger),
    )
    for (const [typeId, tagger] of declared) setTagger(this.#taggers, typeId, anyOfVersion(tagger))
    return declared.length > 0
  }

  #take(events: readonly EventEntry[], reached: number): void {
    const found = this.#found
    for (const event of events) {
      const missing = this.#missingOf(event)
      if (missing?.length === 0) continue
      const typeId = this.#options.catalog.typeIdOf(event.record)
      found.firstFault.getOrInsert(typeId, event.offset)
      if (missing !== undefined) found.lacking.set(typeId, event.offset)
      for (const tag of missing ?? []) found.missing.add(tag, event.offset)
    }
    found.reached = reached
    found.unreported += events.length
  }

  /** Undefined for an event that this process cannot decode. It has no tags here, so its stored ones decide. */
  #missingOf({ record, tags = [] }: EventEntry): readonly string[] | undefined {
    if (tags[0] === unknownTag) return []
    return this.#options.catalog.tagsOf(record)?.filter((tag) => !tags.includes(tag))
  }

  #sendReport(): void {
    const { caller, logger } = this.#options
    this.#found.unreported = 0
    const input = Buffer.concat([Uint8Array.of(historyRequests.report), encodeReport(this.report())])
    caller
      .call(historyCommand, input, () => undefined)
      .catch((err: unknown) =>
        logger.info({ err }, 'cannot record a comparison of tags; the next start repeats it'),
      )
  }
}

/** The error of a query on tags that stored events lack. */
export function tagsPending(details: Record<string, unknown> = {}): StoreError {
  const message =
    'stored events may lack tags that this process gives them, so the result could be incomplete. Retry when the leader runs ' +
    'the same definition and has added the tags. Builds with an equal tagsVersion need no comparison'
  return upgradePending('tags-missing', message, details)
}

function cannotCompare(cause: unknown): StoreError {
  const message =
    'other code has tagged the stored events, and this client may not read them all to compare the tags; ' +
    'declare the same tagsVersion here and on the nodes'
  return upgradePending('tags-incomparable', message, {}, { cause })
}

function noFindings(generation: number): Findings {
  return {
    generation,
    reached: 0,
    missing: new MissingTags(),
    lacking: new Map(),
    firstFault: new Map(),
    unreported: 0,
  }
}
