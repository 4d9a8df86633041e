import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { VarintReader, writeVarint } from '../varint.ts'
import { type ArchiveEntry, decodeEntries, writeEntry } from './archive.ts'
import { type Query, readQuery, writeQuery } from './query.ts'
import { assertNotRejected } from './rejection.ts'

/** The read-only command that requests a page. No definition can have a command of this name. */
export const eventsCommand = '.events'

/** The command that requests permanent history, if its input is 1, or else asks whether the store has it. */
export const historyCommand = '.history'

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
}

/** Some events of a query, possibly none. */
export interface Page {
  readonly entries: readonly ArchiveEntry[]
  /** The `after` of the next request; when reading backwards, its `until`. */
  readonly reached: number
  /** The `until` of the request, limited to the node's offset. */
  readonly end: number
}

/** Serves pages: from the node's own index, or from another node. */
export type PageSource = (request: PageRequest, signal: AbortSignal | undefined) => Promise<Page>

const version = 1
const flags = ['backwards', 'isLinearizable', 'isOfReceipts', 'isFromNode', 'reportsProgress'] as const

/** docs/formats/events.md describes the bytes. */
export function encodePageRequest(request: PageRequest): Uint8Array {
  const out = new ByteWriter(256)
  const bits = flags.reduce((sum, flag, bit) => sum + (request[flag] === true ? 2 ** bit : 0), 0)
  for (const number of [version, bits, request.after, request.until, request.limit, request.waitMs])
    writeVarint(out, Math.min(number, Number.MAX_SAFE_INTEGER))
  writeQuery(out, request.query)
  return out.written()
}

/** @throws RangeError, STORE_QUERY_INVALID */
export function decodePageRequest(bytes: Uint8Array): PageRequest {
  const from = new VarintReader(bytes)
  assertVersion(from)
  const bits = from.varint()
  const numbers = { after: from.varint(), until: from.varint(), limit: from.varint(), waitMs: from.varint() }
  const set = Object.fromEntries(flags.map((flag, bit) => [flag, (bits & (2 ** bit)) !== 0]))
  return { ...numbers, ...set, query: readQuery(from) }
}

export function encodePage({ entries, reached, end }: Page): Uint8Array {
  const out = new ByteWriter(4_096)
  for (const number of [version, reached, end]) writeVarint(out, number)
  for (const entry of entries) writeEntry(out, entry)
  return out.written()
}

/** @throws the error that the node responded with; RangeError */
export function decodePage(bytes: Uint8Array): Page {
  assertNotRejected(bytes)
  const from = new VarintReader(bytes)
  assertVersion(from)
  return { reached: from.varint(), end: from.varint(), entries: decodeEntries(from.take(from.left)) }
}

function assertVersion(from: VarintReader): void {
  const written = from.varint()
  if (written !== version) throw new RangeError(`a page of version ${written}; this release reads ${version}`)
}
