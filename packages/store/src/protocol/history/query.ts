import { inspect } from 'node:util'
import { isPlainObject } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { EventFilter, EventQuery } from '../../schema/definition/events.ts'
import { tagsFault } from '../../schema/tags.ts'
import type { EventCatalog, EventTerms } from '../../state-machine/events/event-catalog.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import { type VarintReader, writeText, writeVarint } from '../../schema/bytes/varint.ts'

/** Matches the events that have all of `tags` and any of `typeIds`. An empty list does not restrict. */
export interface Filter {
  readonly tags: readonly string[]
  readonly typeIds: readonly TypeId[]
}

/** A validated query: an event must match one of its filters. */
export type Query = readonly Filter[]

/** Matches every event. */
export const everything: Query = [{ tags: [], typeIds: [] }]

const maxFilters = 256
/** Tags and types of all filters together. Each costs a lookup on the leader. */
const maxTerms = 1_024
const queryKeys: ReadonlySet<string> = new Set(['tags', 'types', 'anyOf', 'after'])
const filterKeys: ReadonlySet<string> = new Set(['tags', 'types'])

/**
 * Validates and copies a caller's query.
 *
 * @param name - of the argument, for messages
 * @param otherKeys - the keys that the caller validates
 * @throws STORE_QUERY_INVALID
 */
export function parseQuery(
  given: EventQuery,
  catalog: Pick<EventCatalog, 'typeIdsOf'>,
  name: string,
  otherKeys: readonly string[] = [],
): { readonly query: Query; readonly after: number } {
  assertKeys(given, name, queryKeys, otherKeys)
  const { anyOf, after = 0, tags, types } = given
  const filterOf = (filter: EventFilter, path: string): Filter => {
    const fault = filter.tags === undefined ? undefined : tagsFault(filter.tags)
    if (fault !== undefined) throw invalidQuery(`${path}.${fault}`)
    return { tags: [...(filter.tags ?? [])], typeIds: typeIdsOf(filter.types, catalog, path) }
  }
  if (anyOf === undefined)
    return { query: limited([filterOf(given, name)], name), after: offsetOf(after, `${name}.after`) }
  if (tags !== undefined || types !== undefined)
    throw invalidQuery(`${name}: anyOf replaces tags and types; put them into its filters`)
  if (!Array.isArray(anyOf) || anyOf.length === 0 || anyOf.length > maxFilters)
    throw invalidQuery(`${name}.anyOf: expected an array of 1 to ${maxFilters} filters`)
  const query = Array.from(anyOf, (filter, index) => {
    assertKeys(filter, `${name}.anyOf.${index}`, filterKeys, [])
    return filterOf(filter, `${name}.anyOf.${index}`)
  })
  return { query: limited(query, name), after: offsetOf(after, `${name}.after`) }
}

/** @throws STORE_QUERY_INVALID unless `given` is an integer from 0 */
export function offsetOf(given: unknown, path: string): number {
  if (Number.isSafeInteger(given) && (given as number) >= 0) return given as number
  throw invalidQuery(`${path}: expected an integer from 0, not ${inspect(given, { depth: 0 })}`)
}

/** STORE_QUERY_INVALID */
export function invalidQuery(message: string): StoreError {
  return new StoreError('STORE_QUERY_INVALID', message)
}

export function matches({ tags, typeIds }: Filter, event: EventTerms): boolean {
  return (
    (typeIds.length === 0 || typeIds.includes(event.typeId)) && tags.every((tag) => event.tags.includes(tag))
  )
}

/** docs/formats/events.md describes the bytes. */
export function writeQuery(out: ByteWriter, query: Query): void {
  writeVarint(out, query.length)
  for (const { tags, typeIds } of query) {
    for (const list of [tags, typeIds]) {
      writeVarint(out, list.length)
      for (const text of list) writeText(out, text)
    }
  }
}

/** Reads a peer's query. @throws RangeError, STORE_QUERY_INVALID */
export function readQuery(from: VarintReader): Query {
  const texts = (): string[] => from.list(() => from.text(), maxTerms)
  const query = from.list(() => ({ tags: texts(), typeIds: texts() }), maxFilters)
  const fault =
    query.length === 0 ? 'it has no filter' : query.map(({ tags }) => tagsFault(tags)).find(Boolean)
  if (fault !== undefined) throw invalidQuery(`query: ${fault}`)
  return limited(query, 'query')
}

function limited(query: Query, name: string): Query {
  const terms = query.reduce((sum, { tags, typeIds }) => sum + tags.length + typeIds.length, 0)
  if (terms <= maxTerms) return query
  throw invalidQuery(`${name}: it has ${terms} tags and types; the limit is ${maxTerms}`)
}

/** A misspelled key would widen a read, or drop a part of a condition. */
function assertKeys(
  given: unknown,
  path: string,
  keys: ReadonlySet<string>,
  others: readonly string[],
): void {
  if (!isPlainObject(given)) throw invalidQuery(`${path}: expected an object`)
  for (const key in given) {
    if (keys.has(key) || others.includes(key)) continue
    throw invalidQuery(
      `${path}: there is no option ${inspect(key)}; the options are ${[...keys, ...others].join(', ')}`,
    )
  }
}

function typeIdsOf(
  types: EventFilter['types'],
  catalog: Pick<EventCatalog, 'typeIdsOf'>,
  path: string,
): TypeId[] {
  if (types === undefined) return []
  // An empty list could mean every type or none.
  if (!Array.isArray(types) || types.length === 0)
    throw invalidQuery(
      `${path}.types: expected an array of at least one event name; omit it to match every type`,
    )
  return [...new Set(types)].flatMap((type) => {
    const typeIds = catalog.typeIdsOf(type)
    if (typeIds !== undefined) return typeIds
    throw invalidQuery(
      `${path}.types: the definition has no event ${inspect(type, { depth: 0, maxStringLength: 100 })}`,
    )
  })
}
