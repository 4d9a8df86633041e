import type { Outline } from '../../schema/codecs/shape.ts'
import { changeAdvice, latestFields, latestVersion } from '../../schema/evolution/outline-changes.ts'
import { type TypeChange, typeChangeOf, wideningOf } from '../../schema/packed/type-changes.ts'
import type { TypeTable } from '../../schema/packed/value-type.ts'
import { DataHandler } from '../parts/data-handler.ts'
import type { PartHandler } from '../parts/part-handler.ts'
import { hasWritten, type Place, placesOf, unsafeChange } from './packed-place.ts'
import { PackedRecords } from './packed-records.ts'
import {
  decodeRecordedSchema,
  type RecordedSchema,
  type RecordedType,
  withWriter,
} from './recorded-schema.ts'

/** How many former types are recorded for one place. */
const maxEarlierTypes = 16

/** An outline whose parts also have the types of their packed values, by place. */
type TypedOutline = Readonly<
  Record<string, Outline[string] & { readonly packed?: Readonly<Record<string, TypeTable>> }>
>

/**
 * Compares the types inside the packed values of a definition with the recorded ones.
 *
 * A packed value is read exactly as it was written, so only a widening is always safe. After any other change, the stored
 * rows decide for a table or a value. Events are not at hand, so for them the types alone decide.
 *
 * The types are kept out of the engine's outline, which must stay equal to that of release 0.9: members compare outlines as
 * text, and derived files are named by their checksum.
 */
export class PackedTypes {
  readonly #outline: Outline
  readonly #places: readonly Place[]
  readonly #handlers: readonly PartHandler[]

  constructor(handlers: readonly PartHandler[], outline: Outline) {
    this.#outline = outline
    this.#handlers = handlers
    this.#places = handlers.flatMap(placesOf)
  }

  /** The outline with these types, for {@link differencesFrom}. */
  get outline(): Outline {
    const outline: Record<string, TypedOutline[string]> = { ...this.#outline }
    for (const { id, key, type } of this.#places)
      outline[id] = {
        ...outline[id]!,
        packed: { ...outline[id]!.packed, [key]: JSON.parse(JSON.stringify(type)) as TypeTable },
      }
    return outline
  }

  /** These types by place, as JSON. Undefined if there are none. */
  get text(): string | undefined {
    if (this.#places.length === 0) return undefined
    return JSON.stringify(Object.fromEntries(this.#places.map(({ key, type }) => [key, type])))
  }

  /** Whether each type reads the values of the one in an older {@link text}. */
  covers(text: string | undefined): boolean {
    const older = JSON.parse(text ?? '{}') as Readonly<Record<string, TypeTable>>
    return this.#places.every(
      ({ key, type }) => older[key] === undefined || typeChangeOf(older[key], type)?.isHarmless !== false,
    )
  }

  /** A check of the events and folds that were written without recorded types, or whose untyped keys now have a type, if any. */
  unprovenRecords(recorded: string | undefined): PackedRecords | undefined {
    if (this.#places.length === 0) return undefined
    const { outline, packed } = decodeRecordedSchema(recorded ?? '{}')
    const places = this.#places.filter((place) => {
      const { id, key, field, type } = place
      const was = packed[key]
      if (was !== undefined)
        return (
          !was.writers.includes(place.checksum) &&
          wideningOf(was.type, type)?.typesKey &&
          !hasWritten(place, was)
        )
      const part = outline[id]
      return part === undefined ? recorded === undefined : field < latestFields(part).length
    })
    const records = new PackedRecords(
      this.#handlers.flatMap((handler) => (handler instanceof DataHandler ? [handler] : [])),
      (id, field) => places.some((place) => place.id === id && place.field === field),
    )
    return records.typeIds.size === 0 ? undefined : records
  }

  /** Every change since `older` that is not a widening. */
  differencesFrom(older: TypedOutline): string[] {
    return this.#places.flatMap((place) => {
      const was = older[place.id]?.packed?.[place.key]
      const change = was && typeChangeOf(was, place.type)
      return change === undefined ? [] : [this.#describe(place, change)]
    })
  }

  /** The changes that are refused whatever the rows hold: those of events, of folds, and of the fields that a migration reads. */
  problems(stored: RecordedSchema): string[] {
    return this.#places.flatMap((place) => {
      const change = this.#hasRows(place) ? undefined : unsafeChange(place, stored)
      if (change === undefined || change.isHarmless) return []
      // A migration may leave out the fields that it drops.
      if (this.#outline[place.id]!.kind === 'table' && change.onlyOmits) return []
      return [this.#describe(place, change)]
    })
  }

  /** The changes of a field of a table or of a value that its stored values must be checked for. */
  changesOf(id: string, field: number, stored: RecordedSchema): TypeChange[] {
    return this.#placesIn(id, field).flatMap((place) => unsafeChange(place, stored) ?? [])
  }

  /** Whether such a field was written without a record of its packed types. */
  isUnrecorded(id: string, field: number, { outline, packed }: RecordedSchema): boolean {
    if (outline[id] !== undefined && field >= latestFields(outline[id]).length) return false
    return this.#placesIn(id, field).some(({ key }) => packed[key] === undefined)
  }

  /** Whether no recorded type calls for a refusal or for a check of the rows. */
  fits(stored: RecordedSchema): boolean {
    return this.#places.every((place) => unsafeChange(place, stored) === undefined)
  }

  /**
   * What a leader with this definition records.
   *
   * @param stored - with the outline that the leader records
   * @param hasPassed - whether the rows have passed the checks for {@link changesOf}
   */
  update(stored: RecordedSchema, hasPassed: boolean): RecordedSchema['packed'] {
    const packed = { ...stored.packed }
    for (const place of this.#places) {
      const { key, id, version, type, checksum } = place
      const written = latestVersion(stored.outline[id]!)
      if (version < written) delete packed[key]
      // A migration that has written nothing can still be corrected or withdrawn.
      if (version !== written || version !== latestVersion(this.#outline[id]!)) continue
      const change = unsafeChange(place, stored)
      if (change !== undefined && !(this.#hasRows(place) ? hasPassed : change.isHarmless)) continue
      const was = packed[key] ?? { type, writers: [] }
      const writers = withWriter(was.writers, checksum)
      if (!this.#hasRows(place)) {
        const earlier = earlierTypes(was, type)
        packed[key] = { type, ...(earlier.length > 0 && { earlier }), writers }
        continue
      }
      // Rows keep their wider type until they have passed the narrower one.
      const keepsType = typeChangeOf(was.type, type)?.isNarrowing === true && change === undefined
      packed[key] = { type: keepsType ? was.type : type, writers }
    }
    return packed
  }

  #placesIn(id: string, field: number): Place[] {
    return this.#places.filter((place) => place.id === id && place.field === field && this.#hasRows(place))
  }

  #hasRows({ id, version }: Place): boolean {
    const part = this.#outline[id]!
    return (part.kind === 'table' || part.kind === 'value') && version === latestVersion(part)
  }

  #describe({ id, version, name }: Place, { problem }: TypeChange): string {
    const advice = changeAdvice(this.#outline[id]!, version)
    return `${name}${problem}, but a packed value is read as it was written; ${advice}`
  }
}

/** The recorded types that must be remembered once `type` has replaced the latest. */
function earlierTypes(was: RecordedType, type: TypeTable): TypeTable[] {
  const distinct = new Map([...(was.earlier ?? []), was.type].map((each) => [JSON.stringify(each), each]))
  distinct.delete(JSON.stringify(type))
  return [...distinct.values()]
    .filter((each) => wideningOf(each, type)?.forgetsField ?? true)
    .slice(-maxEarlierTypes)
}
