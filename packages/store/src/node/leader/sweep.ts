import { hash } from 'node:crypto'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Erase } from '../../protocol/history/erase-option.ts'
import { decodeErasure, erasuresFilter, type Swept } from '../../protocol/history/erasure.ts'
import type { Query } from '../../protocol/history/query.ts'
import { selectsByTag } from '../../protocol/history/type-registry.ts'
import type { Taggers, TypeId } from '../../state-machine/events/taggers.ts'

const erasuresPerSearch = 256
/**
 * A query with tags has a sweep only once this many masked events match it. With fewer, the search for the last sweep would cost more
 * than it saves, and the record would keep the hash of a tag that is about to disappear.
 */
const minLasting = 256

/** Lets retention begin where an earlier erasure with the same query has ended, instead of masking the same events again. */
export class Sweep {
  /** Earlier erasures have covered the events up to this offset. */
  from = 0
  readonly #typeIds: readonly TypeId[]
  readonly #hash: string
  readonly #after: number
  /** The records of erasures up to this offset have yet to be searched, newest first. */
  #unsearched: number

  /**
   * The sweep of an erasure. There is none for an erasure by tags without an age, as of a person, or for one
   * that removes: a removed event is never found again.
   */
  static of(erase: Erase, taggers: Taggers, committed: number): Sweep | undefined {
    const hasTags = erase.query.some(({ tags }) => tags.length > 0)
    if (erase.removes || (hasTags && erase.olderThanMs === 0)) return undefined
    return new Sweep(erase, hasTags ? hashOf(erase.query, erase.claim?.taggers ?? taggers) : '', committed)
  }

  private constructor({ query, after }: Erase, queryHash: string, committed: number) {
    const hasAllTypes = query.some(({ typeIds }) => typeIds.length === 0)
    this.#typeIds = hasAllTypes ? [] : [...new Set(query.flatMap(({ typeIds }) => typeIds))]
    this.#hash = queryHash
    this.#after = after
    this.#unsearched = committed
  }

  /** Whether to use the sweep, given that `lasting` events still match the query once they are masked. */
  isWorthwhile(lasting: number): boolean {
    return this.#hash === '' || lasting >= minLasting
  }

  /** Does a bounded part of the search for {@link from}. @returns whether that is known */
  search(index: EventIndex): boolean {
    if (this.#unsearched === 0) return true
    const range = { after: 0, until: this.#unsearched, limit: erasuresPerSearch, backwards: true }
    const { events, reached } = index.search([erasuresFilter], range)
    this.#unsearched = reached
    for (const { record } of events) {
      const { swept } = decodeErasure(record)
      if (swept === undefined || !this.#isCoveredBy(swept, index)) continue
      this.from = swept.until
      this.#unsearched = 0
      break
    }
    return this.#unsearched === 0
  }

  /**
   * The record for an erasure that has covered its events up to `until`. Undefined if its `after` has skipped
   * events, which the next sweep would then miss.
   */
  swept(until: number): Swept | undefined {
    if (this.#after > this.from) return undefined
    return { typeIds: this.#typeIds, hash: this.#hash, until: Math.max(this.from, until) }
  }

  /**
   * Whether an earlier sweep covers this query. Linked record ids count, or each new version of an event
   * would make retention without tags start over.
   */
  #isCoveredBy(swept: Swept, index: EventIndex): boolean {
    if (swept.hash !== '' || this.#hash !== '') return swept.hash === this.#hash
    const isCovered = (id: TypeId): boolean =>
      index.registry.linkedWith(id).some((linked) => swept.typeIds.includes(linked)) || index.lastOf(id) === 0
    return swept.typeIds.length === 0 || (this.#typeIds.length > 0 && this.#typeIds.every(isCovered))
  }
}

/**
 * Identifies a query together with its taggers, because other taggers could give its tags to events that an
 * earlier sweep has passed.
 */
function hashOf(query: Query, taggers: Taggers): string {
  const deciding = [...taggers].filter(([typeId]) => selectsByTag(query, typeId)).map(String)
  const filters = query.map(({ tags, typeIds }) => [tags, typeIds])
  return hash('sha256', JSON.stringify([filters, deciding.toSorted()]), 'base64url').slice(0, 22)
}
