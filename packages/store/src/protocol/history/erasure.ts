import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { action } from '../../schema/record.ts'
import type { Tagger, TypeId } from '../../state-machine/events/taggers.ts'
import { VarintReader, writeBytes, writeText, writeVarint } from '../../schema/bytes/varint.ts'
import type { Filter } from './query.ts'
import { readTexts, writeTexts } from './tag-list.ts'

/** What takes the place of a masked event. */
export interface Mask {
  readonly record: Uint8Array
  readonly tags: readonly string[]
  readonly tagger: Tagger
}

/** The record of an erasure. It names offsets and never the query, whose tags can be personal data. */
export interface Erasure {
  /** The record ids of the affected events. */
  readonly typeIds: readonly TypeId[]
  /** Both are ascending. */
  readonly removed: readonly number[]
  readonly masked: readonly number[]
  /** One for each of `masked`. Empty in a copy of the history, whose events have been replaced. */
  readonly masks: readonly Mask[]
  readonly swept?: Swept | undefined
  /** Those of `masked` whose masks have every tag of their events. Earlier releases do not write it, and their copies drop it. */
  readonly keptTags?: readonly number[] | undefined
  /**
   * The consumers whose positions had not passed a removed event that they may match, and the offset of the last such event. Absent if that
   * is unknown: earlier releases do not write it, and their copies may drop it.
   */
  readonly overtaken?: readonly { readonly name: string; readonly last: number }[] | undefined
}

/** Every event of a query up to an offset has been through an erasure, so retention can begin there. */
export interface Swept {
  /** Empty for all record ids. */
  readonly typeIds: readonly TypeId[]
  /** Of a query with tags, a hash of it and of the taggers. Otherwise it is empty, and `typeIds` are the whole query. */
  readonly hash: string
  readonly until: number
}

/** No definition can have this record id. */
const recordId = 2 ** 32
const version = 1
/** The optional last parts have versions of their own, ascending. A release ignores those that it does not know, and would refuse another version of the record. */
const sweptVersion = 1
const keptTagsVersion = 2
const overtakenVersion = 3

export const erasureTypeId: TypeId = String(recordId)

/** Only a query with this filter finds the records of erasures. */
export const erasuresFilter: Filter = { tags: [], typeIds: [erasureTypeId] }

/** What an index holds in memory for an erased event until a purge, apart from its mask. */
export const bytesPerErased = 32

const head = new ByteWriter(16)
head.array(3)
head.number(recordId)
head.number(action.tell)
const prefix = head.written()

export function isErasure(record: Uint8Array): boolean {
  return record[1] === prefix[1] && Buffer.compare(record.subarray(0, prefix.length), prefix) === 0
}

export function isErasuresFilter({ typeIds }: Filter): boolean {
  return typeIds.length === 1 && typeIds[0] === erasureTypeId
}

/** Roughly the bytes of a mask. */
export function bytesOfMask({ record, tags }: Pick<Mask, 'record' | 'tags'>): number {
  return tags.reduce((sum, tag) => sum + tag.length + bytesPerErased, record.length + 4 * bytesPerErased)
}

/** docs/formats/erasure.md describes the bytes. */
export function encodeErasure({
  typeIds,
  removed,
  masked,
  masks,
  swept,
  keptTags = [],
  overtaken,
}: Erasure): Uint8Array {
  const body = new ByteWriter()
  const out = new ByteWriter()
  writeVarint(body, version)
  writeTexts(body, typeIds)
  writeOffsets(body, removed)
  writeOffsets(body, masked)
  writeVarint(body, masks.length)
  for (const { record, tags, tagger } of masks) {
    writeBytes(body, record)
    writeTexts(body, tags)
    writeText(body, tagger)
  }
  if (swept !== undefined) {
    for (const number of [sweptVersion, swept.until]) writeVarint(body, number)
    writeTexts(body, swept.typeIds)
    writeText(body, swept.hash)
  }
  if (keptTags.length > 0) {
    writeVarint(body, keptTagsVersion)
    writeOffsets(body, keptTags)
  }
  if (overtaken !== undefined) {
    for (const number of [overtakenVersion, overtaken.length]) writeVarint(body, number)
    for (const { name, last } of overtaken) {
      writeText(body, name)
      writeVarint(body, last)
    }
  }
  out.raw(prefix)
  out.binary(body.written())
  return out.written()
}

function writeOffsets(out: ByteWriter, offsets: readonly number[]): void {
  writeVarint(out, offsets.length)
  for (const [index, offset] of offsets.entries()) writeVarint(out, offset - (offsets[index - 1] ?? 0))
}

/** @throws RangeError, UnreadableBytesError */
export function decodeErasure(record: Uint8Array): Erasure {
  const from = new VarintReader(new ByteReader().reset(record, prefix.length).binary())
  const written = from.varint()
  if (written !== version)
    throw new RangeError(`an erasure of version ${written}; this release reads ${version}`)
  const offsets = (): number[] => {
    let offset = 0
    return from.list(() => (offset += from.varint()))
  }
  const erasure = {
    typeIds: readTexts(from),
    removed: offsets(),
    masked: offsets(),
    masks: from.list(() => ({ record: from.bytes(), tags: readTexts(from), tagger: from.text() })),
  }
  const nextPart = (): number => (from.left > 0 ? from.varint() : 0)
  let next = nextPart()
  const part = <Part>(partVersion: number, read: () => Part): Part | undefined => {
    if (next !== partVersion) return undefined
    const found = read()
    next = nextPart()
    return found
  }
  const swept = part(sweptVersion, () => ({
    until: from.varint(),
    typeIds: readTexts(from),
    hash: from.text(),
  }))
  const keptTags = part(keptTagsVersion, offsets)
  const overtaken = part(overtakenVersion, () =>
    from.list(() => ({ name: from.text(), last: from.varint() })),
  )
  return { ...erasure, swept, ...(keptTags && { keptTags }), ...(overtaken && { overtaken }) }
}

/** Whether an erasure has removed or masked an event whose offset passes `test`. */
export function erasesAny(
  { removed, masked }: Pick<Erasure, 'removed' | 'masked'>,
  test: (offset: number) => boolean,
): boolean {
  return removed.some(test) || masked.some(test)
}
