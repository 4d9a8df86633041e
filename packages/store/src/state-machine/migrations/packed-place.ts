import { crc32 } from 'node:zlib'
import { isInstance } from '@quorate/base/internal'
import { revivedProblemOf } from '../../schema/packed/earlier-types.ts'
import { packedPlacesIn } from '../../schema/packed/packed-places.ts'
import { type TypeChange, typeChangeOf } from '../../schema/packed/type-changes.ts'
import { type TypeTable, typeTableOf } from '../../schema/packed/value-type.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import { DataHandler } from '../parts/data-handler.ts'
import type { PartHandler } from '../parts/part-handler.ts'
import { TableHandler } from '../parts/table-handler.ts'
import { MigratingTableHandler } from './migrating-table-handler.ts'
import type { RecordedSchema, RecordedType } from './recorded-schema.ts'

/** A packed value of a definition. */
export interface Place {
  /** The record id, the version and the positions, as in `10.3/0/2/1`. */
  readonly key: string
  readonly id: string
  readonly version: number
  /** The position of the field that holds it. */
  readonly field: number
  readonly name: string
  readonly type: TypeTable
  readonly checksum: string
  /** The checksum under which release 0.10 recorded this type. Its cost can be quadratic, so ask only where it decides. */
  readonly legacyChecksum: () => string | undefined
}

/** A start asks several times, and comparing two large types takes tens of milliseconds. */
const lastCompared = new WeakMap<Place, { readonly text: string; readonly change: TypeChange | undefined }>()

/** The change from the recorded type, unless it is a widening, a rollback, or omits only optional fields and enum values. */
export function unsafeChange(place: Place, { packed, accepted }: RecordedSchema): TypeChange | undefined {
  const { key, checksum } = place
  const was = packed[key]
  if (was === undefined || was.writers.at(-1) === checksum || isLegacyRecord(place, was)) return undefined
  const lastAccepted = accepted?.[key]?.checksum
  // What an earlier type has written since the events accepted this one only causes a warning.
  if (lastAccepted === checksum) return undefined
  const text = JSON.stringify([was, lastAccepted])
  if (lastCompared.get(place)?.text !== text)
    lastCompared.set(place, { text, change: compared(place, was, lastAccepted) })
  return lastCompared.get(place)!.change
}

function compared(place: Place, was: RecordedType, accepted: string | undefined): TypeChange | undefined {
  const { type } = place
  const change = typeChangeOf(was.type, type)
  const revived = was.earlier?.map((earlier) => revivedProblemOf(earlier, was.type, type)).find(Boolean)
  if (revived === undefined && (change === undefined || (change.isNarrowing && change.onlyOmits)))
    return undefined
  // Events of an accepted type need not fit the writers before it, and a later type can hide that.
  const acceptedAt = accepted === undefined ? -1 : was.writers.indexOf(accepted)
  const skipsAccepted =
    was.writers.indexOf(place.checksum) < acceptedAt &&
    (revived !== undefined || acceptedAt < was.writers.length - 1)
  if (!skipsAccepted && hasWritten(place, was)) {
    if (change === undefined || change.isNarrowing || change.onlyOmits) return undefined
    // A deployment that needed nothing can be rolled back, also if it has both widened and omitted.
    if (typeChangeOf(type, was.type)?.isHarmless === true) return undefined
    return was.writers.at(-1) === place.legacyChecksum() ? undefined : change
  }
  if (revived === undefined) return change
  const suspects = change?.suspects ?? []
  return { problem: revived, isNarrowing: false, onlyOmits: false, isHarmless: false, suspects }
}

/** Whether the type of `place` wrote last, as the longer table of release 0.10. */
export function isLegacyRecord({ type, legacyChecksum }: Place, was: RecordedType | undefined): boolean {
  return was !== undefined && was.type.length > type.length && was.writers.at(-1) === legacyChecksum()
}

/** Whether the type of `place` is among the recorded writers. */
export function hasWritten({ checksum, legacyChecksum }: Place, { writers }: RecordedType): boolean {
  return writers.includes(checksum) || writers.some((writer) => writer === legacyChecksum())
}

/** The packed values of a part, in each of its versions. */
export function placesOf(handler: PartHandler): Place[] {
  const id = handler.slot.ids.join('.')
  return fieldsByVersion(handler).flatMap((fields, version) =>
    fields.flatMap(({ name, schema }, field) =>
      packedPlacesIn(schema!).map(({ positions, path, type, schema: packed }) => {
        let legacy: string | undefined
        return {
          key: [id, version, field, ...positions].join('/'),
          id,
          version,
          field,
          name: `${handler.slot.name}${name && `.${name}`}${path}`,
          type,
          checksum: checksumOf(type),
          legacyChecksum: () => (legacy ??= legacyChecksumOf(packed)),
        }
      }),
    ),
  )
}

function checksumOf(type: TypeTable): string {
  return crc32(JSON.stringify(type)).toString(36)
}

function legacyChecksumOf(schema: Schema): string | undefined {
  try {
    return checksumOf(typeTableOf(schema, { isLegacy: true }))
  } catch (error) {
    // The table exceeds the stack or the length of a string, so release 0.10 cannot have recorded it.
    if (isInstance(error, RangeError)) return undefined
    throw error
  }
}

function fieldsByVersion(handler: PartHandler): (readonly { name: string; schema?: Schema }[])[] {
  const { part } = handler.slot
  if (part.kind === 'value') return [[{ name: '', schema: part.schema as Schema }]]
  if (handler instanceof MigratingTableHandler) return handler.versions.map(({ fields }) => fields.fields)
  return handler instanceof TableHandler || handler instanceof DataHandler ? [handler.fields.fields] : []
}
