/**
 * Which rows of a table a call can reach. A call runs on one shard, so it would silently miss a row that another key has put into
 * another shard. The table declares who owns its rows, which makes the rule exact. Each function throws an Error that names the way out.
 */
import type { QueryRequest } from '../protocol/command-apis.ts'
import { shardOf, type ShardRange, type ShardTable } from './definition.ts'

/** The key is null if the call has named a shard's number. */
export type Routing = Pick<QueryRequest, 'key' | 'partitionId' | 'shards'>

/** For `get` and `delete`. A call by number reaches any row, so that a misplaced one can be read and removed. */
export function checkReach(table: ShardTable, { key }: Routing, row: string): void {
  if (key !== null && table.scope !== 'shard' && ownerOf(table, row) !== key)
    throw outOfScope(table, `the row ${quoted(row)}`, `the key ${quoted(key)}`)
}

/** For `set`, after {@link checkReach}. A call by number must not put a row where its owner's calls never look. */
export function checkPlace(table: ShardTable, { key, partitionId, shards }: Routing, row: string): void {
  if (key !== null || table.scope === 'shard') return
  const owner = ownerOf(table, row)
  if (owner === undefined) throw outOfScope(table, `the row ${quoted(row)}`, 'every key')
  if (shardOf(owner, shards) === partitionId) return
  throw new Error(
    `the row ${quoted(row)} of ${table.name} is outside the scope of the keys of shard ${partitionId}; set it in a call with its own key`,
  )
}

/** A foreign bound fails, because the empty result of a narrowed range would be wrong too. @returns the prefix of the range's rows */
export function prefixOf(
  table: ShardTable,
  { key }: Routing,
  { prefix, gt, gte, lt, lte }: ShardRange,
): string {
  if (key === null || table.scope === 'shard') return prefix ?? ''
  const caller = `the key ${quoted(key)}`
  if (table.scope === 'key' || key.includes('/')) throw outOfScope(table, 'a range', caller)
  // `0` follows the slash, so that bound is the end of the key's rows.
  for (const bound of [prefix, gt, gte, lt === `${key}0` ? undefined : lt, lte])
    if (bound?.startsWith(`${key}/`) === false) throw outOfScope(table, `the bound ${quoted(bound)}`, caller)
  return prefix ?? `${key}/`
}

function ownerOf({ scope }: ShardTable, row: string): string | undefined {
  if (scope === 'key') return row
  const slash = row.indexOf('/')
  return slash < 0 ? undefined : row.slice(0, slash)
}

/** The way out must survive the cut of a long message. */
function quoted(key: string): string {
  return JSON.stringify(key.length > 40 ? `${key.slice(0, 40).toWellFormed()}...` : key)
}

function outOfScope({ name, scope }: ShardTable, what: string, caller: string): Error {
  const rule =
    scope === 'key'
      ? "a call reaches only the row of its own key. Pass { scope: 'prefix' } to shardTable for rows that begin with the key and a slash. Pass"
      : "a call's key has no slash, and each row, prefix and bound must begin with that key and a slash. Pass"
  return new Error(
    `${what} is outside the scope of ${caller}. In ${name}, ${rule} { scope: 'shard' } only for rows that all keys of a shard share`,
  )
}
