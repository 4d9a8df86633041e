import { type Clock, sleep } from '@quorate/base'
import { isInstance } from '@quorate/base/internal'
import type { DiskState } from '../../disk-tables/disk-state.ts'
import { readSpans, type Spans, writeSpans } from '../../protocol/ancestry.ts'
import { storedSchemaIn } from '../../protocol/announcements.ts'
import { markSpans } from '../../protocol/detached-spans.ts'
import {
  type HistoryState,
  readErasureState,
  readHistoryState,
  writeErasureState,
  writeHistoryState,
} from '../../protocol/history/history-state.ts'
import { type PurgeState, readPurgeState, writePurgeState } from '../../protocol/history/purge-state.ts'
import { VarintReader, writeBytes, writeVarint } from '../../schema/bytes/varint.ts'
import type { Folded } from './folded.ts'
import { type SessionEntry, Sessions } from './sessions.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { StoreError } from '../../errors.ts'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Loader, LoaderOptions } from '../../state-machine/snapshots/loader.ts'

/** Everything that a node has folded, and so everything that a snapshot holds. */
export interface Replicated extends Folded {
  /** The results of commands that wrote, for retries. */
  readonly sessions: Sessions<Uint8Array>
  /** The records of a transaction that continues in the next batch. */
  readonly unfinished: readonly Uint8Array[]
  readonly history?: HistoryState | undefined
  readonly purge?: PurgeState | undefined
  /** They end the head. A node that has loaded a snapshot of release 0.8 has fewer than others. */
  readonly spans?: Spans | undefined
}

/** A release refuses the versions of later ones, and so cannot compact a permanent history, or write to it without tags. */
const versions = { plain: 1, withParts: 4 } as const
/** The parts that end the head. Version 4 has the sum of those that it holds, and each earlier version stands for one sum. */
const part = { history: 1, generations: 2, erasure: 4, purge: 8 } as const
const partsOfVersions: readonly number[] = [0, part.history, part.history + part.generations]
const lengthBytes = 4
/** What is loaded in one go: a millisecond or two of work. */
const sliceBytes = 32_768

/**
 * A snapshot in pieces: the length of its head, the head, and the state as the engine has it. docs/formats.md describes
 * its bytes, which are the same on every node but for the spans. What `replicated` holds may change after the call.
 *
 * @param records - takes the place of the state's pieces after the one with its offset
 */
export function writeReplicated(
  engine: Machine,
  replicated: Replicated,
  records?: AsyncIterable<Uint8Array>,
): AsyncIterable<Uint8Array> {
  const head = encodeHead(replicated)
  async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    yield head
    const own = engine.snapshot(replicated.state)
    yield own.next().value!
    yield* records ?? own
  }
  return pieces()
}

/**
 * Reads the output of {@link writeReplicated} in pieces of any size, and yields to the event loop between them. The state's
 * indexes are postponed.
 *
 * @param disk - receives the disk tables
 * @throws STORE_SNAPSHOT_INVALID
 */
export async function readReplicated(
  engine: Machine,
  contents: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  clock: Clock,
  disk?: DiskState,
): Promise<Replicated> {
  const reader = new ReplicatedReader(engine, { postponesIndexes: true, empty: disk?.empty })
  for await (const piece of slices(contents, clock)) {
    reader.add(piece)
    if (disk !== undefined) await disk.spill(reader.images)
  }
  return reader.finish()
}

/**
 * Reads just enough of a snapshot to find its offset. Afterwards, read the returned `contents`, which are complete, or call `close`.
 *
 * @throws STORE_SNAPSHOT_INVALID
 */
export async function offsetOfSnapshot(whole: AsyncIterable<Uint8Array>): Promise<{
  readonly offset: number
  readonly contents: AsyncIterable<Uint8Array>
  readonly close: () => Promise<unknown>
}> {
  const rest = whole[Symbol.asyncIterator]()
  const begun = new ByteWriter()
  const fill = async (length: number): Promise<void> => {
    while (begun.length < length) {
      const next = await rest.next()
      if (next.done === true) throw invalid('its header is truncated')
      begun.raw(next.value)
    }
  }
  await fill(lengthBytes)
  const start = 2 * lengthBytes + begun.bytes.readUInt32BE()
  await fill(start)
  await fill(start + begun.bytes.readUInt32BE(start - lengthBytes))
  const first = new ByteReader().reset(begun.written(start))
  // The offset is the second element of the header.
  first.array()
  first.number()
  const offset = first.number()
  async function* contents(): AsyncGenerator<Uint8Array, void, undefined> {
    yield begun.written()
    yield* { [Symbol.asyncIterator]: () => rest }
  }
  return { offset, contents: contents(), close: async () => rest.return?.() }
}

/**
 * Reads what precedes the records of a snapshot: its head, and the piece with its offset.
 *
 * @returns undefined if `bytes` end before that
 * @throws STORE_SNAPSHOT_INVALID
 */
export function readStart(
  engine: Machine,
  bytes: Buffer,
): { readonly replicated: Replicated; readonly startBytes: number } | undefined {
  const after = (at: number): number =>
    at + lengthBytes <= bytes.length ? at + lengthBytes + bytes.readUInt32BE(at) : Infinity
  const startBytes = after(after(0))
  if (startBytes > bytes.length) return undefined
  const reader = new ReplicatedReader(engine)
  reader.add(bytes.subarray(0, startBytes))
  // An empty piece is the end.
  reader.add(new Uint8Array(lengthBytes))
  return { replicated: reader.finish(), startBytes }
}

/** Reads a snapshot as its pieces come, whatever their size. */
export class ReplicatedReader {
  readonly #engine: Machine
  readonly #loader: Loader
  #head: ReturnType<typeof decodeHead> | undefined
  /** The beginning of the head. */
  readonly #kept = new ByteWriter()

  constructor(engine: Machine, options?: LoaderOptions) {
    this.#engine = engine
    this.#loader = engine.loader(options)
  }

  /** See `Loader.images`. */
  get images(): readonly unknown[] {
    return this.#loader.images
  }

  /** Takes the next bytes, and keeps nothing of them. @throws STORE_SNAPSHOT_INVALID */
  add(piece: Uint8Array): void {
    if (this.#head !== undefined) return this.#load(piece, this.#head)
    this.#kept.raw(piece)
    const kept = this.#kept.bytes.subarray(0, this.#kept.length)
    const headEnd = kept.length < lengthBytes ? Infinity : lengthBytes + kept.readUInt32BE()
    if (kept.length < headEnd) return
    this.#head = decodeHead(kept.subarray(lengthBytes, headEnd))
    this.#load(kept.subarray(headEnd), this.#head)
  }

  /** @throws STORE_SNAPSHOT_INVALID: the end is missing */
  finish(): Replicated {
    if (this.#head === undefined) throw invalid('its header is truncated')
    return { ...this.#head, state: this.#loader.finish() }
  }

  #load(bytes: Uint8Array, { memberSchemas }: Pick<Folded, 'memberSchemas'>): void {
    try {
      this.#loader.add(bytes)
    } catch (error) {
      throw this.#engine.schema.explain(storedSchemaIn(memberSchemas), error)
    }
  }
}

async function* slices(
  contents: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  clock: Clock,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const piece of contents) {
    for (let from = 0; from < piece.length; from += sliceBytes) {
      yield piece.subarray(from, from + sliceBytes)
      await sleep(clock, 0)
    }
  }
}

/** The first piece of a snapshot. */
export function encodeHead({
  last,
  memberSchemas,
  unfinished,
  sessions,
  history,
  purge,
  spans = [],
}: Replicated): Uint8Array {
  const parts =
    (history ? part.history : 0) +
    (history?.generations ? part.generations : 0) +
    (history?.erasure ? part.erasure : 0) +
    (purge ? part.purge : 0)
  const version = partsOfVersions.indexOf(parts) + 1 || versions.withParts
  const out = new ByteWriter()
  out.length = lengthBytes
  for (const number of [version, last.id, last.now, unfinished.length]) writeVarint(out, number)
  for (const records of unfinished) writeBytes(out, records)
  writeVarint(out, memberSchemas.size)
  for (const [nodeId, outline] of memberSchemas) {
    writeVarint(out, nodeId)
    writeBytes(out, Buffer.from(outline))
  }
  const entries = [...sessions.entries()]
  for (const number of [sessions.forgottenBefore, entries.length]) writeVarint(out, number)
  for (const { id, bornAt, acknowledged, lastUsedAt, answers } of entries) {
    for (const number of [id, bornAt, acknowledged, lastUsedAt, answers.length]) writeVarint(out, number)
    for (const [sequence, answer] of answers) {
      writeVarint(out, sequence)
      writeBytes(out, answer)
    }
  }
  if (version === versions.withParts) writeVarint(out, parts)
  if (history !== undefined) writeHistoryState(out, history)
  if (history?.erasure !== undefined) writeErasureState(out, history.erasure)
  if (purge !== undefined) writePurgeState(out, purge)
  const spansStart = out.length
  if (spans.length > 0) writeSpans(out, spans)
  out.bytes.writeUInt32BE(out.length - lengthBytes)
  return spans.length > 0 ? markSpans(out.written(), spansStart) : out.written()
}

function decodeHead(bytes: Uint8Array): Omit<Replicated, 'state'> {
  try {
    const reader = new VarintReader(bytes)
    const written = reader.varint()
    if (written < versions.plain || written > versions.withParts)
      throw invalid(`it has version ${written}; this release reads up to version ${versions.withParts}`)
    const last = { id: reader.varint(), now: reader.varint() }
    const unfinished = reader.list(() => copied(reader))
    const memberSchemas = new Map(reader.list(() => [reader.varint(), copied(reader).toString()] as const))
    const forgottenBefore = reader.varint()
    const sessions = Sessions.restore(
      reader.list(() => decodeSession(reader)),
      forgottenBefore,
    )
    const parts = partsOfVersions[written - 1] ?? reader.varint()
    const has = (bit: number): boolean => (parts & bit) !== 0
    const base = has(part.history) ? readHistoryState(reader, has(part.generations)) : undefined
    const history = base && has(part.erasure) ? { ...base, erasure: readErasureState(reader) } : base
    const purge = has(part.purge) ? readPurgeState(reader) : undefined
    const spans = reader.left > 0 ? readSpans(reader) : undefined
    return { last, memberSchemas, unfinished, sessions, history, purge, ...(spans && { spans }) }
  } catch (error) {
    throw isInstance(error, RangeError) ? invalid(error.message) : error
  }
}

function decodeSession(reader: VarintReader): SessionEntry<Uint8Array> {
  const id = reader.varint()
  const bornAt = reader.varint()
  const acknowledged = reader.varint()
  const lastUsedAt = reader.varint()
  const answers = reader.list(() => [reader.varint(), copied(reader)] as const)
  return { id, bornAt, acknowledged, lastUsedAt, answers }
}

function copied(reader: VarintReader): Buffer {
  return Buffer.from(reader.take(reader.varint()))
}

function invalid(why: string): StoreError {
  return new StoreError('STORE_SNAPSHOT_INVALID', `not a snapshot of a store: ${why}`)
}
