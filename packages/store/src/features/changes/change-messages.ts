import { z } from 'zod'
import { StoreError, upgradePending } from '../../errors.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { VarintReader, writeText, writeVarint } from '../../schema/bytes/varint.ts'
import type { KeyPart } from '../../schema/definition/parts.ts'
import type { FieldValue } from './row-selection.ts'

/** The read with which a client follows chosen rows. No definition can have a command of this name. */
export const changesCommand = '.changes'

/** The most selections of one iteration, and the most bytes of its request. */
export const maxSelections = 4_096
const maxRequestBytes = 1_048_576

/** The rows of a table whose keys begin with `prefix`, or that have a value. The table is named by its record ids, as in `10.3`. */
export type Selected = readonly [
  tableId: string,
  prefix: readonly KeyPart[],
  where?: FieldValue | undefined,
  /** With `where`, the migrations that the client's table has, if any. */
  migrations?: number | undefined,
]

/** Opens a session, and requests its first page. */
export interface OpenRequest {
  readonly session: 0
  /** Milliseconds for which the node may wait until it has reached `after`. */
  readonly waitMs: number
  readonly after: number | undefined
  readonly selections: readonly Selected[]
}

/** Requests the next page of a session. */
export interface PollRequest {
  readonly session: number
  /** Milliseconds for which the node may wait for a change. */
  readonly waitMs: number
  /** The polls of a session are numbered from 1. Any other number ends the session. */
  readonly poll: number
}

export type ChangesRequest = OpenRequest | PollRequest

/** A part of a change. */
export interface ChangePage {
  /** 0: the node does not have the polled session, or has not reached the `after` of a new one. */
  readonly session: number
  /** Tells the offsets of one quorum from those of another, such as a store on an emptied directory; 0 if unknown. */
  readonly origin: number
  readonly offset: number
  readonly isReset: boolean
  /** The change continues in the next page. */
  readonly hasMore: boolean
  /** Records that set or delete rows, as in the log. */
  readonly records: Uint8Array
}

const version = 1
/** Only a request that counts migrations has this version. */
const withMigrations = 2
const resetFlag = 1
const moreFlag = 2

const selectionsSchema = z
  .array(
    z.tuple([
      z.string(),
      z.array(z.union([z.string(), z.number()])),
      z.tuple([z.string(), z.string()]).optional(),
      z.int().positive().optional(),
    ]),
  )
  .min(1)
  .max(maxSelections)

/** docs/formats/store-messages.md describes the bytes. */
export function encodeChangesRequest(request: ChangesRequest): Uint8Array {
  const out = new ByteWriter(64)
  const counts = 'selections' in request && request.selections.some((each) => each[3] !== undefined)
  for (const number of [counts ? withMigrations : version, request.session, Math.ceil(request.waitMs)])
    writeVarint(out, number)
  if ('poll' in request) writeVarint(out, request.poll)
  else {
    writeVarint(out, Number(request.after !== undefined))
    writeVarint(out, request.after ?? 0)
    writeText(out, JSON.stringify(request.selections))
  }
  return out.written()
}

/** @throws STORE_QUERY_INVALID; STORE_UPGRADE_PENDING for a later version */
export function decodeChangesRequest(bytes: Uint8Array): ChangesRequest {
  return decoded(bytes, 'STORE_QUERY_INVALID', withMigrations, (from) => {
    if (bytes.length > maxRequestBytes) throw new RangeError(`it has more than ${maxRequestBytes} bytes`)
    const session = from.varint()
    const waitMs = from.varint()
    if (session !== 0) return { session, waitMs, poll: from.varint() }
    const hasAfter = from.varint() !== 0
    const after = from.varint()
    const { data: selections } = selectionsSchema.safeParse(JSON.parse(from.text()))
    if (selections === undefined) throw new RangeError(`expected 1 to ${maxSelections} selections`)
    return { session, waitMs, after: hasAfter ? after : undefined, selections }
  })
}

export function encodeChangePage(page: ChangePage): Uint8Array {
  const { session, origin, offset, isReset, hasMore, records } = page
  const out = new ByteWriter(32 + records.length)
  const flags = (isReset ? resetFlag : 0) | (hasMore ? moreFlag : 0)
  for (const number of [version, session, origin, offset, flags]) writeVarint(out, number)
  out.raw(records)
  return out.written()
}

/** @throws STORE_ANSWER_INVALID; STORE_UPGRADE_PENDING for a later version */
export function decodeChangePage(bytes: Uint8Array): ChangePage {
  return decoded(bytes, 'STORE_ANSWER_INVALID', version, (from) => {
    const session = from.varint()
    const origin = from.varint()
    const offset = from.varint()
    const flags = from.varint()
    if (flags > (resetFlag | moreFlag)) throw new RangeError(`it has unknown flags: ${flags}`)
    const isReset = (flags & resetFlag) !== 0
    return {
      session,
      origin,
      offset,
      isReset,
      hasMore: (flags & moreFlag) !== 0,
      records: from.take(from.left),
    }
  })
}

function decoded<Message>(
  bytes: Uint8Array,
  code: StoreError['code'],
  newest: number,
  read: (from: VarintReader) => Message,
): Message {
  const from = new VarintReader(bytes)
  let written: number
  try {
    written = from.varint()
    if (written >= version && written <= newest) return read(from)
  } catch (cause) {
    throw new StoreError(code, `changes: malformed message: ${(cause as Error).message}`, {}, { cause })
  }
  throw upgradePending(
    'older-release',
    `changes: a message of version ${written}; this release reads up to ${newest}`,
  )
}
