import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { VarintReader, writeBytes, writeVarint } from '../../schema/bytes/varint.ts'
import { assertNotRejected } from './rejection.ts'

/** The read-only command that carries the page requests of all subscriptions of one process. */
export const subscriptionsCommand = '.subscriptions'

/** A page request, or the response to one, with the number that its sender gave the request. */
export type Numbered = readonly [id: number, bytes: Uint8Array]

/** Changes a session, and may poll it. */
export interface SessionRequest {
  /** 0 opens one. */
  readonly session: number
  /** The polls of a session are numbered from 1. With 0, the node responds at once and without pages. */
  readonly poll: number
  /** Milliseconds for which a poll may wait for a page. */
  readonly waitMs: number
  readonly cancelled: readonly number[]
  /** Each is the input of `.events`. */
  readonly added: readonly Numbered[]
}

/** The response to a {@link SessionRequest}. */
export interface SessionResponse {
  /** 0 if the node does not have the session, or has no room for another. */
  readonly session: number
  /** Each is the response to a read of `.events`, or empty if the node had no room for the request. */
  readonly responses: readonly Numbered[]
}

/** The most page requests that one message adds, so that it holds the node's event loop only briefly. */
export const maxAdded = 256

/** Milliseconds without a poll after which a node ends a session. */
export const abandonedMs = 10_000

const version = 1

/** docs/formats/events.md describes the bytes. */
export function encodeSessionRequest({
  session,
  poll,
  waitMs,
  cancelled,
  added,
}: SessionRequest): Uint8Array {
  const out = new ByteWriter(256)
  for (const number of [version, session, poll, Math.ceil(waitMs), cancelled.length, ...cancelled])
    writeVarint(out, number)
  return withNumbered(out, added)
}

/** @throws RangeError */
export function decodeSessionRequest(bytes: Uint8Array): SessionRequest {
  const from = readerOf(bytes)
  const session = from.varint()
  const poll = from.varint()
  const waitMs = from.varint()
  return {
    session,
    poll,
    waitMs,
    cancelled: from.list(() => from.varint()),
    added: readNumbered(from, maxAdded),
  }
}

export function encodeSessionResponse({ session, responses }: SessionResponse): Uint8Array {
  const out = new ByteWriter(responses.reduce((sum, [, bytes]) => sum + bytes.length + 16, 32))
  for (const number of [version, session]) writeVarint(out, number)
  return withNumbered(out, responses)
}

/** @throws the error that the node responded with; RangeError */
export function decodeSessionResponse(bytes: Uint8Array): SessionResponse {
  assertNotRejected(bytes)
  const from = readerOf(bytes)
  return { session: from.varint(), responses: readNumbered(from, Infinity) }
}

function withNumbered(out: ByteWriter, list: readonly Numbered[]): Uint8Array {
  writeVarint(out, list.length)
  for (const [id, bytes] of list) {
    writeVarint(out, id)
    writeBytes(out, bytes)
  }
  return out.written()
}

function readNumbered(from: VarintReader, maxCount: number): Numbered[] {
  return from.list(() => [from.varint(), from.bytes()] as const, maxCount)
}

function readerOf(bytes: Uint8Array): VarintReader {
  const from = new VarintReader(bytes)
  const written = from.varint()
  if (written === version) return from
  throw new RangeError(`a subscription message of version ${written}; this release reads ${version}`)
}
