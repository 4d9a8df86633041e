import { createHash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { z } from 'zod'
import { StoreError } from '../../errors.ts'
import type { Outline } from '../../schema/codecs/shape.ts'

/* docs/formats/store.md describes these bytes. */

const magic = Buffer.from('QUORATEB')
const versions = { plain: 1, withHistory: 2, withTags: 3 } as const
/** The magic and the version. */
export const prefixBytes = magic.length + 4
const frameHeaderBytes = 8
const maxFrameBytes = 16 * 2 ** 20
const digestBytes = 32

const headerSchema = z.object({
  offset: z.int().nonnegative(),
  createdAtMs: z.number().min(0).max(8.64e15),
  clusterId: z.string().exactOptional(),
  outline: z.custom<Outline>((outline) => typeof outline === 'object' && outline !== null),
})

/** The first frame of a backup. */
export type BackupHeader = z.output<typeof headerSchema>

/** Describes a complete backup. */
export interface BackupInfo {
  /** The offset of the image in the backup. */
  readonly offset: number
  /** When the backup was taken, in milliseconds since 1970. */
  readonly createdAtMs: number
  /** The `clusterId` of the store. Absent for a log backend such as PostgreSQL. */
  readonly clusterId?: string
  /** The size of the backup. */
  readonly bytes: number
  /** The SHA-256 of the backup without its last 32 bytes, which hold it, in hexadecimal. */
  readonly checksum: string
}

/**
 * Encodes a backup piece by piece.
 *
 * @param history - the entries of a permanent history, each piece with whole entries
 * @returns its description, after the last piece
 */
export async function* encodeBackup(
  header: BackupHeader,
  snapshot: AsyncIterable<Uint8Array>,
  history?: { readonly pieces: AsyncIterable<Uint8Array>; readonly hasTags: boolean },
): AsyncGenerator<Uint8Array, BackupInfo, undefined> {
  const hash = createHash('sha256')
  let bytes = digestBytes
  const counted = (piece: Uint8Array): Uint8Array => {
    hash.update(piece)
    bytes += piece.length
    return piece
  }
  const json = Buffer.from(JSON.stringify(header))
  if (json.length > maxFrameBytes) throw new RangeError(`the definition takes ${json.length} bytes as JSON`)
  yield counted(
    Buffer.concat([
      magic,
      uint32(
        history === undefined ? versions.plain : history.hasTags ? versions.withTags : versions.withHistory,
      ),
      frame(json),
    ]),
  )
  for await (const piece of snapshot) {
    for (let from = 0; from < piece.length; from += maxFrameBytes)
      yield counted(frame(piece.subarray(from, from + maxFrameBytes)))
  }
  yield counted(frame(new Uint8Array()))
  if (history !== undefined) {
    for await (const piece of history.pieces) yield counted(frame(piece))
    yield counted(frame(new Uint8Array()))
  }
  const digest = hash.digest()
  yield digest
  return infoOf(header, bytes, digest)
}

/** A part of a backup. Each has passed its checksum; the whole has not until the iteration has ended. */
export type BackupPart =
  | { readonly kind: 'header'; readonly header: BackupHeader }
  | { readonly kind: 'snapshot' | 'history'; readonly piece: Uint8Array }
  | { readonly kind: 'end'; readonly info: BackupInfo }

/** Whether a backup that starts with `prefix` holds a permanent history. */
export function hasHistory(prefix: Buffer): boolean {
  return prefix.length >= prefixBytes && prefix.readUInt32BE(magic.length) >= versions.withHistory
}

/** Reads a backup to its end and verifies it. @throws STORE_BACKUP_INVALID, and what `source` throws */
export async function* decodeBackup(
  source: AsyncIterable<Uint8Array>,
): AsyncGenerator<BackupPart, void, undefined> {
  await using reader = new BackupReader(source)
  if (!magic.equals(await reader.upTo(magic.length))) throw invalid('it is not a Quorate backup', 0)
  const version = (await reader.exactly(4)).readUInt32BE()
  if (version < versions.plain || version > versions.withTags)
    throw invalid(
      `it has format version ${version}, and this release reads up to version ${versions.withTags}`,
      magic.length,
    )
  const header = decodeHeader(await reader.frame())
  yield { kind: 'header', header }
  for (const kind of version === versions.plain
    ? (['snapshot'] as const)
    : (['snapshot', 'history'] as const))
    for (let piece = await reader.frame(); piece.length > 0; piece = await reader.frame())
      yield { kind, piece }
  const digest = reader.digest()
  if (!digest.equals(await reader.exactly(digestBytes)))
    throw invalid('its SHA-256 checksum does not match', reader.position - digestBytes)
  const bytes = reader.position
  if ((await reader.upTo(1)).length > 0) throw invalid(`other data follows its end at byte ${bytes}`, bytes)
  yield { kind: 'end', info: infoOf(header, bytes, digest) }
}

/** STORE_BACKUP_INVALID */
export function invalid(reason: string, position: number | undefined, cause?: unknown): StoreError {
  const message = `the backup cannot be used: ${reason}. Use another backup`
  return new StoreError('STORE_BACKUP_INVALID', message, { position }, cause === undefined ? {} : { cause })
}

/** Reads counted bytes from chunks of any size, and hashes them. */
class BackupReader {
  position = 0
  readonly #chunks: AsyncIterator<Uint8Array>
  readonly #hash = createHash('sha256')
  #rest: Uint8Array = new Uint8Array()

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#chunks = source[Symbol.asyncIterator]()
  }

  /** The next `count` bytes, or fewer at the end. They are copied, because a source may reuse its buffer. */
  async upTo(count: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafe(count)
    let filled = 0
    while (filled < count) {
      if (this.#rest.length === 0) {
        const next = await this.#chunks.next()
        if (next.done === true) break
        if (!(next.value instanceof Uint8Array))
          throw new TypeError('a backup stream must yield bytes; do not set an encoding on it')
        this.#rest = next.value
      }
      const part = this.#rest.subarray(0, count - filled)
      bytes.set(part, filled)
      filled += part.length
      this.#rest = this.#rest.subarray(part.length)
    }
    this.position += filled
    this.#hash.update(bytes.subarray(0, filled))
    return bytes.subarray(0, filled)
  }

  async exactly(count: number): Promise<Buffer> {
    const bytes = await this.upTo(count)
    if (bytes.length < count) throw invalid(`it is truncated at byte ${this.position}`, this.position)
    return bytes
  }

  async frame(): Promise<Buffer> {
    const start = this.position
    const head = await this.exactly(frameHeaderBytes)
    const length = head.readUInt32BE()
    const payload = length > maxFrameBytes ? undefined : await this.exactly(length)
    if (payload === undefined || crc32(payload) !== head.readUInt32BE(4))
      throw invalid(`the frame at byte ${start} is damaged`, start)
    return payload
  }

  /** The SHA-256 of everything read so far. */
  digest(): Buffer {
    return this.#hash.copy().digest()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#chunks.return?.()
  }
}

function decodeHeader(bytes: Buffer): BackupHeader {
  try {
    return headerSchema.parse(JSON.parse(bytes.toString()))
  } catch (cause) {
    throw invalid('its header is malformed', magic.length + 4, cause)
  }
}

function infoOf({ offset, createdAtMs, clusterId }: BackupHeader, bytes: number, digest: Buffer): BackupInfo {
  const checksum = digest.toString('hex')
  return { offset, createdAtMs, ...(clusterId !== undefined && { clusterId }), bytes, checksum }
}

function frame(payload: Uint8Array): Buffer {
  return Buffer.concat([uint32(payload.length), uint32(crc32(payload)), payload])
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}
