import { StoreError } from '../../errors.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import { computedDefaultAdvice } from '../../schema/evolution/outline-changes.ts'
import { isChangedDefault } from '../../schema/evolution/shape-changes.ts'
import type { TypeTable } from '../../schema/packed/value-type.ts'

/** What the log says about the definitions that wrote the data. */
export interface RecordedSchema {
  /** Covers every definition that has written. */
  readonly outline: Outline
  /** By record id and field: the fingerprint of the rules that the last writer enforced. */
  readonly rules: Rules
  /** By place. */
  readonly packed: Readonly<Record<string, RecordedType>>
  /** By place: the last type that the stored events have accepted. */
  readonly accepted?: Readonly<Record<string, AcceptedType>> | undefined
  /** A leader has checked the stored values against the packed types with this checksum. It holds only at this offset. */
  readonly checked?: { readonly checksum: string; readonly offset: number } | undefined
  /** By record id and position: what is known about the fields whose types need a check of their own. Release 0.12 recorded none. */
  readonly proofs?: Readonly<Record<string, Readonly<Record<string, FieldProof>>>> | undefined
  /** Checksums of the last few definitions that wrote, oldest first. Returning to one of them is a rollback. */
  readonly writers: readonly string[]
  /** The checksum of a definition that has written although the stored rows have not passed its new rules. `rules` lacks those. */
  readonly unverified?: string | undefined
  /** The record ids of the events that any definition has given a mask. Absent if there are none. */
  readonly masked?: readonly string[] | undefined
}

/** What the log says about the packed values in one place. */
export interface RecordedType {
  readonly type: TypeTable
  /** For an event or a fold: former types that say something about the stored values which `type` does not, oldest first. */
  readonly earlier?: readonly TypeTable[]
  /** Checksums of the last few types that wrote. */
  readonly writers: readonly string[]
}

/** The stored values of a field have the type with this checksum: all of them, or only the events up to an offset. */
export type FieldProof = readonly [checksum: string, until?: number]

/** A type that fitted the stored events, although it does not describe every value of the type before it. */
interface AcceptedType {
  readonly checksum: string
  /** A node whose type could not be recorded has written since this type last did. */
  readonly isMixed?: true
}

/** Fingerprints by record id, then by field. */
export type Rules = Readonly<Record<string, Readonly<Record<string, string>>>>

/** How many earlier definitions are recognized as a rollback. */
const maxWriters = 16

/** `writers` with `checksum` as the latest. */
export function withWriter(writers: readonly string[], checksum: string): string[] {
  return [...writers.filter((writer) => writer !== checksum), checksum].slice(-maxWriters)
}

/** The packed types are stored among the rules, where release 0.13 and the stored schemas have them. */
const packedKey = 'packed-1'
const checksKey = 'packed-checks-1'
const proofsKey = 'field-types-1'

/**
 * The text for the log. It is an outline with one more key, since releases that do not know it take it for the announcement
 * of a member.
 */
export function encodeRecordedSchema({
  outline,
  rules: byId,
  packed,
  accepted,
  checked,
  proofs,
  writers,
  unverified,
  masked,
}: RecordedSchema): string {
  const rules = {
    ...byId,
    // Release 0.13 writes it before the packed types. In another place, each change of leader would change the text.
    ...(proofs && { [proofsKey]: proofs }),
    ...(Object.keys(packed).length > 0 && { [packedKey]: packed }),
    ...((accepted ?? checked) && { [checksKey]: { accepted, checked } }),
  }
  return JSON.stringify({ ...outline, recorded: { version: 1, rules, writers, unverified, masked } })
}

/** Also reads the plain outline of an announcement, which has no rules. */
export function decodeRecordedSchema(text: string): RecordedSchema {
  const { recorded, ...outline } = JSON.parse(text) as { readonly recorded?: Omit<RecordedSchema, 'outline'> }
  const {
    [packedKey]: packed = {},
    [checksKey]: checks = {},
    [proofsKey]: proofs,
    ...rules
  } = recorded?.rules ?? {}
  const { accepted, checked } = checks as Pick<RecordedSchema, 'accepted' | 'checked'>
  return {
    outline,
    rules,
    packed: packed as unknown as RecordedSchema['packed'],
    accepted,
    checked,
    proofs: proofs as unknown as RecordedSchema['proofs'],
    writers: recorded?.writers ?? [],
    unverified: recorded?.unverified,
    masked: recorded?.masked,
  }
}

/** The text for a store whose offset jumps from `from` to `to`, which changes no stored value. */
export function afterJump(text: string, from: number, to: number): string {
  const stored = decodeRecordedSchema(text)
  if (stored.checked?.offset !== from) return text
  return encodeRecordedSchema({ ...stored, checked: { ...stored.checked, offset: to } })
}

/** The definition would misread the stored data, or the data violates it. */
export function definitionChanged(problems: readonly string[], cause?: unknown): StoreError {
  const hint = problems.some(isChangedDefault) ? `; or, ${computedDefaultAdvice}` : ''
  const message = `the definition does not fit the stored data, which is unchanged: ${problems.join('; and ')}${hint}`
  return new StoreError(
    'STORE_DEFINITION_CHANGED',
    message,
    { problems },
    cause === undefined ? {} : { cause },
  )
}
