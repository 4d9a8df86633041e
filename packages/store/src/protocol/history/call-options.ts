import { inspect } from 'node:util'
import { isPlainObject } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { TextWindow } from '../../schema/bytes/text-window.ts'
import { readPlain, writePlain } from '../../schema/codecs/plain-value.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import type { CallOptions, EventMetadata, EventQuery } from '../../schema/definition/events.ts'
import { nameFault } from '../../schema/tags.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import { VarintReader, writeBytes, writeText, writeVarint } from '../../schema/bytes/varint.ts'
import { type Erase, parseErase } from './erase-option.ts'
import { parseQuery, type Query, readQuery, writeQuery } from './query.ts'
import { readClaim, type TagClaim, writeClaim } from './tag-claim.ts'

/** The option `unchanged`. */
export class Condition {
  readonly query: Query
  readonly after: number
  /** The caller's `EventCatalog.sampleTags`, encoded. A history without stored tags has nothing else to compare. */
  readonly sampleTags: Uint8Array
  /** `comparingCaller` adds it. */
  readonly claim?: TagClaim | undefined
  /** Other writers have repeatedly outrun the caller's comparison, so it asks the leader to hold them back briefly. */
  readonly wantsTurn?: boolean

  constructor(query: Query, after: number, sampleTags: Uint8Array, claim?: TagClaim, wantsTurn = false) {
    this.query = query
    this.after = after
    this.sampleTags = sampleTags
    this.claim = claim
    this.wantsTurn = wantsTurn
  }
}

/** What a condition and an erasure have in common. */
export type Claimed = Omit<Condition, 'sampleTags'>

/** Validated options of a call. */
export class Call {
  /** A node's own process made the call. Such calls share their idempotency keys, whichever node leads. */
  readonly isFromNode: boolean
  readonly condition: Condition | undefined
  readonly idempotencyKey: string | undefined
  /** Empty if there is none. */
  readonly metadata: Uint8Array
  /** `writeCall` leaves it out: a call with it is another command on the wire. */
  readonly erase?: Erase | undefined
  /** The checksum of the input's names, in a call with an idempotency key. It must not change the hash of its input. */
  readonly inputNames?: Uint8Array | undefined

  constructor(
    isFromNode: boolean,
    condition: Condition | undefined,
    idempotencyKey: string | undefined,
    metadata: Uint8Array,
    erase?: Erase,
    inputNames?: Uint8Array,
  ) {
    this.isFromNode = isFromNode
    this.condition = condition
    this.idempotencyKey = idempotencyKey
    this.metadata = metadata
    this.erase = erase
    this.inputNames = inputNames
  }
}

/** `call`, with the checksum of its input's names. */
export function withInputNames(
  { isFromNode, condition, idempotencyKey, metadata, erase }: Call,
  names: Uint8Array,
): Call {
  return new Call(isFromNode, condition, idempotencyKey, metadata, erase, names)
}

const maxMetadataBytes = 4_096
const optionKeys = ['unchanged', 'idempotencyKey', 'metadata', 'erase']
const noBytes = new Uint8Array()
const emptyMap = Uint8Array.of(0x80)
const noMetadata: EventMetadata = Object.freeze({})
const scratch = new ByteWriter()
const metadataReader = new ByteReader(new TextWindow())
const encodedSamples = new WeakMap<EventCatalog, Uint8Array>()

/**
 * Validates and copies the second argument of a command.
 *
 * @returns undefined if it has no option. So does an argument that is not a plain object, such as the index that `map` passes
 * @throws STORE_INPUT_INVALID, STORE_QUERY_INVALID
 */
export function parseCall(given: unknown, catalog: EventCatalog, isFromNode: boolean): Call | undefined {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) return undefined
  assertOnlyOptions(given)
  const { unchanged, idempotencyKey, metadata, erase } = given as CallOptions
  if (
    unchanged === undefined &&
    idempotencyKey === undefined &&
    metadata === undefined &&
    erase === undefined
  )
    return undefined
  const condition = unchanged === undefined ? undefined : parseCondition(unchanged, catalog)
  return new Call(
    isFromNode,
    condition,
    checkedKey(idempotencyKey),
    encodeMetadata(metadata),
    erase === undefined ? undefined : parseErase(erase, catalog),
  )
}

/** An ignored key could be a misnamed condition or idempotency key. Only a stream's `{ signal }` is known to be none. */
function assertOnlyOptions(given: object): void {
  for (const key in given)
    if (!optionKeys.includes(key) && isPlainObject(given) && Object.keys(given).join() !== 'signal')
      throw invalid(
        `a command has no option ${inspect(key, { maxStringLength: 64 })}; its options are ${optionKeys.join(', ')}, and a condition belongs under \`unchanged\``,
      )
}

function parseCondition(unchanged: EventQuery, catalog: EventCatalog): Condition {
  const { query, after } = parseQuery(unchanged, catalog, 'unchanged')
  return new Condition(query, after, encodeSampleTags(catalog))
}

/** docs/formats/events.md describes the bytes. */
export function writeCall(
  out: ByteWriter,
  { isFromNode, condition, idempotencyKey, metadata, inputNames }: Call,
): void {
  writeVarint(out, Number(isFromNode) + (condition === undefined ? 0 : 2))
  writeText(out, idempotencyKey ?? '')
  // Release 0.13 ignores what follows the metadata.
  writeBytes(
    out,
    inputNames ? Buffer.concat([metadata.length > 0 ? metadata : emptyMap, inputNames]) : metadata,
  )
  if (condition === undefined) return
  writeVarint(out, condition.after)
  writeQuery(out, condition.query)
  writeBytes(out, condition.sampleTags)
  if (condition.claim === undefined) return
  writeClaim(out, condition.claim)
  writeVarint(out, Number(condition.wantsTurn === true))
}

/** Reads and validates a peer's options. @param erase - is sent before them @throws Error */
export function readCall(from: VarintReader, erase?: Erase): Call {
  const flags = from.varint()
  if (flags > 3) throw new RangeError(`unknown call options ${flags}`)
  const idempotencyKey = checkedKey(from.text() || undefined)
  const sent = from.bytes()
  const decoded = decodeMetadata(sent)
  const inputNames = sent.length > 0 && !metadataReader.isAtEnd ? sent.subarray(metadataReader.at) : undefined
  // Every reader of the events must be able to decode it.
  const metadata =
    sent.length === 0 || (inputNames && sent[0] === emptyMap[0]) ? noBytes : encodeMetadata(decoded)
  const condition = flags < 2 ? undefined : readCondition(from)
  return new Call(flags % 2 === 1, condition, idempotencyKey, metadata, erase, inputNames)
}

function readCondition(from: VarintReader): Condition {
  const after = from.varint()
  const query = readQuery(from)
  const sampleTags = from.bytes()
  const claim = readClaim(from)
  return new Condition(query, after, sampleTags, claim, claim !== undefined && from.varint() === 1)
}

/** @throws UnreadableBytesError */
export function decodeMetadata(bytes: Uint8Array): EventMetadata {
  return bytes.length === 0 ? noMetadata : (readPlain(metadataReader.reset(bytes)) as EventMetadata)
}

export function encodeSampleTags(catalog: EventCatalog): Uint8Array {
  const known = encodedSamples.get(catalog)
  if (known !== undefined) return known
  const out = new ByteWriter()
  for (const [typeId, checksums] of catalog.sampleTags) {
    writeText(out, typeId)
    for (const number of [checksums.length, ...checksums]) writeVarint(out, number)
  }
  encodedSamples.set(catalog, out.written())
  return out.written()
}

/** @throws STORE_INPUT_INVALID: any other error of a condition would count as a failure of the index */
export function decodeSampleTags(bytes: Uint8Array): Map<TypeId, readonly number[]> {
  const from = new VarintReader(bytes)
  const samples = new Map<TypeId, readonly number[]>()
  try {
    while (from.left > 0)
      samples.set(
        from.text(),
        from.list(() => from.varint()),
      )
  } catch (error) {
    throw invalid(`unchanged: the condition is malformed: ${(error as Error).message}`)
  }
  return samples
}

function checkedKey(key: string | undefined): string | undefined {
  const fault = key === undefined ? undefined : nameFault(key)
  if (fault === undefined) return key
  throw invalid(`idempotencyKey: ${fault}`)
}

/** @throws STORE_INPUT_INVALID */
export function encodeMetadata(metadata: unknown): Uint8Array {
  if (metadata === undefined) return noBytes
  if (!isPlainObject(metadata)) throw invalid('metadata: expected a plain object')
  scratch.length = 0
  try {
    writePlain(scratch, metadata)
  } catch (error) {
    throw error instanceof ValueError
      ? invalid(`${['metadata', ...error.path].join('.')}: ${error.message}`)
      : error
  }
  if (scratch.length <= maxMetadataBytes) return scratch.copy()
  throw invalid(`metadata: it has ${scratch.length} bytes; the limit is ${maxMetadataBytes}`)
}

function invalid(message: string): StoreError {
  return new StoreError('STORE_INPUT_INVALID', message)
}
