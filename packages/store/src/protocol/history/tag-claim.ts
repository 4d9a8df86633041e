import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Tagger, Taggers, TypeId } from '../../state-machine/events/taggers.ts'
import { VarintReader, writeBytes, writeText, writeVarint } from '../../schema/bytes/varint.ts'

/** What a caller says about its tags, with each query. */
export interface TagClaim {
  readonly taggers: Taggers
  /** The caller has found, in this `Page.generation`, that no event up to `compared` lacks a tag of its query. */
  readonly generation: number
  readonly compared: number
}

const version = 1
const encoded = new WeakMap<Taggers, Uint8Array>()
/** Most requests come from processes with the same taggers. */
let recent: Taggers | undefined

/** The offset up to which a claim holds for the tags of `generation`. */
export function comparedIn(claim: TagClaim, generation: number): number {
  return claim.generation === generation ? claim.compared : 0
}

/** Changes `taggers` in place, so that the requests that wait with them have the new one. */
export function setTagger(taggers: Map<TypeId, Tagger>, typeId: TypeId, tagger: Tagger): void {
  taggers.set(typeId, tagger)
  encoded.delete(taggers)
}

export function areSameTaggers(one: Taggers, other: Taggers): boolean {
  return one === other || Buffer.compare(encodeTaggers(one), encodeTaggers(other)) === 0
}

/** It ends a message. docs/formats/events.md describes the bytes. */
export function writeClaim(out: ByteWriter, { taggers, generation, compared }: TagClaim): void {
  for (const number of [version, generation, compared]) writeVarint(out, number)
  writeBytes(out, encodeTaggers(taggers))
}

/** @returns undefined if the message has ended @throws RangeError */
export function readClaim(from: VarintReader): TagClaim | undefined {
  if (from.left === 0) return undefined
  const written = from.varint()
  if (written !== version)
    throw new RangeError(`a claim of version ${written}; this release reads ${version}`)
  return { generation: from.varint(), compared: from.varint(), taggers: decodeTaggers(from.bytes()) }
}

function encodeTaggers(taggers: Taggers): Uint8Array {
  const known = encoded.get(taggers)
  if (known !== undefined) return known
  const out = new ByteWriter()
  writeVarint(out, taggers.size)
  for (const texts of [...taggers].toSorted(([a], [b]) => (a < b ? -1 : 1)))
    for (const text of texts) writeText(out, text)
  encoded.set(taggers, out.written())
  return out.written()
}

function decodeTaggers(bytes: Uint8Array): Taggers {
  if (recent !== undefined && Buffer.compare(bytes, encodeTaggers(recent)) === 0) return recent
  const from = new VarintReader(bytes)
  return (recent = new Map(from.list(() => [from.text(), from.text()] as const)))
}
