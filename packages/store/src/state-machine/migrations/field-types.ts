import { hiddenIn, typeChecksumOf } from '../../schema/evolution/hidden-types.ts'
import { latestFields } from '../../schema/evolution/outline-changes.ts'
import { isReadable } from '../../schema/evolution/shape-changes.ts'
import { exactCheckOf, type ValueCheck } from '../../schema/packed/value-check.ts'
import { textCheckOf } from '../../schema/zod/text-rules.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import { DataHandler } from '../parts/data-handler.ts'
import type { PartHandler } from '../parts/part-handler.ts'
import { TableHandler } from '../parts/table-handler.ts'
import type { PackedTypes } from './packed-types.ts'
import { RecordCheck } from './record-check.ts'
import type { FieldProof, RecordedSchema } from './recorded-schema.ts'

/** A field of a table, an event or a fold, or a whole `value`. */
export interface TypedField {
  readonly handler: PartHandler
  readonly id: string
  readonly position: number
  /** Empty for a `value`. */
  readonly name: string
  readonly schema: Schema
  readonly isKey: boolean
  /** An event's `changes` may write it, and those are not parsed. */
  readonly isDerived: boolean
  readonly hidden: ReturnType<typeof hiddenIn>
  checksum?: string
}

/** By field: the offset up to which its stored values are known to fit its type. Infinity stands for all of them. */
export type Doubts = ReadonlyMap<TypedField, number>

/** Says how a row, or the content of a `value`, contradicts its type. */
export type RowCheck = (row: unknown) => { readonly field: TypedField; readonly problem: string } | undefined

/**
 * Finds the fields whose stored values may lack their output type, although the store opens.
 *
 * That has two causes: a field's type says more than the recorded schema, or it has become narrower. Refusing either would
 * stop stores that earlier releases open, so the values are checked in the background, and the log keeps the result.
 */
export class FieldTypes {
  readonly #handlers: readonly PartHandler[]
  readonly #packed: PackedTypes
  readonly #checksum: () => string
  #all: ReadonlyMap<PartHandler, readonly TypedField[]> | undefined

  /** @param checksum - of the definition, as the recorded `writers` have it */
  constructor(handlers: readonly PartHandler[], packed: PackedTypes, checksum: () => string) {
    this.#handlers = handlers
    this.#packed = packed
    this.#checksum = checksum
  }

  /** The fields that have to be checked. There are none after a start with an unchanged definition whose values fit. */
  doubts(stored: RecordedSchema): Doubts {
    const isLastWriter = stored.writers.at(-1) === this.#checksum()
    const offsets = this.#fields.map(
      (field) => [field, this.#fitsUntil(field, stored, isLastWriter)] as const,
    )
    return new Map(offsets.filter(([, offset]) => offset < Infinity))
  }

  /** What this definition records. @param checked - the results of a check, which replace the doubts */
  update(stored: RecordedSchema, checked: Doubts = new Map()): NonNullable<RecordedSchema['proofs']> {
    const doubts = this.doubts(stored)
    const proofs: Record<string, Record<string, FieldProof>> = { ...stored.proofs }
    for (const [{ slot }, fields] of this.#parts) {
      const id = slot.ids.join('.')
      const entries = fields.flatMap((field): [number, FieldProof][] => {
        const offset = checked.get(field) ?? doubts.get(field)
        if (offset === undefined && field.hidden === undefined && !ownProofOf(field, stored)) return []
        const checksum = checksumOf(field)
        return [
          [field.position, offset === undefined || offset === Infinity ? [checksum] : [checksum, offset]],
        ]
      })
      if (entries.length > 0) proofs[id] = Object.fromEntries(entries)
      else delete proofs[id]
    }
    return proofs
  }

  /** The fields of one part. */
  of(handler: PartHandler): readonly TypedField[] {
    return this.#parts.get(handler)!
  }

  get #parts(): ReadonlyMap<PartHandler, readonly TypedField[]> {
    if (this.#all !== undefined) return this.#all
    const derived = new Set(
      this.#handlers.flatMap(({ shape }) => (shape.kind === 'event' ? (shape.uses ?? []) : [])),
    )
    return (this.#all = new Map(this.#handlers.map((handler) => [handler, fieldsOf(handler, derived)])))
  }

  get #fields(): readonly TypedField[] {
    return [...this.#parts.values()].flat()
  }

  #fitsUntil(field: TypedField, stored: RecordedSchema, isLastWriter: boolean): number {
    const { handler, id, position, hidden } = field
    const part = stored.outline[id]
    if (part === undefined) return Infinity
    const own = ownProofOf(field, stored)
    if (own !== undefined) return own[1] ?? Infinity
    // Another type has written before the check had passed.
    if (stored.proofs?.[id]?.[position]?.[1] !== undefined) return 0
    const was = latestFields(part)[position]?.[1]
    if (was === undefined) return hidden === undefined || fitsWhenOmitted(field) ? Infinity : 0
    // Release 0.12 recorded no proofs. Its definition counts as unchanged if it looks so, but it did not show a record's keys at all.
    if (hidden !== undefined && (stored.proofs !== undefined || !isLastWriter || hidden === 'keys')) return 0
    // The stored rows of a table or a value with a narrower layout decide whether the store opens.
    const isNarrower =
      handler instanceof DataHandler &&
      !isLastWriter &&
      !isReadable(was, handler.fields.fields[position]!.codec.shape)
    return isNarrower || this.#packed.isNarrowed(id, position, stored) ? 0 : Infinity
  }
}

/** A check of those of `fields` that belong to events and folds. */
export function recordCheckOf(fields: readonly TypedField[]): RecordCheck {
  const handlers = new Set(fields.flatMap(({ handler }) => (handler instanceof DataHandler ? [handler] : [])))
  return new RecordCheck([...handlers], (id, position, schema) =>
    fields.some((field) => field.id === id && field.position === position) ? exactCheckOf(schema) : undefined,
  )
}

/** A check of some fields of one table, or of a `value`. */
export function rowCheckOf(
  fields: readonly TypedField[],
  checkOf?: (schema: Schema) => ValueCheck,
): RowCheck {
  const checks = fields.map((field) => [field, checkOf?.(field.schema) ?? checkOfField(field)] as const)
  return (row) => {
    for (const [field, check] of checks) {
      const { handler, name } = field
      const problem = check(name === '' ? row : Reflect.get(row as object, name))
      if (problem !== undefined)
        return { field, problem: `${handler.slot.name}${name && `.${name}`}${problem}` }
    }
    return undefined
  }
}

function checkOfField({ schema, isKey, isDerived }: TypedField): ValueCheck {
  const check = exactCheckOf(schema, isDerived)
  const checkKey = isKey ? textCheckOf(schema, true) : undefined
  return (value) => check(value) ?? (typeof value === 'string' ? checkKey?.(value) : undefined)
}

/** The fields of a part, in its latest version. @param derived - the record ids that events use in their `changes` */
function fieldsOf(handler: PartHandler, derived: ReadonlySet<string>): TypedField[] {
  const { part, ids } = handler.slot
  const hasFields = handler instanceof TableHandler || handler instanceof DataHandler
  const fields =
    part.kind === 'value' ? [{ name: '', schema: part.schema }] : hasFields ? handler.fields.fields : []
  return fields.map(({ name, schema }, position) => ({
    handler,
    id: ids.join('.'),
    position,
    name,
    schema: schema as Schema,
    isKey: handler.shape.kind === 'table' && position < handler.shape.key,
    isDerived: derived.has(ids.join('.')),
    hidden: hiddenIn(schema as Schema),
  }))
}

function checksumOf(field: TypedField): string {
  return (field.checksum ??= typeChecksumOf(field.schema))
}

function ownProofOf(field: TypedField, { proofs }: RecordedSchema): FieldProof | undefined {
  const proof = proofs?.[field.id]?.[field.position]
  return proof !== undefined && proof[0] === checksumOf(field) ? proof : undefined
}

/** Whether the records from before a field was added fit it. */
function fitsWhenOmitted({ handler, position, schema }: TypedField): boolean {
  const { codec } = (handler as TableHandler | DataHandler).fields.fields[position]!
  return exactCheckOf(schema)(codec.missing?.value) === undefined
}
