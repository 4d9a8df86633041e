import { checked, fields, literal, optional } from '@quorate/base'
import { nameSchema, votersSchema } from '../../core/voters/voter-schema.ts'
import { RaftError } from '../../errors.ts'
import type { Voter } from '../../messages.ts'
import { type SessionData, sessionsSchema } from '../sessions/session-table.ts'

/**
 * Raft's own data in a snapshot, before the state machine's bytes.
 *
 * Every part is optional and holds plain data.
 */
export interface SnapshotPreamble {
  /** The quorum that made the snapshot; absent while no record named it. */
  readonly quorumId?: string
  /** The voters as of the snapshot's end; absent while no record named them. */
  readonly voters?: readonly Voter[]
  /** The latest proposals of each session, so that a repeated proposal is applied once. */
  readonly sessions?: SessionData
}

/** The preamble, and the state machine's bytes after it. */
export interface SnapshotContents {
  readonly preamble: SnapshotPreamble
  /** Read it once, to its end: the last step verifies the whole snapshot. */
  readonly body: AsyncIterable<Uint8Array>
}

const version = 0
const lengthBytes = 4

/** The size limit of a preamble, for writing and reading. */
export const maxPreambleBytes = 64 * 1024 * 1024

/** The checks of a {@link SnapshotPreamble}. */
export const preambleFields = {
  quorumId: optional(nameSchema),
  voters: optional(votersSchema),
  sessions: optional(sessionsSchema),
}

const schema = fields({ version: literal(version), ...preambleFields })

/**
 * The first bytes of a snapshot: a length and JSON. See docs/formats/raft.md.
 *
 * @throws RAFT_SNAPSHOT_UNREADABLE if it is longer than {@link maxPreambleBytes}
 */
export function encodePreamble(preamble: SnapshotPreamble): Uint8Array {
  const text = Buffer.from(JSON.stringify({ version, ...preamble }))
  if (text.byteLength > maxPreambleBytes) throw tooLong(text.byteLength)
  const bytes = Buffer.alloc(lengthBytes + text.byteLength)
  bytes.writeUInt32BE(text.byteLength)
  bytes.set(text, lengthBytes)
  return bytes
}

/**
 * Reads the preamble from the start of a snapshot, in pieces of any size.
 *
 * @throws RAFT_SNAPSHOT_UNREADABLE, and what reading `pieces` throws
 */
export async function readPreamble(pieces: AsyncIterable<Uint8Array>): Promise<SnapshotContents> {
  const iterator = pieces[Symbol.asyncIterator]()
  let bytes: Buffer = Buffer.alloc(0)
  const fill = async (length: number): Promise<void> => {
    while (bytes.byteLength < length) {
      const next = await iterator.next()
      if (next.done === true) throw unreadable(`it ends after ${bytes.byteLength} bytes`)
      bytes = Buffer.concat([bytes, next.value])
    }
  }
  await fill(lengthBytes)
  const end = lengthBytes + bytes.readUInt32BE()
  if (end - lengthBytes > maxPreambleBytes) throw tooLong(end - lengthBytes)
  await fill(end)
  const preamble = decode(bytes.subarray(lengthBytes, end))
  return { preamble, body: rest(bytes.subarray(end), iterator) }
}

function decode(text: Buffer): SnapshotPreamble {
  try {
    const { version: _version, ...preamble } = checked(
      schema,
      JSON.parse(text.toString()),
      (flaws) => new Error(flaws),
    )
    return preamble
  } catch (cause) {
    throw unreadable((cause as Error).message, cause)
  }
}

async function* rest(
  first: Uint8Array,
  iterator: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    if (first.byteLength > 0) yield first
    for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) yield next.value
  } finally {
    await iterator.return?.()
  }
}

function tooLong(bytes: number): RaftError {
  return unreadable(`its preamble would have ${bytes} bytes; the limit is ${maxPreambleBytes}`)
}

function unreadable(why: string, cause?: unknown): RaftError {
  return new RaftError(
    'RAFT_SNAPSHOT_UNREADABLE',
    `this version cannot read a snapshot: ${why}`,
    {},
    { cause },
  )
}
