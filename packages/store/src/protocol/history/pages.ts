import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import { VarintReader, writeBytes, writeText, writeVarint } from '../../schema/bytes/varint.ts'
import { type HistoryEntry, decodeEntries, writeEntry } from './history-entry.ts'
import { type Query, readQuery, writeQuery } from './query.ts'
import { assertNotRejected } from './rejection.ts'
import { readClaim, type TagClaim, writeClaim } from './tag-claim.ts'

/** The read-only command that requests a page. No definition can have a command of this name. */
export const eventsCommand = '.events'

/** The read-only command that returns the recorded schema. Its input is a page request, whose rights it needs. */
export const schemaCommand = '.schema'

/** The command about the history as a whole. Its input starts with one of {@link historyRequests}. */
export const historyCommand = '.history'

/** Asks whether the store has permanent history; requests it; or delivers the `TagReport` that follows. */
export const historyRequests = { ask: 0, switchOn: 1, report: 2 } as const

/** Requests the next events of a query. */
export interface PageRequest {
  readonly query: Query
  readonly after: number
  /** It is limited to the node's offset. */
  readonly until: number
  /** The most events to return. */
  readonly limit: number
  /** Milliseconds for which the node may wait for a match. With 0, it waits only for its index. */
  readonly waitMs: number
  readonly backwards?: boolean
  /** The wait also ends when the node has new records that do not match. */
  readonly reportsProgress?: boolean
  /** The node first catches up with the leader. */
  readonly isLinearizable?: boolean
  /** Requests receipts instead of events. `after` is then the `reached` of the previous page, or 0. */
  readonly isOfReceipts?: boolean
  /** The sender is a node, which may fetch the whole log anyway. */
  readonly isFromNode?: boolean
  /** Requests the events that are not known to have the tags of `claim`, whatever the query. */
  readonly isComparison?: boolean
  /** The source may wait longer than `waitMs`. It is not sent: a session implies it. */
  readonly isOfSubscription?: boolean
  /** The events may lack their stored tags, because the reader derives its own. It is not sent. */
  readonly omitsTags?: boolean
  /** The search may end when it has found this many bytes. It is not sent. */
  readonly maxBytes?: number
  /** `EventReader.page` adds it to each request. */
  readonly claim?: TagClaim | undefined
}

/** Some events of a query, possibly none. */
export interface Page {
  readonly entries: readonly HistoryEntry[]
  /** The `after` of the next request; when reading backwards, its `until`. */
  readonly reached: number
  /** The `until` of the request, limited to the node's offset. */
  readonly end: number
  /** Identifies the tags that the node has. Absent in the page of a node that cannot read yet. */
  readonly generation?: number | undefined
  /** Set if the next event may lack a tag of the query. The number changes while the node sees a rewrite advance. */
  readonly doubt?: number | undefined
  /** The recorded names of the events that the caller does not know. */
  readonly names?: ReadonlyMap<TypeId, string> | undefined
  /** The encoded `TypeRegistry`, in the first page of receipts of a history that stores tags. */
  readonly registry?: Uint8Array | undefined
  /** It comes from another process, so the tags of its events count beside the reader's own. It is not sent. */
  readonly isRemote?: boolean | undefined
}

/** Serves pages: from the node's own index, or from another node. */
export type PageSource = (request: PageRequest, signal: AbortSignal | undefined) => Promise<Page>

const versions = { request: 1, page: 2 } as const
const flags = [
  'backwards',
  'isLinearizable',
  'isOfReceipts',
  'isFromNode',
  'reportsProgress',
  'isComparison',
] as const

/** docs/formats/events.md describes the bytes. */
export function encodePageRequest(request: PageRequest): Uint8Array {
  const out = new ByteWriter(256)
  const bits = flags.reduce((sum, flag, bit) => sum + (request[flag] === true ? 2 ** bit : 0), 0)
  for (const number of [versions.request, bits, request.after, request.until, request.limit, request.waitMs])
    writeVarint(out, Math.min(number, Number.MAX_SAFE_INTEGER))
  writeQuery(out, request.query)
  if (request.claim !== undefined) writeClaim(out, request.claim)
  return out.written()
}

/** @throws RangeError, STORE_QUERY_INVALID */
export function decodePageRequest(bytes: Uint8Array): PageRequest {
  const from = new VarintReader(bytes)
  readVersion(from, versions.request)
  const bits = from.varint()
  const numbers = { after: from.varint(), until: from.varint(), limit: from.varint(), waitMs: from.varint() }
  const set = Object.fromEntries(flags.map((flag, bit) => [flag, (bits & (2 ** bit)) !== 0]))
  return { ...numbers, ...set, query: readQuery(from), claim: readClaim(from) }
}

export function encodePage(page: Page): Uint8Array {
  const { entries, reached, end, generation = 0, doubt = -1, names = new Map(), registry } = page
  const out = new ByteWriter(4_096)
  for (const number of [versions.page, reached, end, generation, doubt + 1, names.size])
    writeVarint(out, number)
  for (const texts of names) for (const text of texts) writeText(out, text)
  writeBytes(out, registry ?? new Uint8Array())
  for (const entry of entries) writeEntry(out, entry)
  return out.written()
}

/** @throws the error that the node responded with; RangeError */
export function decodePage(bytes: Uint8Array): Page {
  assertNotRejected(bytes)
  const from = new VarintReader(bytes)
  readVersion(from, versions.page)
  const range = { reached: from.varint(), end: from.varint() }
  const generation = from.varint() || undefined
  const doubt = from.varint() - 1
  const names = new Map(from.list(() => [from.text(), from.text()] as const))
  const registry = from.bytes()
  return {
    ...range,
    generation,
    doubt: doubt < 0 ? undefined : doubt,
    names,
    registry: registry.length === 0 ? undefined : registry,
    entries: decodeEntries(from.take(from.left)),
  }
}

function readVersion(from: VarintReader, version: number): void {
  const written = from.varint()
  if (written !== version) throw new RangeError(`a page of version ${written}; this release reads ${version}`)
}
