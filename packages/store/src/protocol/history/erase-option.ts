import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { EraseQuery } from '../../schema/definition/events.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import { VarintReader, writeVarint } from '../../schema/bytes/varint.ts'
import { invalidQuery, offsetOf, parseQuery, type Query, readQuery, writeQuery } from './query.ts'
import { readTexts, writeTexts } from './tag-list.ts'
import { readClaim, type TagClaim, writeClaim } from './tag-claim.ts'

/** The option `erase`. */
export interface Erase {
  readonly query: Query
  readonly after: number
  readonly until: number
  /** 0 if there is no age limit. */
  readonly olderThanMs: number
  /** The option `remove`. `encodeErase` leaves it out: a call with it is another command on the wire. */
  readonly removes: boolean
  /** The record ids that the caller's definition masks, so that a leader without those masks does not remove them. */
  readonly maskedTypeIds: readonly TypeId[]
  /** As in a `Condition`. */
  readonly claim?: TagClaim | undefined
  readonly wantsTurn?: boolean
}

/** Validates and copies a caller's option. @throws STORE_QUERY_INVALID */
export function parseErase(given: EraseQuery, catalog: EventCatalog): Erase {
  const { query, after } = parseQuery(given, catalog, 'erase', ['until', 'olderThanMs', 'remove'])
  // A value that is missing by mistake must not widen the erasure.
  for (const part of [given, ...(given.anyOf ?? [])])
    for (const [key, value] of Object.entries(part))
      if (value === undefined && key !== 'after') throw invalidQuery(`erase: ${key} is undefined; omit it`)
  const { until = Number.MAX_SAFE_INTEGER, olderThanMs, remove = false } = given
  if (typeof remove !== 'boolean') throw invalidQuery('erase.remove: expected a boolean')
  if (olderThanMs !== undefined && !(olderThanMs >= 1))
    throw invalidQuery('erase.olderThanMs: expected an integer from 1')
  if ([given, ...(given.anyOf ?? [])].some(({ tags }) => tags?.length === 0))
    throw invalidQuery('erase: tags is empty, which would match the events of every stream')
  return checked({
    query,
    after,
    until: offsetOf(until, 'erase.until'),
    olderThanMs: offsetOf(olderThanMs ?? 0, 'erase.olderThanMs'),
    removes: remove,
    maskedTypeIds: catalog.maskedTypeIds,
  })
}

/** docs/formats/erasure.md describes the bytes. */
export function encodeErase(erase: Erase): Uint8Array {
  const { query, after, until, olderThanMs, maskedTypeIds, claim, wantsTurn = false } = erase
  const out = new ByteWriter(256)
  for (const number of [after, until, olderThanMs, Number(wantsTurn)]) writeVarint(out, number)
  writeQuery(out, query)
  writeTexts(out, maskedTypeIds)
  if (claim !== undefined) writeClaim(out, claim)
  return out.written()
}

/** Reads and validates a peer's option. @throws RangeError, STORE_QUERY_INVALID */
export function decodeErase(bytes: Uint8Array, removes: boolean): Erase {
  const from = new VarintReader(bytes)
  const after = from.varint()
  const until = from.varint()
  const olderThanMs = from.varint()
  const turn = from.varint()
  const query = readQuery(from)
  const maskedTypeIds = readTexts(from)
  const claim = readClaim(from)
  return checked({ query, after, until, olderThanMs, removes, maskedTypeIds, claim, wantsTurn: turn === 1 })
}

function checked(erase: Erase): Erase {
  const isEmpty = erase.query.some(({ tags, typeIds }) => tags.length + typeIds.length === 0)
  if (isEmpty && erase.olderThanMs === 0)
    throw invalidQuery('erase: the query matches every event; give it tags, types or olderThanMs')
  return erase
}
