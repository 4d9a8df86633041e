import { StoreError } from '../../errors.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import { computedDefaultAdvice } from '../../schema/evolution/outline-changes.ts'
import { isChangedDefault } from '../../schema/evolution/shape-changes.ts'
import type { TypeTable } from '../../schema/types/value-type.ts'

/** What the log says about the definitions that wrote the data. */
export interface RecordedSchema {
  /** Covers every definition that has written. */
  readonly outline: Outline
  /** By record id and field: the fingerprint of the rules that the last writer enforced. */
  readonly rules: Rules
  /** By place. */
  readonly packed: Readonly<Record<string, RecordedType>>
  /** A write of an earlier release drops it, since that release does not check what it writes. */
  readonly types?: RecordedTypes | undefined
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
  /** Checksums of the last few types that wrote. Release 0.13 needs them. */
  readonly writers: readonly string[]
}

/** What the log says about the output types. A field is named by its record id, its version and its position, as in `10.3/0/2`. */
export interface RecordedTypes {
  /** By field: the checksum of the type that all its stored values have passed. */
  readonly passed: Readonly<Record<string, string>>
  /** By field and path: the checksum of the text of each transform that has written an undeclared output. */
  readonly transforms: Readonly<Record<string, Readonly<Record<string, string>>>>
  /** The key fields that have a conversion. */
  readonly keys: readonly string[]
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
const typesKey = 'types-1'
/** What release 0.13 has checked. It would keep these after a write that has made them false, so they are dropped. */
const droppedKeys = ['packed-checks-1', 'field-types-1']

/**
 * The text for the log. It is an outline with one more key, since releases that do not know it take it for the announcement
 * of a member.
 */
export function encodeRecordedSchema({
  outline,
  rules: byId,
  packed,
  types,
  writers,
  unverified,
  masked,
}: RecordedSchema): string {
  const rules = { ...byId, ...(Object.keys(packed).length > 0 && { [packedKey]: packed }) }
  const recorded = { version: 1, rules, writers, unverified, masked, [typesKey]: types }
  return JSON.stringify({ ...outline, recorded })
}

/** Also reads the plain outline of an announcement, which has no rules. */
export function decodeRecordedSchema(text: string): RecordedSchema {
  const { recorded, ...outline } = JSON.parse(text) as {
    readonly recorded?: Omit<RecordedSchema, 'outline'> & { readonly [typesKey]?: RecordedTypes }
  }
  const { [packedKey]: packed = {}, ...rules } = recorded?.rules ?? {}
  for (const key of droppedKeys) Reflect.deleteProperty(rules, key)
  return {
    outline,
    rules,
    packed: packed as unknown as RecordedSchema['packed'],
    types: recorded?.[typesKey],
    writers: recorded?.writers ?? [],
    unverified: recorded?.unverified,
    masked: recorded?.masked,
  }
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
