import { z } from 'zod'
import type { Outline, Shape } from '../../schema/codecs/shape.ts'
import { align, mayDeclare } from '../../schema/evolution/declared-shapes.ts'
import { latestFields, versionsOf } from '../../schema/evolution/outline-changes.ts'
import { hidesAbsence, isReadable } from '../../schema/evolution/shape-changes.ts'
import { checksumOf, recordCheckOf } from '../../schema/types/part-types.ts'
import { checkOf, type ValueCheck } from '../../schema/types/value-check.ts'
import { hasTransforms } from '../../schema/zod/conversions.ts'
import { fingerprintOf } from '../../schema/zod/fingerprint.ts'
import { withoutConversion } from '../../schema/zod/variants.ts'
import type { PartHandler } from '../parts/part-handler.ts'
import { PackedTypes } from './packed-types.ts'
import type { RecordedSchema, RecordedTypes } from './recorded-schema.ts'
import { type StoredField, storedFieldsOf } from './stored-fields.ts'
import { TypeCheck } from './type-check.ts'

/** Compares the output types of a definition with those that the stored values have passed. */
export class StoredTypes {
  readonly packed: PackedTypes
  readonly #fields: readonly StoredField[]
  /** The record ids of the parts that an event's `changes` use. */
  readonly #derived: ReadonlySet<string>
  readonly #checks = new WeakMap<RecordedSchema, TypeCheck>()

  constructor(handlers: readonly PartHandler[], outline: Outline) {
    this.#fields = handlers.flatMap(storedFieldsOf)
    this.#derived = new Set(handlers.flatMap(({ shape }) => (shape.kind === 'event' && shape.uses) || []))
    this.packed = new PackedTypes(this.#fields, outline)
  }

  /** Identifies these types. */
  get checksum(): string {
    return checksumOf(this.#fields.map(({ key, type, checksum }) => type && key + checksum).join())
  }

  /** The types by field, for other members. It leaves out the largest, as far as they exceed `maxBytes`. */
  announced(maxBytes = Infinity): Record<string, unknown> {
    const sizeOf = ({ key, type }: StoredField): number => Buffer.byteLength(JSON.stringify({ [key]: type }))
    const sizes = new Map(this.#fields.filter(({ type }) => type).map((field) => [field, sizeOf(field)]))
    let bytes = 0
    const fitting = [...sizes]
      .toSorted(([, a], [, b]) => a - b)
      .filter(([, size]) => (bytes += size) <= maxBytes)
    return Object.fromEntries(fitting.map(([{ key, type }]) => [key, type]))
  }

  /**
   * `recorded`, as this definition reads it: a pipe reads what its transform has packed.
   *
   * @param isRunning - this node also reads what a later definition with a pipe writes, as far as those are primitives
   */
  withPipes(recorded: Outline, isRunning: boolean): Outline {
    const converting = this.#fields.filter((field) => field.hasPipe || hasUndeclared(field))
    const outline = converting.length === 0 ? recorded : (JSON.parse(JSON.stringify(recorded)) as Outline)
    for (const field of converting) {
      const part = outline[field.id]
      const was = shapeIn(outline, field)
      if (part === undefined || was === undefined) continue
      // The replicas hash the bytes that `changes` write, so those must keep their layout.
      const keepsLayout = this.#derived.has(field.id)
      const shape = align(was, field.codec.shape, (from, to) => {
        if (keepsLayout && !(isPacked(from) && isPacked(to))) return false
        if (field.hasPipe && mayDeclare(from, to)) return true
        return isRunning && hasUndeclared(field) && mayDeclare(to, from)
      })
      if (part.kind === 'value') Object.assign(part, { value: shape })
      else Object.assign(fieldsIn(part, field.version)![field.position]!, { 1: shape })
    }
    return outline
  }

  /** The transforms that may return another type than the stored values have. Only a pipe makes that checkable. */
  undeclared(stored: RecordedSchema): string[] {
    return this.#fields.flatMap((field) => {
      if (!field.isWritten || !hasUndeclared(field)) return []
      const was = shapeIn(stored.outline, field)
      const isChanged =
        haveChanged(stored.types?.transforms[field.key] ?? {}, field.transforms) ||
        (was !== undefined && hidesAbsence(was, field.codec.shape))
      if (!isChanged && !this.packed.changesOf(field, stored).some(({ losesType }) => losesType)) return []
      const pipe = this.#derived.has(field.id) ? 'z.custom(isValid)' : 'z.string()'
      return [
        `a transform of ${field.path} is new or has changed, and the stored values may lack its type; declare its output, as in .transform(fn).pipe(${pipe}), and keep that pipe`,
      ]
    })
  }

  /** The check of the fields whose stored values have not passed their types. It is empty after a start with the same types. */
  due(stored: RecordedSchema): TypeCheck {
    return this.#checks.getOrInsertComputed(stored, () =>
      this.#checkOf(
        this.#fields.filter((field) => this.#isDue(field, stored)),
        stored,
      ),
    )
  }

  /** The check of every field with a type, where nothing is recorded about the values. */
  get all(): TypeCheck {
    return this.#checkOf(this.#fields.filter(({ type }) => type !== undefined))
  }

  /**
   * What a writer with this definition records.
   *
   * @param outline - the one that it records
   * @param hasPassed - whether the stored values have passed {@link due}
   */
  update(
    stored: RecordedSchema,
    outline: Outline,
    hasPassed: boolean,
  ): Pick<RecordedSchema, 'types' | 'packed'> {
    const ids = new Set(this.#fields.map(({ id }) => id))
    // This definition writes no other part, so what is known about those stays true.
    const isForeign = (key: string): boolean => !ids.has(key.slice(0, key.indexOf('/')))
    const { passed: before = {}, transforms: texts, keys = [] } = stored.types ?? {}
    const passed = Object.fromEntries(Object.entries(before).filter(([key]) => isForeign(key)))
    const types = { passed, transforms: { ...texts }, keys: keys.filter(isForeign) } satisfies RecordedTypes
    const fits = (field: StoredField): boolean => hasPassed || !this.#isDue(field, stored)
    for (const field of this.#fields) {
      if (shapeIn(outline, field) === undefined) continue
      const { key, transforms } = field
      if (fits(field) && needsProof(field, outline)) passed[key] = field.checksum
      if (field.isWritten && hasUndeclared(field)) types.transforms[key] = transforms
      if (convertsKey(field) && (hasPassed || !hasGainedConversion(field, stored))) types.keys.push(key)
    }
    return { types, packed: this.packed.update({ ...stored, outline }, fits) }
  }

  #isDue(field: StoredField, stored: RecordedSchema): boolean {
    const { outline, types } = stored
    const { id, key, version, type, codec, checksum } = field
    // The first releases recorded no schema.
    if (Object.keys(outline).length === 0) return type !== undefined
    if (outline[id] === undefined || fieldsIn(outline[id], version) === undefined) return false
    if (shapeIn(outline, field) === undefined)
      return type !== undefined && checkOf(type)(codec.missing?.value) !== undefined
    return (
      types?.passed[key] !== (needsProof(field, outline) ? checksum : undefined) ||
      hasGainedConversion(field, stored)
    )
  }

  #checkOf(fields: readonly StoredField[], stored?: RecordedSchema): TypeCheck {
    const checksOf = (field: StoredField): [string, ValueCheck][] => {
      const replaced = stored ? this.packed.changesOf(field, stored).flatMap((change) => change.replaced) : []
      const checks = [
        // Without a type, decoding the field is its check.
        field.type ? checkOf(field.type, replaced) : () => undefined,
        ...(stored && hasGainedConversion(field, stored) ? [keyCheckOf(field)] : []),
      ]
      return checks.map((check) => [field.name, check])
    }
    const parts = Array.from(
      Map.groupBy(fields, ({ handler }) => handler),
      ([handler, all]) => {
        const versions = Map.groupBy(all, ({ version }) => version)
        const checks = Array.from(
          versions,
          ([version, some]) => [version, recordCheckOf(some.flatMap(checksOf))!] as const,
        )
        return [handler, new Map(checks)] as const
      },
    )
    return new TypeCheck(new Map(parts))
  }
}

function fieldsIn(part: Outline[string], version: number): ReturnType<typeof latestFields> | undefined {
  return part.kind === 'table' ? versionsOf(part)[version] : latestFields(part)
}

function shapeIn(outline: Outline, { id, version, position }: StoredField): Shape | undefined {
  return outline[id] && fieldsIn(outline[id], version)?.[position]?.[1]
}

/** Whether stored values can lack the type of a field. A start decodes every row, but not every event. */
function needsProof(field: StoredField, outline: Outline): boolean {
  const isRecord = field.handler.shape.kind === 'event' || field.handler.shape.kind === 'fold'
  return field.type !== undefined || (isRecord && !isReadable(shapeIn(outline, field)!, field.codec.shape))
}

function hasUndeclared({ transforms }: StoredField): boolean {
  return Object.keys(transforms).length > 0
}

function isPacked(shape: unknown): boolean {
  return typeof shape === 'string' && shape.startsWith('packed ')
}

/** A transform may move within its field, and others may come or go. It has changed if another text has taken the place of its own. */
function haveChanged(was: Readonly<Record<string, string>>, now: Readonly<Record<string, string>>): boolean {
  const hasOther = (some: object, others: object): boolean =>
    Object.values(some).some((text) => !Object.values(others).includes(text))
  return (
    Object.keys(now).some((path) => (was[path] ?? now[path]) !== now[path]) ||
    (hasOther(was, now) && hasOther(now, was))
  )
}

function convertsKey({ isKey, isWritten, schema }: StoredField): boolean {
  return isKey && isWritten && hasTransforms(schema)
}

function hasGainedConversion(field: StoredField, { types, rules, outline }: RecordedSchema): boolean {
  if (!convertsKey(field) || outline[field.id] === undefined) return false
  // A migration keeps the keys.
  if (types)
    return !types.keys.some((key) => key.startsWith(`${field.id}/`) && key.endsWith(`/${field.position}`))
  // Release 0.13 recorded only a fingerprint. If that is neither with nor without the conversion, the key may have had one.
  const recorded = rules[field.id]?.[field.position]
  return (
    recorded !== fingerprintOf(field.schema) && recorded === fingerprintOf(withoutConversion(field.schema))
  )
}

/** A command parses the key in its input, so it would miss a row that is stored under another form, and then duplicate it. */
function keyCheckOf({ schema }: StoredField): ValueCheck {
  return (key) => {
    // A key that is no input, as when text is converted to a number, has no second form.
    const { success, data } = z.safeParse(schema, key)
    return success && data !== key ? ' is a key that its new conversion would change' : undefined
  }
}
