import { type Clock, sleep } from '@quorate/base'
import { upgradePending } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import {
  type Claimed,
  type Condition,
  decodeSampleTags,
  encodeSampleTags,
} from '../../protocol/history/call-options.ts'
import { type HistoryState, offsetFault } from '../../protocol/history/history-state.ts'
import { matches, type Query } from '../../protocol/history/query.ts'
import { areSameTaggers, comparedIn, type TagClaim } from '../../protocol/history/tag-claim.ts'
import { doubtsAbout, selectsByTag, TypeRegistry } from '../../protocol/history/type-registry.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { accepts, givesTags, noTagger, type TypeId } from '../../state-machine/events/taggers.ts'
import { type TagComparison, tagsPending } from '../../client/events/tags/tag-comparison.ts'
import type { CheckedOptions } from './pending-command.ts'
import { ComparisonTurns } from './comparison-turns.ts'
import type { UncommittedEvents } from './uncommitted-events.ts'
import { standingTags } from '../events/standing-tags.ts'
import { conditionFailed } from '../../client/calls/node-errors.ts'

/** Dependencies of a {@link ConditionCheck}. */
export interface ConditionCheckOptions {
  readonly catalog: EventCatalog
  readonly comparison: TagComparison
  readonly indexer: Indexer
  readonly history: () => HistoryState | undefined
  /** The offset of the committed image. */
  readonly committed: () => number
  readonly clock: Clock
}

/** Decides on the leader whether a condition holds. It holds only if no event matches, and none could under the caller's tags. */
export class ConditionCheck {
  readonly turns: ComparisonTurns
  readonly #options: ConditionCheckOptions
  readonly #uncommitted: UncommittedEvents
  /** The links of this definition, which the log lacks until its first events are committed. */
  readonly #ownLinks: TypeRegistry

  constructor(options: ConditionCheckOptions, uncommitted: UncommittedEvents) {
    this.#options = options
    this.#uncommitted = uncommitted
    this.#ownLinks = new TypeRegistry({ types: {}, links: options.catalog.links })
    this.turns = new ComparisonTurns(options.clock)
  }

  /** @returns a promise if it is not decided yet @throws the reason why the call fails */
  check(
    index: EventIndex,
    condition: Condition,
    checked: CheckedOptions,
    newest: number,
  ): Promise<unknown> | undefined {
    const { history, committed, clock } = this.#options
    const { after, claim } = condition
    const fault = checked.failure ?? offsetFault(history() as HistoryState, after, newest)
    if (fault !== undefined) throw fault
    // Without stored tags, or without a claim, the caller counts as this node if their samples agree.
    if (!index.storesTags || claim === undefined) this.#assertSameSamples(index, condition)
    const query = this.withLinks(index, condition)
    // A new generation has more tags, so what was searched in the old one proves nothing.
    if (checked.generation !== index.generation) {
      checked.generation = index.generation
      checked.after = after
    }
    const until = committed()
    const {
      events: [found],
      reached,
    } = index.search(query, { after: checked.after, until, limit: 1 })
    checked.after = Math.max(checked.after, reached)
    if (found === undefined ? reached < until : this.hasLostTag(index, found, query, claim))
      return sleep(clock, 0)
    const match = found ?? this.#uncommitted.find(query, after)
    if (match === undefined) return this.awaitTags(index, condition, checked, newest)
    throw conditionFailed(match.offset, after, this.#isUpToCaller(index, match, query, claim))
  }

  /** The query with the record ids that are linked with its own. */
  withLinks({ registry }: EventIndex, { query, claim }: Claimed): Query {
    return this.#ownLinks.withLinks(registry.withLinks(query, claim?.taggers), claim?.taggers)
  }

  /** @returns a promise unless the stored events are known to have the caller's tags @throws the reason why the call fails */
  awaitTags(
    index: EventIndex,
    claimed: Claimed,
    checked: CheckedOptions,
    newest: number,
  ): Promise<unknown> | undefined {
    if (checked.failure !== undefined) throw checked.failure
    const foreign = this.#foreign(index, claimed.claim)
    if (foreign === undefined) return this.#awaitOwnTags(index, claimed, checked)
    this.#assertCompared(index, claimed, foreign, newest)
    return undefined
  }

  /** Whether the caller's reads leave the event out, because its `tags` no longer gives the stored tag. */
  hasLostTag(index: EventIndex, { record }: EventEntry, query: Query, claim: TagClaim | undefined): boolean {
    const { catalog, comparison } = this.#options
    const typeId = catalog.typeIdOf(record)
    const foreign = this.#foreign(index, claim)
    if (foreign !== undefined && foreign.taggers.get(typeId) !== comparison.taggers.get(typeId)) return false
    const tags = catalog.tagsOf(record)
    return tags !== undefined && !query.some((filter) => matches(filter, { typeId, tags }))
  }

  /** Whether the event matches only if the caller's `tags`, which this node cannot run, still gives it the stored tag. */
  #isUpToCaller(index: EventIndex, event: EventEntry, query: Query, claim: TagClaim | undefined): boolean {
    const foreign = this.#foreign(index, claim)
    if (foreign === undefined) return false
    const { catalog, comparison } = this.#options
    const { registry } = index
    const tags = standingTags(event, foreign.taggers, { catalog, taggers: comparison.taggers, registry })
    const typeId = catalog.typeIdOf(event.record)
    return (
      tags !== undefined && tags !== event.tags && !query.some((filter) => matches(filter, { typeId, tags }))
    )
  }

  /** The claim, if it is of other taggers than this node's. */
  #foreign({ storesTags }: EventIndex, claim: TagClaim | undefined): TagClaim | undefined {
    return storesTags && claim && !areSameTaggers(claim.taggers, this.#options.comparison.taggers)
      ? claim
      : undefined
  }

  /** @throws STORE_UPGRADE_PENDING */
  #awaitOwnTags(
    index: EventIndex,
    { query, after }: Claimed,
    checked: CheckedOptions,
  ): Promise<unknown> | undefined {
    const { catalog, comparison, indexer, committed, clock } = this.#options
    const from = Math.max(after, comparedIn(comparison.claimFor(query, after), index.generation))
    const [doubt] = doubtsAbout(query, index.registry.doubts(comparison.taggers, from), Infinity)
    if (doubt === undefined) return undefined
    if (clock.now() >= checked.dueMs) throw tagsPending({ type: catalog.nameOf(doubt.typeId) })
    if (comparison.generation === index.generation && comparison.isIncomplete(query, after))
      return indexer.changed(checked.dueMs - clock.now())
    return comparison
      .reach(committed(), index.generation, undefined, checked.dueMs)
      .catch((error: unknown) => (checked.failure = error as Error))
  }

  /** @throws STORE_UPGRADE_PENDING, with what the caller must compare */
  #assertCompared(
    index: EventIndex,
    { query, after, wantsTurn }: Claimed,
    claim: TagClaim,
    newest: number,
  ): void {
    const { catalog, comparison } = this.#options
    const { generation, registry } = index
    const from = Math.max(after, comparedIn(claim, generation))
    const isUncompared = ([typeId, tagger]: [TypeId, string]): boolean =>
      !accepts(tagger, comparison.taggers.get(typeId) ?? noTagger) &&
      givesTags(tagger) &&
      selectsByTag(query, typeId) &&
      this.#hasUncommitted(typeId, from)
    const typeId =
      doubtsAbout(query, registry.doubts(claim.taggers, from), Infinity)[0]?.typeId ??
      [...claim.taggers].find(isUncompared)?.[0]
    if (typeId === undefined) return
    if (wantsTurn === true) this.turns.begin(newest)
    throw tagsPending({ type: catalog.nameOf(typeId), offset: newest, generation })
  }

  /** A condition on a tag that only the caller's definition gives would always hold here. @throws STORE_UPGRADE_PENDING */
  #assertSameSamples(index: EventIndex, { query, sampleTags }: Condition): void {
    const { catalog } = this.#options
    const own = encodeSampleTags(catalog)
    if (sampleTags === own || Buffer.compare(sampleTags, own) === 0) return
    for (const [typeId, checksums] of decodeSampleTags(sampleTags)) {
      const known = catalog.sampleTags.get(typeId) ?? []
      if (checksums.every((checksum) => known.includes(checksum)) || !selectsByTag(query, typeId)) continue
      if (index.lastOf(typeId) === 0 && !this.#hasUncommitted(typeId, 0)) continue
      const type = catalog.nameOf(typeId)
      const message = `the leader does not give events of ${type} the tags that this caller does; retry when both run the same definition`
      throw upgradePending('tags-missing', message, { type })
    }
  }

  #hasUncommitted(typeId: TypeId, after: number): boolean {
    return this.#uncommitted.find([{ tags: [], typeIds: [typeId] }], after) !== undefined
  }
}
