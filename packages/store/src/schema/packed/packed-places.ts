import { isPacked } from '../codecs/schema.ts'
import { childrenOf, type Schema } from '../zod/walk.ts'
import { type TypeTable, typeTableOf } from './value-type.ts'

/** A packed value within a field. */
export interface PackedPlace {
  /** The positions that lead from the field to the value. Unlike names, they survive a rename. */
  readonly positions: readonly number[]
  /** The same for messages. It continues the name of the field. */
  readonly path: string
  readonly schema: Schema
  readonly type: TypeTable
}

/** The outermost packed values in a compiled schema, except those whose type is not declared. */
export function packedPlacesIn(schema: Schema, outer: readonly Schema[] = []): PackedPlace[] {
  if (isPacked(schema)) {
    const type = typeTableOf(schema)
    return type[0]!.every((option) => option === 'undeclared')
      ? []
      : [{ positions: [], path: '', schema, type }]
  }
  // z.json() is recursive, and not packed.
  if (outer.includes(schema)) return []
  return childrenOf(schema).flatMap(([step, child], position) => {
    const places = packedPlacesIn(child, [...outer, schema])
    if (step === undefined) return places
    return places.map(({ positions, path, schema: packed, type }) => ({
      schema: packed,
      type,
      positions: [position, ...positions],
      path: `.${step === '[]' || step === '{}' ? '*' : step}${path}`,
    }))
  })
}
