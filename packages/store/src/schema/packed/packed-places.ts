import { isPacked } from '../codecs/schema.ts'
import { childrenOf, type Schema } from '../zod/walk.ts'
import { type TypeTable, typeTableOf } from '../types/value-type.ts'

/** A packed value within a field. */
export interface PackedPlace {
  /** The positions that lead from the field to the value. Unlike names, they survive a rename. */
  readonly positions: readonly number[]
  /** The same for messages. It continues the name of the field. */
  readonly path: string
  readonly type: TypeTable
}

/** The outermost packed values in a compiled schema. */
export function packedPlacesIn(schema: Schema, outer: readonly Schema[] = []): PackedPlace[] {
  if (isPacked(schema)) return [{ positions: [], path: '', type: typeTableOf(schema) }]
  // z.json() is recursive, and not packed.
  if (outer.includes(schema)) return []
  return childrenOf(schema).flatMap(([step, child], position) => {
    const places = packedPlacesIn(child, [...outer, schema])
    if (step === undefined) return places
    return places.map(({ positions, path, type }) => ({
      type,
      positions: [position, ...positions],
      path: `.${step === '[]' || step === '{}' ? '*' : step}${path}`,
    }))
  })
}
