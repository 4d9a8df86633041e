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

/** Fingerprints by record id, then by field. */
export type Rules = Readonly<Record<string, Readonly<Record<string, string>>>>

/** How many earlier definitions are recognized as a rollback. */
const maxWriters = 16

/** `writers` with `checksum` as the latest. */
export function withWriter(writers: readonly string[], checksum: string): string[] {
  return [...writers.filter((writer) => writer !== checksum), checksum].slice(-maxWriters)
}

/** The packed types are stored among the rules, because a leader of release 0.9 preserves unknown keys only there. */
const packedKey = 'packed-1'

/**
 * The text for the log. It is an outline with one more key, since releases that do not know it take it for the announcement
 * of a member.
 */
export function encodeRecordedSchema({
  outline,
  rules: byId,
  packed,
  writers,
  unverified,
  masked,
}: RecordedSchema): string {
  const rules = Object.keys(packed).length === 0 ? byId : { ...byId, [packedKey]: packed }
  return JSON.stringify({ ...outline, recorded: { version: 1, rules, writers, unverified, masked } })
}

/** Also reads the plain outline of an announcement, which has no rules. */
export function decodeRecordedSchema(text: string): RecordedSchema {
  const { recorded, ...outline } = JSON.parse(text) as { readonly recorded?: Omit<RecordedSchema, 'outline'> }
  const { [packedKey]: packed = {}, ...rules } = recorded?.rules ?? {}
  return {
    outline,
    rules,
    packed: packed as unknown as RecordedSchema['packed'],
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
