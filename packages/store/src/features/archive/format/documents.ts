import { z } from 'zod'
import { maxSpans, spansVersion } from '../../../protocol/ancestry.ts'
import { VarintReader, writeBytes, writeVarint } from '../../../schema/bytes/varint.ts'
import { ByteWriter } from '../../../schema/bytes/byte-writer.ts'
import type { Outline } from '../../../schema/codecs/shape.ts'

/* The contents of an archive's objects. docs/formats/archive.md describes them. */

const count = z.number().nonnegative()

/**
 * Recorded instead of the state hash when a node has changed rows ahead of their migration. No replay gives
 * that node's hash, so a restore would report a divergence.
 */
export const unknownHash = 0

const pointSchema = z.object({
  /** The id of the batch. */
  id: count,
  position: count,
  timeMs: count,
  /** The offset of the image after the batch. */
  offset: count,
  hash: count,
  /** The offset of the last erasure so far, or 0. */
  erasureOffset: count,
})

/** The state of a store after one batch. */
export type Point = z.output<typeof pointSchema>

const overlapSchema = z.object({ offset: count, fromMs: count, toMs: count, endMs: count.optional() })

/**
 * The write at `offset` has the time `toMs`, although a clock has shown `fromMs` since. Times between the two do not order the writes.
 * Later writes got the time `toMs` too, until the clock agreed with the log again at `endMs`.
 */
export type Overlap = z.output<typeof overlapSchema>

export const headSchema = z.object({
  /** The last batch of the last chunk, or the one after which the run begins. */
  last: pointSchema,
  /** The chunks since the last gap. Until the run has a base, `restorable` is the last offset that can be restored. */
  run: z.object({ id: count, sinceMs: count, restorable: count }),
  chunk: z.string().optional(),
  base: z.string().optional(),
  retainMs: count,
  overlaps: z.array(overlapSchema).optional(),
})

/** Says how far a lineage is archived. A restore needs it only to notice that the newest object is missing. */
export type Head = z.output<typeof headSchema>

const spanSchema = z.object({ first: count, last: count, offset: count, timeMs: count })

const spansSchema = z.union([
  z.object({ version: z.literal(spansVersion), list: z.array(spanSchema).max(maxSpans).readonly() }),
  // The spans of a later release count as absent, and so as no evidence.
  z.object({ version: count.gt(spansVersion) }).transform(() => undefined),
])

export const manifestSchema = z.object({
  point: pointSchema,
  /** The batches of the log that has written the base. Release 0.8 writes none. */
  spans: spansSchema.optional(),
  parent: z.string().optional(),
  previous: z.string().optional(),
  /** A lower bound on the times of the erasures and purges since the previous base. */
  erasedAtMs: count.optional(),
  header: z.object({
    offset: count,
    createdAtMs: count,
    clusterId: z.string().exactOptional(),
    outline: z.custom<Outline>((outline) => typeof outline === 'object' && outline !== null),
  }),
  /** The names of the segments: the start of the snapshot, its records, and the entries of a permanent history. */
  start: z.string(),
  records: z.array(z.string()),
  history: z.object({ hasTags: z.boolean(), segments: z.array(z.string()) }).optional(),
})

/** Describes a base. It is written after the segments. */
export type Manifest = z.output<typeof manifestSchema>

export function segmentsOf({ start, records, history }: Manifest): string[] {
  return [start, ...records, ...(history?.segments ?? [])]
}

/** Shows that the node `writer` was writing a base at `atMs`, so that other nodes do not begin one too. */
export const busySchema = z.object({ atMs: count, writer: count })

/** Shows that a store with this retention was running in a lineage at `atMs`. */
const claimSchema = z.object({ atMs: count, retainMs: count })

export type Claim = z.output<typeof claimSchema>

const doubtSchema = claimSchema.extend({ doubtedAtMs: count })

/** A claim, and when another store first found it old. */
export type Doubt = z.output<typeof doubtSchema>

export const claimOrDoubtSchema = z.union([doubtSchema, claimSchema])

const forkSchema = z.object({
  /** The last offset that both logs are known to share. */
  after: count,
  /** The time of the first later batch of either log, and of the log that has left. */
  sinceMs: count,
  ownSinceMs: count,
  /** The offset of that log and the time when it left. */
  last: z.object({ offset: count, timeMs: count }),
  /** The chunks and bases that belong to it alone, beginning with its last chunk. */
  objects: z.array(z.string()),
  /** The other log appeared while it was running, so this is not a rollback. The lineage has then named two logs, and the other must leave too. */
  wasRunning: z.boolean(),
  /** The spans of the log that has left did not reach back to `after`, so the logs may have parted before it. */
  isUncertain: z.boolean().optional(),
})

/** Where a log has parted from another in their lineage. */
export type Fork = z.output<typeof forkSchema>

export const exitSchema = claimSchema.extend({
  fork: forkSchema.optional(),
  /** The offset of the store's last write before its offsets jumped. Release 0.9 writes none. */
  reached: count.optional(),
})

/** Says that a store has begun a new lineage from this one: after a restore, or because of a `fork`. */
export type Exit = z.output<typeof exitSchema>

/** A committed batch, and the offset and the hash of the image after it. */
export interface ArchivedBatch extends Pick<Point, 'offset' | 'hash'> {
  readonly bytes: Uint8Array
}

const chunkHeaderSchema = z.object({ previous: z.string().optional(), last: pointSchema })

/** Consecutive batches. `previous` is the chunk before them, unless a run begins with them. */
export interface Chunk extends z.output<typeof chunkHeaderSchema> {
  readonly batches: readonly ArchivedBatch[]
}

export function encodeChunk({ batches, ...header }: Chunk): Uint8Array {
  const out = new ByteWriter(batches.reduce((sum, { bytes }) => sum + bytes.length + 24, 1_024))
  writeBytes(out, Buffer.from(JSON.stringify(header)))
  for (const { offset, hash, bytes } of batches) {
    writeVarint(out, offset)
    writeVarint(out, hash)
    writeBytes(out, bytes)
  }
  return out.written()
}

/** @throws Error */
export function decodeChunk(contents: Uint8Array): Chunk {
  const from = new VarintReader(contents)
  const header = chunkHeaderSchema.parse(JSON.parse(Buffer.from(from.bytes()).toString()))
  const batches: ArchivedBatch[] = []
  while (from.left > 0)
    batches.push({ offset: from.varint(), hash: from.varint(), bytes: from.take(from.varint()) })
  return { ...header, batches }
}
